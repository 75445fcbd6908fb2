/** A level on three shards in virtual time: failover, moves, upgrades and restart files. */
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { joinThrough } from '@tickmesh/client'
import { createLinkPair } from '@tickmesh/shared/internal'
import { defineGame, type Game, NetError } from 'tickmesh'
import { testMatch, testUpgrade } from 'tickmesh/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RestartJournals } from '../../server/src/journal/restart-journals.ts'
import { RoomReplica } from '../../server/src/room/backup/room-replica.ts'
import type { TickRecord } from '../../server/src/room/match/standby-stream.ts'
import { type RestartedShard, RestartRig, type Version } from '../../server/test/cluster/hosting/restart-rig.ts'
import { TestServer } from '../../server/test/raw-client.ts'
import { compareVersions } from '../../tickmesh/src/commands/check/compare-versions.ts'
import { game, type Lane, laneOf, RIGHT, rulesWith } from './lane-game.ts'
import { PieceTap } from './piece-tap.ts'

const LANE = laneOf(4_000, 64, 300_000)
const sizeOf = (lane: Lane) => game.level?.pack(lane).bytes.length ?? 0

/** A player runs along the lane of a room on the first shard. The two other shards run `next`. */
async function playing(first: Version, next = first, joinMs = 1_000) {
  const rig = new RestartRig(0, [first, next, next])
  const [old] = rig.shards as [RestartedShard]
  const dead = new Set<RestartedShard>()
  const run = async (ms: number) => {
    for (let spent = 0; spent < ms; spent += 10) {
      rig.run(10)
      for (let turn = 0; turn < 5; turn++) await Promise.resolve()
    }
  }
  rig.run(5_000)
  old.call((node, nowMs) => node.rooms.create({ id: 'main', version: node.versions.own }, nowMs, () => {}))
  await run(300)
  const tap = new PieceTap()
  const host = {
    now: () => rig.time.now(),
    at: (timeMs: number, task: () => void) => rig.time.at(timeMs, task),
    requestFrame: undefined,
    isAway: () => false,
    random: () => 0.5,
  }
  const dial = async (url: string) => {
    const shard = rig.shards.find((one) => one.url === url && !dead.has(one))
    if (shard === undefined) throw new NetError('CONNECT_FAILED', 'the shard is down.', '')
    // A real standby lets the hello wait until it runs the room. The shards of this rig would refuse it.
    if (dead.size > 0 && !shard.server.host.rooms.has('main')) throw new NetError('NOT_READY', 'not yet.', '')
    const [near, far] = createLinkPair(rig.time, { delayMs: 5 }, { delayMs: 5 })
    shard.server.host.accept(far)
    return tap.wrap(near)
  }
  const joining = joinThrough(first.game as typeof game, old.url, host, dial, { sample: () => RIGHT })
  await run(joinMs)
  const room = await joining
  const successor = () => rig.shards.find((shard) => shard !== old && shard.server.host.rooms.has('main'))
  const kill = () => {
    dead.add(old)
    rig.stop(old)
    tap.cut()
  }
  const drain = () => old.accept((nowMs) => old.node.drain(nowMs))
  const levelThere = () => successor()?.server.host.rooms.get('main')?.level
  return { rig, old, room, tap, run, kill, drain, levelThere }
}

describe.each([
  ['at once', () => LANE],
  ['by an async onCreate', () => Promise.resolve(LANE)],
])('a level that was set %s', (_, give) => {
  const version = { game, rules: rulesWith(give) }

  it.each(['kill', 'drain'] as const)(
    'goes on with the room after a %s of its shard, and clients do not get it again',
    { tags: ['long'] },
    async (fault) => {
      const match = await playing(version)
      const { room, tap, rig } = match
      match[fault]()
      await match.run(2_000)
      const before = room.debug.server.runner.at(0).x
      await match.run(500)
      expect(room.debug.server.runner.at(0).x - before).toBeGreaterThan(20)
      expect(room.url).not.toBe(match.old.url)
      expect(match.levelThere()).toBe(room.level)
      expect([tap.bytes, room.stats.checkFailures]).toEqual([sizeOf(LANE), 0])
      expect(rig.shards.flatMap(({ notes }) => notes).filter((note) => /determin|cannot/.test(note))).toEqual([])
    },
  )

  it('is written to disk once, beside the restart file, and the room continues from both', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'levels-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    const notes: string[] = []
    const open = () => new RestartJournals(dir, (event) => notes.push(event))
    const store = open()
    const server = new TestServer(game, version.rules, { roomIdleMs: 60_000 })
    const append = (record: TickRecord) => store.record('main', record)
    const standby = { heldTick: Number.POSITIVE_INFINITY, urls: [], append } as const
    const { backup, forRules } = server.host.runner.openRoom('main', { epoch: [1, 1, 1], standby })
    const { file } = store.began('main', { generation: 1, view: 1, k: 1 }, () => backup.keyframe('for-restart'))
    const flushed = () => {
      store.flush(performance.now())
      return file.last
    }
    await new Promise(setImmediate)
    server.run(300)
    await flushed()
    const written = statSync(join(dir, 'main.level')).ino
    store.flush(performance.now() + 6_000)
    server.run(300)
    await flushed()
    expect(statSync(join(dir, 'main.level'))).toMatchObject({ ino: written, size: sizeOf(LANE) })
    expect(statSync(join(dir, 'main.journal')).size).toBeLessThan(10_000)

    const restarted = open()
    await restarted.close()
    const { keyframe, records = [] } = restarted.load('main') ?? {}
    const replica = keyframe && new RoomReplica(game, keyframe, { nowMs: () => 0 })
    for (const record of records) replica?.append(record)
    expect([replica?.tick, replica?.match.sim.world.level === forRules.level]).toEqual([forRules.tick, true])

    writeFileSync(join(dir, 'main.level'), 'another level')
    await open().close()
    expect(notes).toEqual(['journal-damaged'])
    store.ended('main')
    await store.close()
    expect(readdirSync(dir)).toEqual([])
  })
})

describe('in an upgrade', () => {
  const versionOf = (build: string, lane: Lane, upgrade: object | true) => ({
    game: { ...game, build },
    rules: { ...rulesWith(() => lane), upgrade },
  })

  it('a room keeps its level, also one that is too large for a message between shards', {
    tags: ['long'],
  }, async () => {
    const large = laneOf(4_000, 64, 4_500_000)
    expect(sizeOf(large)).toBeGreaterThan(4 * 1024 * 1024)
    const match = await playing(versionOf('old', large, true), versionOf('new', laneOf(1), true), 3_000)
    match.drain()
    await match.run(3_000)
    expect(match.levelThere() === match.room.level).toBe(true)
  })

  it('the rules can convert the level', { tags: ['long'] }, async () => {
    const convert = { level: (old: Lane, { build }: { build: string }) => ({ ...old, speed: build.length }) }
    const match = await playing(versionOf('old', laneOf(9), true), versionOf('new', laneOf(1), convert))
    match.drain()
    await match.run(3_000)
    expect(match.levelThere()).toEqual(laneOf(9, 3))
  })

  it('a match without a level needs a function that gives it one, as testUpgrade and diff say', async () => {
    const old = { game: defineGame({ id: 'lanes', input: {}, entities: {} }), rules: {} }
    const match = testMatch(old.game, old.rules, { record: true })
    await match.join()
    const recordings = [match.recording()]
    const tried = async (upgrade: { level(): Lane } | true) => {
      const rules = { ...rulesWith(() => LANE), upgrade }
      const { failures } = await testUpgrade(game, rules, { from: old.game, recordings, times: 1, playMs: 200 })
      const { release } = compareVersions(old as never, { game: game as Game, rules } as never)
      return [failures.map(({ message }) => message), release.missing]
    }
    expect(await tried(true)).toEqual([[expect.stringMatching(/it has no level/)], ['rules.upgrade.level']])
    expect(await tried({ level: () => laneOf(5) })).toEqual([[], []])
  })
})
