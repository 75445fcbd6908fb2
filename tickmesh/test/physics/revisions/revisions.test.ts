import { readFileSync } from 'node:fs'
import {
  codeFingerprint,
  headRecord,
  packRecords,
  recordAt,
  recordsOf,
  Simulation,
  SnapshotDecoder,
} from '@tickmesh/shared/internal'
import { defineGame, openJournal, Replay } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { packHead, unpackHead } from '../../../../server/src/room/backup/keyframe-header.ts'
import { upgraderOf } from '../../../../server/src/room/backup/upgrade-room.ts'
import { standbyBuild } from '../../../../server/src/shard/standby-build-id.ts'
import { line } from '../../../../server/test/host/two-shards.ts'
import { TestServer } from '../../../../server/test/raw-client.ts'
import { makeWalkers, walkerRules } from '../../../../server/test/test-game.ts'
import { MigratingMatch } from '../../../../test/cluster/migrating-match.ts'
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
  return packRecords([headRecord({ ...openJournal(bytes, game).head, physicsRevision }), ...rest], bytes[8])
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

  it('of the release be14f7d3 replays with revision 4', { tags: ['long'] }, () => {
    const { world, tick } = replayToEnd(released(dimensions, 'be14f7d3'), game)
    expect([world.physicsRevision, tick > 120]).toEqual([4, true])
  })

  it('of 0.6.0 replays in edition 3', { tags: ['long'] }, () => {
    const { world, tick } = replayToEnd(released(dimensions, '0.6.0'), makeWorkshop(dimensions, 3).game)
    expect([world.physicsRevision, tick > 120]).toEqual([4, true])
  })

  it('of a new room replays with revision 4', { tags: ['long'] }, async () => {
    const { world } = replayToEnd(await recordWorkshop(dimensions), game)
    expect(world.physicsRevision).toBe(4)
    expect(world.byName.barge.at(0).x).toBeGreaterThan(0.04)
  })

  it('of 0.7.0 replays in edition 4, and with its revision also in edition 5', { tags: ['long'] }, () => {
    for (const edition of [4, 5] as const) {
      const { world, tick } = replayToEnd(released(dimensions, '0.7.0'), makeWorkshop(dimensions, edition).game)
      expect([world.physicsRevision, tick > 120]).toEqual([4, true])
    }
  })

  it('of a new room in edition 5 replays with revision 5', { tags: ['long'] }, async () => {
    const { world } = replayToEnd(await recordWorkshop(dimensions, 5), makeWorkshop(dimensions, 5).game)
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

  it('replays a recording of 0.6.0 in edition 3', () => {
    const { world } = replayToEnd(readFileSync(new URL('0.6.0-ravine.tickmesh', import.meta.url)), ravine.inEdition3)
    expect([world.physicsRevision, walked(world) > 10]).toEqual([4, true])
  })

  it('replays a recording of be14f7d3 with revision 4', () => {
    const bytes = new Uint8Array(readFileSync(new URL('be14f7d3-ravine.tickmesh', import.meta.url)))
    const { world } = replayToEnd(bytes, game)
    expect([world.physicsRevision, walked(world) > 10]).toEqual([4, true])
  })

  it('replays a new recording with revision 4', async () => {
    const { world } = replayToEnd(await ravine.recordRavine(), game)
    expect([world.physicsRevision, walked(world) > 10]).toEqual([4, true])
  })

  it.each([1, 4])(
    'decodes all snapshots of a room with revision %d, and predicts them',
    { tags: ['long'] },
    async (revision) => {
      const onCreate = (room) => {
        rules.onCreate(room)
        room.world.hero.at(0).world.physicsRevision = revision
      }
      const decode = vi.spyOn(SnapshotDecoder.prototype, 'decodeBody')
      onTestFinished(() => decode.mockRestore())
      const match = testMatch(game, { ...rules, onCreate }, { network: { rttMs: 100 } })
      const ann = await match.join({ sample: () => ({ move: { x: 0, y: 1 } }) })
      await match.run(1000)
      const { corrections } = ann.room.stats
      await match.run(1000)
      expect(new Set(decode.mock.results.map(({ value }) => value))).toEqual(new Set(['ok']))
      expect(ann.room.stats.corrections - corrections).toBe(0)
    },
  )

  it('keeps a client playing whose motions have an earlier revision', async () => {
    const { decodeBody } = SnapshotDecoder.prototype
    const decode = vi.spyOn(SnapshotDecoder.prototype, 'decodeBody').mockImplementation(function (...all) {
      this.physicsRevision = 3
      return decodeBody.apply(this, all)
    })
    onTestFinished(() => decode.mockRestore())
    const match = testMatch(game, rules, { network: { rttMs: 100 } })
    await match.join({ sample: () => ({ move: { x: 0, y: 1 } }) })
    await match.run(1000)
    expect(decode.mock.results.some(({ value }) => value !== 'ok')).toBe(true)
    decode.mockClear()
    await match.run(1000)
    expect(new Set(decode.mock.results.map(({ value }) => value))).toEqual(new Set(['ok']))
  })

  it('has no standby of an earlier release compute its ticks', () => {
    expect(standbyBuild(game, 'v7')).toBe('v7 p4')
  })
})

/** A room on a shard that has only `revision`, and names it as such a shard does. */
function roomOf(revision: number, edition?: 4 | 5) {
  const { game, rules } = makeWorkshop(2, edition)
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

describe('a room that another shard continues', () => {
  it.each([
    [1, 1],
    [2, 2],
    [3, 3],
    [4, 4],
    [5, 5],
    [6, 5],
  ])('has revision %d before, and %d afterwards', { tags: ['long'] }, (before, after) => {
    const { game, rules, keyframe, records } = roomOf(before, before < 4 ? undefined : 5)
    const next = new TestServer(game, rules)
    const replica = next.host.runner.openReplica(keyframe)
    for (const record of records) replica.append(record)
    const room = next.host.runner.restoreRoom('main', { epoch: [1, 2, 1], created: {}, standby: line() }, replica)
    expect([replica.replayed > 60, replica.diverged]).toEqual([true, undefined])
    expect(unpackHead(room.backup.keyframe().about).physicsRevision).toBe(after)
    room.lifecycle.goOn()
    expect(next.join().welcome.physicsRevision).toBe(after)
  })

  it.each([
    [1, 4, 4],
    [4, 5, 5],
    [5, 4, 4],
  ] as const)('with revision %d, and an upgrade in edition %d, gets revision %d', (before, edition, after) => {
    const { game, keyframe, records } = roomOf(before, edition)
    const replica = upgraderOf({ game, rules: { upgrade: true } }).upgrade(keyframe, records)
    expect(replica.match.sim.world.physicsRevision).toBe(after)
  })
})

it('pages predict with the revision of the shard that runs their room', { tags: ['long'] }, async () => {
  const used = new Set<number>()
  const { step } = Simulation.prototype
  const spy = vi.spyOn(Simulation.prototype, 'step').mockImplementation(function (tick) {
    if (this.context.predicting) used.add(this.world.physicsRevision)
    step.call(this, tick)
  })
  onTestFinished(() => spy.mockRestore())
  const match = new MigratingMatch({ ...makeWorkshop(2), hands: () => () => ({}) }, { seed: 1, rttMs: 20 })
  await match.join()
  await match.run(200)
  expect([...used]).toEqual([4])
  // The standby stands for a shard that has only revision 1.
  match.copy.match.sim.world.physicsRevision = 1
  await match.fail()
  await match.run(1000)
  used.clear()
  await match.run(200)
  expect([...used]).toEqual([1])
  expect(match.players.map(({ open }) => open)).toEqual([true, true, true, true])
})

it('a standby of a release without revisions does not compute the ticks of a game with bodies', () => {
  const { game } = makeWorkshop(2)
  expect(standbyBuild(game, undefined)).not.toBe(codeFingerprint(game))
  expect(standbyBuild(game, 'v7')).not.toBe('v7')
  expect(standbyBuild(game, 'v'.repeat(128)).length).toBeLessThanOrEqual(128)
})

it('a game without bodies, a level or a field `grounded` names no revision', () => {
  const game = makeWalkers()
  const server = new TestServer(game, walkerRules)
  const room = server.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: line() })
  expect(unpackHead(room.backup.keyframe().about)).not.toHaveProperty('physicsRevision')
  expect(server.join().welcome).not.toHaveProperty('physicsRevision')
  expect([standbyBuild(game, undefined), standbyBuild(game, 'v7')]).toEqual([codeFingerprint(game), 'v7'])
})

it('a standby of 0.7.0 still computes the ticks of a game with bodies in edition 4, and none of revision 5', () => {
  expect(([4, 5] as const).map((edition) => standbyBuild(makeWorkshop(2, edition).game, 'v7'))).toEqual([
    'v7 p4',
    'v7 p5',
  ])
})

it.each([4, 5])('in edition %d, a game without bodies has revision 4 whatever its fields are called', (edition) => {
  const game = defineGame({ id: 'plain', edition, input: {}, entities: {} })
  expect(new TestServer(game, {}).join().welcome).toHaveProperty('physicsRevision', 4)
})
