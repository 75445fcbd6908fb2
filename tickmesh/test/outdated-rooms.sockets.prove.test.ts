/** Quick matches with real servers and clients, while the last shard of a version lets its match end. */
import { expect, it, onTestFinished } from 'vitest'
import { join, lobby } from '../src/client.ts'
import { defineGame, defineRules, int } from '../src/index.ts'
import { serve } from '../src/server.ts'

const PATIENT = { timeout: 30_000 }

async function shardOf(build: string, max: number, upgrade: boolean, seeds: readonly string[]) {
  const game = defineGame({
    id: 'heaps',
    build,
    maxPlayers: 3,
    input: {},
    entities: { heap: { fields: { size: int(0, max) } } },
  })
  const rules = defineRules(game, { onCreate: (room) => void room.spawn('heap', { size: max }), upgrade })
  const cluster = { cluster: 'heaps', name: build, port: 0, join: seeds }
  const server = await serve(game, rules, { host: '127.0.0.1', log: () => {}, cluster })
  onTestFinished(() => server.close())
  /** Opens the lobby with this shard's page, on any shard. */
  const visit = async (url: string) => {
    const opened = await lobby(game, url)
    onTestFinished(() => opened.close())
    return opened
  }
  return { game, server, visit }
}

it.each([
  ['has no `upgrade`', false],
  ['cannot take the match', true],
])(
  'if the new version %s, old pages fill the old room by quick match, and must reload when it is full',
  async (_, upgrade) => {
    const old = await shardOf('old', 9, false, [])
    const next = await shardOf('new', 5, upgrade, [old.server.cluster?.address ?? ''])
    const versionsOf = ({ server }: typeof old) => server.cluster?.status()?.versions?.length
    await expect.poll(() => [versionsOf(old), versionsOf(next)], PATIENT).toEqual([2, 2])
    const { url } = next.server
    const [ann, bo, cy, di] = await Promise.all([old.visit(url), old.visit(url), old.visit(url), old.visit(url)])
    const first = await join(old.game, await ann.quickMatch())
    const drained = old.server.drain({ timeoutMs: 80_000 })
    const seen = () => [first.outdated, bo.outdated, bo.rooms.map(({ state }) => state)]
    await expect.poll(seen, PATIENT).toEqual([true, true, ['open']])

    const newPage = await next.visit(url)
    expect(next.server.rooms.has((await newPage.quickMatch()).room)).toBe(true)

    const late = [await join(old.game, await bo.quickMatch()), await join(old.game, await cy.quickMatch())]
    expect(late.map(({ id }) => id)).toEqual([first.id, first.id])
    await expect.poll(() => late.map(({ outdated }) => outdated), PATIENT).toEqual([true, true])
    await expect(di.quickMatch()).rejects.toMatchObject({ code: 'SCHEMA_MISMATCH' })

    await Promise.all([first, ...late].map((room) => room.leave()))
    await drained
  },
  90_000,
)
