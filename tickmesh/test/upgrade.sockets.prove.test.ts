/** A release with real servers and a real client: the match moves on, and both recordings of it can be replayed. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { join } from '../src/client.ts'
import { defineGame, defineRules, int, openJournal, Replay } from '../src/index.ts'
import { serve } from '../src/server.ts'

const PATIENT = { timeout: 30_000 }

/** The clock counts `step` in each tick. */
async function shardOf(build: string, step: number, dir: string, seeds: readonly string[]) {
  const game = defineGame({
    id: 'clocks',
    build,
    input: {},
    entities: {
      clock: {
        fields: { count: int(0, 1_000_000) },
        step(clock) {
          clock.count += step
        },
      },
    },
  })
  const rules = defineRules(game, { onCreate: (room) => void room.spawn('clock'), upgrade: true })
  const server = await serve(game, rules, {
    ...{ host: '127.0.0.1', log: () => {}, record: { dir: joinPath(dir, build) } },
    cluster: { cluster: 'clocks', name: build, port: 0, join: seeds },
  })
  onTestFinished(() => server.close())
  const replay = () => {
    const [file = ''] = readdirSync(joinPath(dir, build))
    const played = new Replay(openJournal(readFileSync(joinPath(dir, build, file)), game))
    while (played.step());
    return played
  }
  return { game, server, replay }
}

it('a drain hands a match to a build with another step, and each build has a recording of its part', async () => {
  const dir = mkdtempSync(joinPath(tmpdir(), 'tickmesh-upgrade-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const old = await shardOf('old', 1, dir, [])
  const next = await shardOf('new', 10, dir, [old.server.cluster?.address ?? ''])
  const versionsOf = ({ server }: typeof old) => server.cluster?.status()?.versions?.length
  await expect.poll(() => [versionsOf(old), versionsOf(next)], PATIENT).toEqual([2, 2])
  const room = await join(old.game, old.server.url)
  const closed = new Promise((resolve) => room.onClose(({ code }) => resolve(code)))
  await old.server.drain({ timeoutMs: 30_000 })
  expect(await closed).toBe('SCHEMA_MISMATCH')
  const first = old.replay()
  await expect.poll(() => next.server.rooms.get('main')?.tick, PATIENT).toBeGreaterThan(first.tick + 10)
  expect(next.server.rooms.get('main')?.players.size).toBe(1)
  await next.server.close()

  const second = next.replay()
  const countOf = ({ world }: Replay) => Number(Reflect.get(world.table(0).at(0), 'count'))
  expect(second.firstTick).toBe(first.lastTick)
  expect(countOf(second)).toBe(countOf(first) + 10 * (second.lastTick - second.firstTick))
}, 90_000)
