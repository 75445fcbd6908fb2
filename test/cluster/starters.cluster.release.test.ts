/** Starters with lists and grids on real shards: a crash in the middle of a match loses nothing, and recordings agree. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { openStore } from '@tickmesh/server/database'
import { openJournal, type ReadonlyWorldView, Replay, type Shape } from 'tickmesh'
import { join } from 'tickmesh/client'
import { expect, it, onTestFinished } from 'vitest'
import { Shards } from '../../bench/src/shards/shards.ts'
import { digest } from './starters/digest.ts'
import { STARTER_CASES, type StarterCase } from './starters/starter-cases.ts'

/** In `quest`, this is the lasting town. */
const ROOM = 'main'

async function crashAndReplay<S extends Shape>(name: string, { game, rules, play, kept, shown }: StarterCase<S>) {
  const folder = mkdtempSync(joinPath(tmpdir(), 'recordings-'))
  const database = rules.character && joinPath(folder, 'saves.db')
  const store = database === undefined ? undefined : await openStore(database, { endsRuns: true })
  const shards = new Shards(new URL('starters/starter-process.ts', import.meta.url), {
    variant: { starter: name, database },
  })
  onTestFinished(async () => {
    await shards.end()
    await store?.close()
    rmSync(folder, { recursive: true })
  })
  const add = (shard: string) => shards.add(shard, { record: { dir: joinPath(folder, shard) } })
  await add('a')
  await Promise.all([add('b'), add('c')])
  await shards.settled()

  const room = await join(game, shards.named('a').status.url, { room: ROOM, options: { name: 'Ann 🦊' } })
  onTestFinished(() => room.leave())
  const { seat } = room
  const onPage = () => ({ tick: room.stats.serverTick, digest: digest(shown(room.debug.server, seat)) })
  await play(room)
  await shards.settled([ROOM])
  const before = onPage()

  // A recording is written four times a second, so the last ticks before a crash are not in it.
  const first = shards.owner(ROOM)
  await shards.until('a second of play', () => room.stats.serverTick > before.tick + game.tickRate)
  first.order('crash')
  await shards.until('a standby to continue the match', () => first.isGone && shards.logged('restored').length > 0)
  const [restored] = shards.logged('restored')
  const crashTick = restored?.value ?? 0
  const lastReports = shards.logged('before-crash').map(({ value, message }) => [value, message])
  expect(lastReports).toContainEqual([crashTick, restored?.message])

  await shards.until('the page to play on', () => room.stats.serverTick > crashTick + 2 * game.tickRate)
  expect(room.seat).toBe(seat)
  const after = onPage()
  expect(after.digest).not.toBe(before.digest)
  await shards.until('a second of play', () => room.stats.serverTick > after.tick + game.tickRate)
  await shards.settled([ROOM])

  /** Computes every tick of a shard's recording up to `tick`, which throws where one differs from the match. */
  const replayed = (shard: string, tick: number) => {
    const [file = ''] = readdirSync(joinPath(folder, shard))
    const replay = new Replay(openJournal(readFileSync(joinPath(folder, shard, file)), game, { allowTruncated: true }))
    while (replay.tick < tick && replay.step());
    expect(replay.tick).toBe(tick)
    return replay.world.byName as unknown as ReadonlyWorldView<S>
  }
  const second = shards.owner(ROOM)
  expect(digest(shown(replayed(first.name, before.tick), seat))).toBe(before.digest)
  expect(digest(kept(replayed(second.name, crashTick)))).toBe(restored?.message)
  expect(digest(shown(replayed(second.name, after.tick), seat))).toBe(after.digest)
}

it.each(Object.keys(STARTER_CASES))(
  'a match of %s keeps its whole world when its shard is killed, and its recordings replay to what the page saw',
  { timeout: 240_000 },
  (name) => STARTER_CASES[name]?.((starter) => crashAndReplay(name, starter)),
)
