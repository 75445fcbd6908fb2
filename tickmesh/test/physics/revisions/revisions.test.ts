import { readFileSync } from 'node:fs'
import { headRecord, packRecords, recordAt, recordsOf, SnapshotDecoder } from '@tickmesh/shared/internal'
import { defineGame, openJournal, Replay } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { packHead, unpackHead } from '../../../../server/src/room/backup/keyframe-header.ts'
import { upgraderOf } from '../../../../server/src/room/backup/upgrade-room.ts'
import { line } from '../../../../server/test/host/two-shards.ts'
import { TestServer } from '../../../../server/test/raw-client.ts'
import * as ravine from './ravine.ts'
import { makeWorkshop, recordWorkshop } from './workshop.ts'

const released = (dimensions: number, release = 'a45cb8e') =>
  new Uint8Array(readFileSync(new URL(`${release}-${dimensions}d.tickmesh`, import.meta.url)))

function replayToEnd(bytes: Uint8Array, game): Replay {
  const replay = new Replay(openJournal(bytes, game))
  replay.seek(replay.lastTick)
  return replay
}

function withRevision(bytes: Uint8Array, game, physicsRevision: unknown): Uint8Array {
  const [, ...rest] = [...recordsOf(bytes)].map((place) => ({ kind: place.kind, content: recordAt({ bytes }, place) }))
  const file = packRecords([headRecord({ ...openJournal(bytes, game).head, physicsRevision }), ...rest])
  return file.fill(bytes[8], 8, 9)
}

describe.each([2, 3] as const)('a recording in %dD', (dimensions) => {
  const { game } = makeWorkshop(dimensions)

  it('of the release a45cb8e replays as it was recorded', { tags: ['long'] }, () => {
    const { world, tick } = replayToEnd(released(dimensions), game)
    expect(tick).toBeGreaterThan(120)
    expect(world.physicsRevision).toBe(1)
    expect(world.byName.barge.at(0).x).toBe(0)
  })

  it('of that release would not replay with revision 2', () => {
    expect(() => replayToEnd(withRevision(released(dimensions), game, 2), game)).toThrow(/gave another result/)
  })

  it('of the release b2cfbdd0 replays with revision 2, and would not with 3', { tags: ['long'] }, () => {
    const bytes = released(dimensions, 'b2cfbdd0')
    const { world, tick } = replayToEnd(bytes, game)
    expect([world.physicsRevision, tick > 120]).toEqual([2, true])
    expect(() => replayToEnd(withRevision(bytes, game, 3), game)).toThrow(/gave another result/)
  })

  it('of the release 22f92827 replays with revision 3', { tags: ['long'] }, () => {
    const { world, tick } = replayToEnd(released(dimensions, '22f92827'), game)
    expect([world.physicsRevision, tick > 120]).toEqual([3, true])
  })

  it.each(['be14f7d3', '0.6.0', '0.7.0'])(
    'of the release %s replays with revision 4',
    { tags: ['long'] },
    (release) => {
      const { world, tick } = replayToEnd(released(dimensions, release), game)
      expect([world.physicsRevision, tick > 120]).toEqual([4, true])
    },
  )

  it('of a new room replays with revision 5', { tags: ['long'] }, async () => {
    const { world } = replayToEnd(await recordWorkshop(dimensions), game)
    expect(world.physicsRevision).toBe(5)
    expect(world.byName.barge.at(0).x).toBeGreaterThan(0.04)
  })
})

it('a recording of a later revision, or of a damaged one, is refused', () => {
  const { game } = makeWorkshop(2)
  expect(() => openJournal(withRevision(released(2), game, 6), game)).toThrow(/revision 6 of the physics/)
  expect(() => openJournal(withRevision(released(2), game, 'two'), game)).toThrow(/damaged/)
})

describe('a game that calls walk', () => {
  const { game, rules } = ravine
  const walked = (world) => world.byName.hero.ownedBy(1).z

  it('replays a recording of 22f92827 as it was recorded, and would not with revision 4', () => {
    const bytes = new Uint8Array(readFileSync(new URL('22f92827-ravine.tickmesh', import.meta.url)))
    const { world, tick } = replayToEnd(bytes, game)
    expect([world.physicsRevision, tick > 120, walked(world) < 5]).toEqual([1, true, true])
    expect(() => replayToEnd(withRevision(bytes, game, 4), game)).toThrow(/gave another result/)
  })

  it.each(['be14f7d3', '0.6.0'])('replays a recording of %s with revision 4', (release) => {
    const { world } = replayToEnd(readFileSync(new URL(`${release}-ravine.tickmesh`, import.meta.url)), game)
    expect([world.physicsRevision, walked(world) > 10]).toEqual([4, true])
  })

  it('replays a new recording with revision 4', async () => {
    const { world } = replayToEnd(await ravine.recordRavine(), game)
    expect([world.physicsRevision, walked(world) > 10]).toEqual([4, true])
  })

  it('decodes all snapshots, and predicts them', { tags: ['long'] }, async () => {
    const decode = vi.spyOn(SnapshotDecoder.prototype, 'decodeBody')
    onTestFinished(() => decode.mockRestore())
    const match = testMatch(game, rules, { network: { rttMs: 100 } })
    const ann = await match.join({ sample: () => ({ move: { x: 0, y: 1 } }) })
    await match.run(1000)
    const { corrections } = ann.room.stats
    await match.run(1000)
    expect(new Set(decode.mock.results.map(({ value }) => value))).toEqual(new Set(['ok']))
    expect(ann.room.stats.corrections - corrections).toBe(0)
  })
})

/** The stored copy of a room that has run with `revision`. Copies of the first revision do not name it. */
function roomOf(revision: number) {
  const { game, rules } = makeWorkshop(2)
  const server = new TestServer(game, rules)
  const records = []
  const standby = line((record) => records.push(record))
  // Without attributes, an empty room would end within the second.
  const room = server.host.runner.openRoom('main', { epoch: [1, 1, 1], created: { private: true }, standby })
  room.match.sim.world.physicsRevision = revision
  server.run(100)
  const copy = room.backup.keyframe('for-restart')
  const { physicsRevision: _named, ...unnamed } = unpackHead(copy.about)
  records.length = 0
  server.run(1000)
  return { game, rules, records, keyframe: revision === 1 ? { ...copy, about: packHead(unnamed) } : copy }
}

describe('a stored room', () => {
  it.each([1, 2, 3, 4, 5])(
    'replays with its revision %d, and resumes with revision 5',
    { tags: ['long'] },
    (before) => {
      const { game, rules, keyframe, records } = roomOf(before)
      const next = new TestServer(game, rules)
      const replica = next.host.runner.openReplica(keyframe)
      for (const record of records) replica.append(record)
      const room = next.host.runner.restoreRoom('main', { epoch: [1, 2, 1], created: {}, standby: line() }, replica)
      expect([replica.replayed > 60, replica.diverged]).toEqual([true, undefined])
      expect(unpackHead(room.backup.keyframe().about).physicsRevision).toBe(5)
      expect(room.match.sim.world.physicsRevision).toBe(5)
    },
  )

  it.each([1, 4, 5])('with revision %d gets revision 5 in an upgrade', (before) => {
    const { game, keyframe, records } = roomOf(before)
    const replica = upgraderOf({ game, rules: { upgrade: true } }).upgrade(keyframe, records)
    expect(replica.match.sim.world.physicsRevision).toBe(5)
  })
})

it('a game without bodies has revision 4 whatever its fields are called', () => {
  const game = defineGame({ id: 'plain', input: {}, entities: {} })
  const server = new TestServer(game, {})
  server.join()
  expect(server.host.runner.rooms.get('main')?.match.sim.world.physicsRevision).toBe(4)
})
