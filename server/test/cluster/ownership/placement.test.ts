import { SeededRandom } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { makeRing } from '../../../src/cluster/ownership/hash-ring.ts'
import { drawPlacedId, pickOwner } from '../../../src/cluster/ownership/placement.ts'
import { drawRoomId } from '../../../src/core/invite-code.ts'
import { STRAINED_LOAD } from '../../../src/tick/reported-load.ts'
import { hash, lifeOf, memberOf, membershipOf, numbers } from './test-membership.ts'

const source = (seed: number) => {
  const random = new SeededRandom(seed)
  return () => random.uint32()
}

interface Trial {
  readonly seed: number
  readonly lifeMs: number
  readonly place: (loadOf: (shardId: string) => number, random: () => number) => string
}

/**
 * Simulates ten shards on which 100 rooms start every second. Returns the greatest number of rooms on one shard,
 * divided by the average.
 */
function worstImbalance({ seed, lifeMs, place }: Trial): number {
  const random = source(seed)
  const rooms = new Map<string, number>(numbers(10).map((i) => [lifeOf(i), 0]))
  let told = new Map<string, number>()
  const ends: { readonly life: string; readonly atMs: number }[] = []
  let next = 0
  let worst = 0
  for (let nowMs = 0; nowMs < 3 * lifeMs; nowMs += 10) {
    if (nowMs % 1_000 === 0) told = new Map([...rooms].map(([shardId, count]) => [shardId, count / 500]))
    const shardId = place((member) => told.get(member) ?? 0, random)
    rooms.set(shardId, (rooms.get(shardId) ?? 0) + 1)
    ends.push({ life: shardId, atMs: nowMs + lifeMs })
    for (let end = ends[next]; end !== undefined && end.atMs <= nowMs; end = ends[++next])
      rooms.set(end.life, (rooms.get(end.life) ?? 0) - 1)
    if (nowMs < lifeMs) continue
    const counts = [...rooms.values()]
    const mean = counts.reduce((sum, count) => sum + count, 0) / counts.length
    worst = Math.max(worst, Math.max(...counts) / mean)
  }
  return worst
}

describe('placing new rooms', () => {
  const ring = makeRing(membershipOf(numbers(10).map((i) => memberOf(i))), hash)

  it('gives no shard more than 1.25 times the average, with ten shards, 100 new rooms a second and load figures a second old', {
    tags: ['long'],
  }, () => {
    for (const seed of [1, 2, 3, 4].slice(0, rounds(1, 4)))
      for (const lifeMs of [15_000, 60_000]) {
        const worst = worstImbalance({
          seed,
          lifeMs,
          place: (loadOf, random) => ring.coordinatorOf(drawPlacedId(ring, { random, loadOf }, new Set())),
        })
        expect(worst).toBeLessThanOrEqual(1.25)
      }
  })

  it('avoids coordinators that are full or did not answer, as long as there are others', () => {
    const random = source(5)
    const loadOf = (shardId: string) => (shardId < lifeOf(5) ? 1 : 0.9)
    for (let i = 0; i < 200; i++) {
      const coordinator = ring.coordinatorOf(drawPlacedId(ring, { random, loadOf }, new Set([lifeOf(9)])))
      expect(coordinator >= lifeOf(5) && coordinator < lifeOf(9)).toBe(true)
    }
    expect(drawPlacedId(ring, { random, loadOf: () => 1 }, new Set())).toMatch(/^[0-9a-z]{12}$/)
  })

  it('chooses no owner that is full, draining or was tried before, and prefers the less loaded of two', () => {
    const random = source(6)
    const members = numbers(6).map((i) => memberOf(i, { draining: i === 0 }))
    const loads = [0, 1, 0, 0.5, 0.5, 0.2]
    const loadOf = (shardId: string) => loads[Number.parseInt(shardId, 16)] ?? 1
    const counts = new Map<string, number>()
    for (let i = 0; i < 900; i++) {
      const owner = pickOwner(members, { random, loadOf }, new Set([lifeOf(2)])) ?? ''
      counts.set(owner, (counts.get(owner) ?? 0) + 1)
    }
    expect([...counts.keys()].sort()).toEqual([lifeOf(3), lifeOf(4), lifeOf(5)])
    expect(counts.get(lifeOf(5))).toBeGreaterThan(400)
    expect(pickOwner(members, { random, loadOf: () => 1 }, new Set())).toBeUndefined()
  })

  it('sends new rooms to a strained shard only if there is no other', () => {
    const random = source(8)
    const members = numbers(10).map((i) => memberOf(i))
    const loadOf = (shardId: string) => (shardId < lifeOf(5) ? 0.9 : shardId === lifeOf(5) ? 1 : STRAINED_LOAD)
    const calm = numbers(5).map((i) => lifeOf(i))
    for (let i = 0; i < 100; i++) {
      expect(calm).toContain(ring.coordinatorOf(drawPlacedId(ring, { random, loadOf }, new Set())))
      expect(calm).toContain(pickOwner(members, { random, loadOf }, new Set()))
      expect([undefined, lifeOf(5)]).not.toContain(pickOwner(members, { random, loadOf }, new Set(calm)))
    }
  })

  it('draws 10,000 different ids', () => {
    const random = source(7)
    expect(new Set(numbers(10_000).map(() => drawRoomId(random))).size).toBe(10_000)
  })
})
