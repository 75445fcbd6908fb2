/** What a client gets first from the shard that has taken over its room. */
import type { Room } from '@tickmesh/server'
import { defineGame, int } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { BATTERY, MigratingMatch } from './migrating-match.ts'
import { SpectatedCluster } from './spectated-cluster.ts'

/** Returns for each player whether it got a full frame. Such a frame lacks events, which the client counts. */
async function fullFramesAfter(ticksAfterSnapshot: number, played = BATTERY) {
  const match = new MigratingMatch({ ...played, rules: { ...played.rules, groupsTicks: false } }, { seed: 1, rttMs: 2 })
  await match.join()
  await match.run(1_000)
  const sinceSnapshot = () => match.first.match.tick % played.game.ticksPerSnapshot
  while (sinceSnapshot() === ticksAfterSnapshot) await match.run(1)
  while (sinceSnapshot() !== ticksAfterSnapshot) await match.run(1)
  await match.run(5)
  await match.fail()
  await match.run(1_000)
  for (const { stats } of match.players) {
    expect(stats).toMatchObject({ failovers: 1, checkFailures: 0 })
    expect(stats.serverTick).toBeGreaterThan(match.first.match.tick + 20)
  }
  return match.players.map(({ stats }) => stats.eventTicksUntold > 0)
}

it.each([0, 1])(
  'a client gets only changes if the owner dies %d ticks after a snapshot',
  { tags: ['long'] },
  async (ticks) => {
    expect(await fullFramesAfter(ticks)).toEqual([false, false, false, false])
  },
)

it('a client gets a full frame if it sees only a part of the world', { tags: ['long'] }, async () => {
  const rules = { ...BATTERY.rules, interest: { visible: () => true } }
  expect(await fullFramesAfter(0, { ...BATTERY, rules })).toEqual([true, true, true, true])
})

it('a client plays on if it has ticks that the standby took for a part of a rest', async () => {
  const game = defineGame({ id: 'rests', input: {}, entities: { box: { fields: { size: int(0, 99) } } } })
  const match = new MigratingMatch({ game, rules: {}, hands: () => () => ({}) }, { seed: 1, rttMs: 2 })
  await match.join()
  for (let n = 0; n < 100 && match.copy.restsUntil === undefined; n++) await match.run(100)
  match.isStandbyCutOff = true
  match.first.forRules.call(() => {
    for (let size = 0; size < 20; size++) match.first.forRules.spawn('box', { size })
  })
  await match.run(200)
  await match.fail()
  await match.run(1_000)
  for (const { open, stats } of match.players) {
    expect([open, stats.failovers]).toEqual([true, 1])
    expect(stats.serverTick).toBeGreaterThan(match.first.match.tick + 20)
  }
})

describe('a player gets each event once', () => {
  const drum = defineGame({ id: 'drum', input: {}, events: { beat: { n: int(0, 9_999) } }, entities: {} })

  async function listening(everyMs: number) {
    const rules = {
      onCreate: (room: Room<ShapeOf<typeof drum>>) => void room.scheduleEvery('beat', everyMs),
      timers: {
        beat: (room: Room<ShapeOf<typeof drum>>) =>
          room.emit('beat', { n: Math.round((room.tick * 1000) / 60 / everyMs) }),
      },
    }
    const version = { game: drum, rules }
    const cluster = new SpectatedCluster(drum, [version, version, version])
    const beats: number[] = []
    ;(await cluster.join()).onEvent('beat', ({ n }) => beats.push(n))
    await cluster.run(2_000)
    const expectAll = async (afterMs = 5_000) => {
      const before = beats.length
      await cluster.run(afterMs)
      expect(beats.length).toBeGreaterThan(before)
      expect(beats).toEqual(beats.map((_, at) => (beats[0] ?? 0) + at))
    }
    return { cluster, expectAll }
  }

  it('through planned moves', { tags: ['long'] }, async () => {
    const { cluster, expectAll } = await listening(1000 / 60)
    for (let n = 0; n < 2; n++) {
      expect(await cluster.move()).toBe('moved')
      await cluster.run(500)
    }
    await expectAll(1_000)
  })

  it.each([0, 15, 35])('through a failover, %d ms after a snapshot', { tags: ['long'] }, async (ms) => {
    const { cluster, expectAll } = await listening(1000 / 60)
    await cluster.run(ms)
    cluster.kill(cluster.owner)
    await expectAll()
  })

  it.each([20, 150])('if a resting room is taken over %d ms before a timer is due', { tags: ['long'] }, async (ms) => {
    const { cluster, expectAll } = await listening(2_000)
    const room = cluster.owner.server.host.runner.roomNamed('main')
    await cluster.run((room?.time.dueMs(240) ?? 0) - cluster.owner.nowMs - ms)
    expect(room?.lifecycle.idle.isOn).toBe(true)
    cluster.kill(cluster.owner)
    await expectAll()
  })
})
