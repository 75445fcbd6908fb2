/**
 * Tests which shards are standbys of a room, and when a tick counts as safe (that is, when all standbys have it). Also
 * tests standbys that are slow, refuse the room, compute another result or die.
 */
import { describe, expect, it } from 'vitest'
import { lifeOf } from '../ownership/test-membership.ts'
import { BAD, Rig, TICK_MS, type ToyReplica } from './standby-rig.ts'

function standbysOf(rig: Rig, id = 'r'): string[] {
  return rig.shards.filter(({ isUp, standby }) => isUp && standby.held.has(id)).map(({ shardId }) => shardId)
}

describe('standby', () => {
  it('a room gets one standby, and a tick is committed as soon as the standby has acknowledged it', () => {
    const rig = new Rig(3)
    const room = rig.open(0, 'r')
    rig.run(1_000)
    expect(room.holders).toEqual([lifeOf(1)])
    expect(standbysOf(rig)).toEqual([lifeOf(1)])
    expect(room.tick - room.heldTo).toBeLessThanOrEqual(1)
    expect(rig.violations).toEqual([])
  })

  it('a room gets two standbys if that is configured, or fewer if there are not enough shards', () => {
    const rig = new Rig(2, { holders: 2 })
    const room = rig.open(0, 'r')
    rig.run(500)
    expect(room.holders).toEqual([lifeOf(1)])
    const wide = new Rig(4, { holders: 2 })
    const other = wide.open(0, 'r')
    wide.run(500)
    expect(other.holders).toEqual([lifeOf(1), lifeOf(2)])
    wide.install([0, 1, 3])
    wide.run(500)
    expect(other.holders).toEqual([lifeOf(1), lifeOf(3)])
  })

  it('every tick is committed at once if there is no other shard, or no standby is configured', () => {
    for (const rig of [new Rig(1), new Rig(3, { holders: 0 })]) {
      rig.open(0, 'r')
      rig.run(500)
      expect(rig.shard(0).standby.heldTick('r')).toBe(Number.POSITIVE_INFINITY)
      expect(standbysOf(rig)).toEqual([])
    }
  })

  it('replaces a standby that was removed from the membership', () => {
    const rig = new Rig(3)
    const room = rig.open(0, 'r')
    rig.run(500)
    rig.kill(1)
    rig.run(300)
    const stuck = room.heldTo
    expect(room.tick - stuck).toBeGreaterThan(10)
    rig.install([0, 2])
    expect(rig.shard(0).standby.heldTick('r')).toBe(stuck)
    rig.run(200)
    expect(room.holders).toEqual([lifeOf(2)])
    expect(room.heldTo).toBeGreaterThan(stuck + 10)
  })

  it('replaces a slow standby once, without losing a committed tick', () => {
    const rig = new Rig(4)
    const room = rig.open(0, 'r')
    rig.run(500)
    rig.slowDown(0, 1, 700)
    rig.run(4_000)
    expect(room.holders).toEqual([lifeOf(2)])
    expect(standbysOf(rig)).toEqual([lifeOf(2)])
    expect(room.tick - room.heldTo).toBeLessThanOrEqual(1)
    expect(rig.shard(0).standby.status(rig.nowMs).replaced).toBe(1)
    expect(rig.violations).toEqual([])
  })

  it.each([
    ['the owner', [0]],
    ['all other shards', [1, 2, 3]],
  ])('sends no second keyframe and repeats no tick while %s are slow', (_, slow) => {
    const rig = new Rig(4)
    const room = rig.open(0, 'r')
    rig.run(500)
    for (const number of slow) rig.shard(number).slackMs = 1_200
    rig.slowDown(0, 1, 350)
    rig.sent = []
    rig.run(6_000)
    expect(room.holders).toEqual([lifeOf(1)])
    expect(rig.sent.filter(({ t }) => t === 'hold')).toEqual([])
    const firsts = rig.sent.flatMap((message) => (message.t === 'records' ? message.from : []))
    expect(firsts).toEqual([...new Set(firsts)])
  })

  it('commits ticks although its only standby is so slow that it never catches up', () => {
    const rig = new Rig(2)
    rig.shard(1).slackMs = 500
    rig.slowDown(0, 1, 150)
    const room = rig.open(0, 'r')
    rig.run(3_000)
    expect(room.holders).toEqual([lifeOf(1)])
    expect(room.tick - room.heldTo).toBeLessThan(400 / TICK_MS)
    expect(rig.violations).toEqual([])
  })

  it('replaces a draining standby, but keeps a good one when a better placed shard joins', () => {
    const rig = new Rig(3)
    const room = rig.open(1, 'r')
    rig.install([1, 2])
    rig.run(500)
    expect(room.holders).toEqual([lifeOf(2)])
    rig.install([0, 1, 2])
    rig.run(3_000)
    expect(room.holders).toEqual([lifeOf(2)])
    rig.install([0, 1, 2], [0, 1, 2], [2])
    rig.run(3_000)
    expect(room.holders).toEqual([lifeOf(0)])
    expect(standbysOf(rig)).toEqual([lifeOf(0)])
  })

  it('sends large keyframes in chunks, and then records, even if streams break', () => {
    const rig = new Rig(2, { weather: { ...BAD, breaks: 0.05 } })
    rig.shard(0).keyframeBytes = 5_000_000
    rig.shard(0).recordBytes = 3_000
    const room = rig.open(0, 'r')
    rig.run(9_000)
    expect(room.holders).toEqual([lifeOf(1)])
    rig.weather = { ...BAD, breaks: 0, loss: 0 }
    rig.run(1_500)
    expect(room.tick - room.heldTo).toBeLessThan(20)
    expect(rig.violations).toEqual([])
  })

  it('deletes all copies of a room that has ended, even on a standby that was cut off at that time', () => {
    const rig = new Rig(3)
    rig.open(0, 'r')
    rig.run(500)
    rig.shard(0).rooms.clear()
    rig.separate(0, 1)
    rig.shard(0).standby.unprotect('r', 'ended', rig.nowMs)
    rig.run(5_000)
    expect(standbysOf(rig)).toEqual([lifeOf(1)])
    rig.heal()
    rig.run(2_500)
    expect(standbysOf(rig)).toEqual([])
    rig.run(70_000)
    expect(rig.shards.map(({ standby }) => standby.nextMs)).toEqual(Array(3).fill(Number.POSITIVE_INFINITY))
  })

  it('gets a new keyframe when a record is damaged', () => {
    const rig = new Rig(2)
    const room = rig.open(0, 'r')
    rig.run(300)
    const replica = rig.shard(1).replicas[0] as ToyReplica
    replica.breaksAt = room.tick + 3
    rig.run(300)
    expect(rig.shard(1).replicas.length).toBe(2)
    expect(replica.isClosed).toBe(true)
    expect(room.tick - room.heldTo).toBeLessThanOrEqual(1)
  })

  it('sends a new keyframe to a standby whose copy differs', () => {
    const rig = new Rig(2)
    const room = rig.open(0, 'r')
    rig.run(300)
    const replica = rig.shard(1).replicas[0] as ToyReplica
    replica.diverged = 7
    rig.run(600)
    expect([replica.isClosed, rig.shard(1).replicas.length]).toEqual([true, 2])
    expect(room.tick - room.heldTo).toBeLessThanOrEqual(1)
    expect(rig.violations).toEqual([])
  })

  it('does not keep trying to replay a copy that makes no progress', () => {
    const rig = new Rig(2)
    rig.open(0, 'r')
    rig.run(500)
    const [replica] = rig.shard(1).replicas
    if (replica === undefined) throw new Error('the room has no standby')
    let tries = 0
    replica.replay = () => {
      tries++
    }
    rig.run(2_000)
    expect(replica.waiting).toBeGreaterThan(60)
    expect(tries).toBeLessThan(12)
  })

  it('tries another shard when one cannot take a copy', () => {
    const rig = new Rig(3)
    rig.shard(1).isFull = true
    const room = rig.open(0, 'r')
    rig.run(500)
    expect(room.holders).toEqual([lifeOf(2)])
  })

  it('adds a standby for a move, and releases it afterwards', () => {
    const rig = new Rig(4)
    const room = rig.open(0, 'r')
    rig.run(300)
    const { standby } = rig.shard(0)
    standby.addHolder('r', lifeOf(3), rig.nowMs)
    expect(standby.isHolding('r', lifeOf(3))).toBe(false)
    rig.run(300)
    expect(standby.isHolding('r', lifeOf(3))).toBe(true)
    expect(room.holders).toEqual([lifeOf(1), lifeOf(3)])
    rig.run(5_000)
    standby.releaseHolder('r', lifeOf(3), rig.nowMs)
    rig.run(300)
    expect(standbysOf(rig)).toEqual([lifeOf(1)])
    expect(rig.violations).toEqual([])
  })

  it('limits what it sends to a standby that does not answer', { tags: ['long'] }, () => {
    const rig = new Rig(2)
    rig.shard(0).recordBytes = 50_000
    const room = rig.open(0, 'r')
    rig.run(300)
    rig.separate(0, 1)
    rig.sent = []
    rig.run(20_000)
    const bytes = rig.sent.reduce(
      (sum, message) => sum + (message.t === 'records' ? message.records.length * 25_000 : 0),
      0,
    )
    expect(bytes).toBeLessThan(16e6)
    rig.heal()
    rig.run(3_000)
    expect(room.tick - room.heldTo).toBeLessThanOrEqual(3)
  })

  it('commits the last ticks of a room that has ended before its standby got a copy', () => {
    const rig = new Rig(2)
    const room = rig.open(0, 'a', 1, 108)
    room.hasEnded = true
    rig.run(1_000)
    expect(room.heldTo).toBe(108)
    expect(rig.shard(1).standby.held.get('a')).toMatchObject({ tick: 108, isHolder: true })
    expect(rig.violations).toEqual([])
  })
})

describe('a takeover', () => {
  it('gives the copy to the new owner, and no shard accepts anything from the old epoch afterwards', () => {
    const rig = new Rig(4, { holders: 2 })
    const room = rig.open(0, 'r')
    rig.run(500)
    // Another shard takes over the room, but the old owner wrongly continues to run it.
    const taken = rig.takeOver('r', 2)
    expect(taken?.replica.tick).toBeGreaterThanOrEqual(room.heldTo)
    rig.run(20)
    const at = room.heldTo
    rig.run(1_000)
    expect(room.heldTo).toBe(at)
    expect(taken?.shard.standby.held.has('r')).toBe(false)
    // The other standby deletes its copy after ten seconds.
    expect(standbysOf(rig).length).toBe(1)
    rig.run(11_000)
    expect(standbysOf(rig)).toEqual([])
  })

  it('an old owner that has stopped for a migration makes no more copies once the new owner has the room', () => {
    const rig = new Rig(3)
    rig.install([0, 1])
    const room = rig.open(0, 'r')
    rig.run(500)
    room.hasEnded = true
    rig.run(100)
    const taken = rig.takeOver('r', 2)
    rig.open(1, 'r', 2, taken?.replica.tick)
    rig.run(300)
    rig.kill(1)
    // This shard has not heard of the new owner.
    rig.install([0, 2])
    rig.run(300)
    expect(rig.shard(2).standby.held.has('r')).toBe(false)
  })

  it('the new owner gets standbys at once, even if they have copies from the old owner', () => {
    const rig = new Rig(4, { holders: 2 })
    const room = rig.open(0, 'r')
    rig.run(500)
    rig.kill(0)
    rig.install([1, 2, 3])
    const taken = rig.takeOver('r', 1)
    expect(taken?.replica.tick).toBeGreaterThanOrEqual(room.tick - 1)
    const next = rig.open(1, 'r', 1, taken?.replica.tick)
    rig.run(300)
    expect(next.holders).toEqual([lifeOf(2), lifeOf(3)])
    expect(next.tick - next.heldTo).toBeLessThanOrEqual(1)
    rig.run(15_000)
    expect(standbysOf(rig)).toEqual([lifeOf(2), lifeOf(3)])
    expect(TICK_MS * next.tick).toBeGreaterThan(15_000)
  })
})
