/** Tests the standbys of rooms that rest. */
import { describe, expect, it } from 'vitest'
import { searchSeeds } from '../../../../scripts/rigs/rounds.ts'
import { lifeOf } from '../ownership/test-membership.ts'
import { BAD, Rig, type RigOptions } from './standby-rig.ts'

/** Opens a room that rests for 9.6 s after each tick. */
function resting(shards: number, options: Partial<RigOptions> = {}) {
  const rig = new Rig(shards, options)
  const room = rig.open(0, 'r')
  room.restTicks = 600
  rig.run(1_000)
  return { rig, room }
}

describe('a resting room', () => {
  it('sends nothing while it rests, and one message to each standby when it wakes for a tick', () => {
    const { rig, room } = resting(3, { holders: 2 })
    expect(room.heldTo).toBe(room.tick)
    rig.sent = []
    rig.run(8_000)
    expect(rig.sent).toEqual([])
    rig.run(2_000)
    expect(rig.sent.map(({ t }) => t).sort()).toEqual(['held', 'held', 'records', 'records'])
    expect([room.tick > 600, room.heldTo, rig.violations]).toEqual([true, room.tick, []])
  })

  it('lets owner and standby sleep for a second at a time', () => {
    const { rig } = resting(2)
    let wakeUps = 0
    for (let ms = 0; ms < 5_000; ms += 10) {
      for (const { standby } of rig.shards) if (standby.nextMs <= rig.nowMs + 10) wakeUps++
      rig.run(10)
    }
    expect(wakeUps).toBeLessThanOrEqual(12)
  })

  it('tells its standby until when it rests', () => {
    const { rig, room } = resting(2)
    rig.run(10_000)
    expect(rig.shard(1).replicas.at(-1)).toMatchObject({ tick: room.tick, restsUntil: room.tick + 601 })
  })

  it('sends what it has skipped even if no tick follows', () => {
    const { rig, room } = resting(2)
    const { standby } = rig.shard(0)
    const journal = Uint8Array.of(0, 0, 0, room.tick + 9)
    const record = { tick: room.tick + 9, journal, session: new Uint8Array(0), stillTicks: 9, restsUntil: 600 }
    rig.shard(0).at(rig.nowMs + 1, (nowMs) => standby.append('r', record, nowMs))
    rig.run(250)
    expect([room.heldTo, rig.violations]).toEqual([record.tick, []])
  })

  it('gets a new standby without waking, and that one can take it over', () => {
    const { rig, room } = resting(3)
    const { tick } = room
    rig.kill(1)
    rig.install([0, 2])
    rig.run(100)
    expect([room.holders, room.tick]).toEqual([[lifeOf(2)], tick])
    rig.kill(0)
    rig.install([2])
    expect(rig.takeOver('r')?.replica.tick).toBe(tick)
  })

  it('stays awake while a move is planned', () => {
    const { rig, room } = resting(2)
    rig.shard(0).standby.addHolder('r', lifeOf(1), rig.nowMs)
    expect(room.mayRest).toBe(false)
    rig.shard(0).standby.releaseHolder('r', lifeOf(1), rig.nowMs)
    expect(room.mayRest).toBe(true)
  })

  it('commits every tick in a bad network, however long its rests are', { tags: ['long'] }, () => {
    for (const seed of searchSeeds(12, 50, 500)) {
      const rig = new Rig(3, { seed, weather: BAD, holders: 2 })
      const room = rig.open(0, 'r')
      for (const restTicks of [1, 40, 0, 3, 200, 2, 100_000]) {
        room.restTicks = restTicks
        rig.run(700)
      }
      rig.run(20_000)
      expect(rig.violations, `seed ${seed}`).toEqual([])
      expect(room.heldTo, `seed ${seed}`).toBe(room.tick)
    }
  })
})
