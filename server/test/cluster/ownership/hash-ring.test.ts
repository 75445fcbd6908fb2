import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds, searchSeed } from '../../../../scripts/rigs/rounds.ts'
import { makeRing } from '../../../src/cluster/ownership/hash-ring.ts'
import type { Member } from '../../../src/core/membership.ts'
import { hash, memberOf, membershipOf, numbers } from './test-membership.ts'

const ROOMS = numbers(20_000).map((number) => `room-${number}`)
const FEW_ROOMS = ROOMS.slice(0, 2_000)

function homesIn(members: readonly Member[], rooms = ROOMS): string[] {
  const ring = makeRing(membershipOf(members), hash)
  return rooms.map((id) => ring.coordinatorOf(id))
}

function countsOf(coordinators: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const coordinator of coordinators) counts.set(coordinator, (counts.get(coordinator) ?? 0) + 1)
  return counts
}

const names = (count: { min: number; max: number }) =>
  fc.uniqueArray(fc.stringMatching(/^[a-z0-9.:-]{1,20}$/), { minLength: count.min, maxLength: count.max })

const membersNamed = (all: readonly string[]) => all.map((name, i) => memberOf(i, { name }))

describe('the hash ring', () => {
  it('gives at most 1.3/n of the rooms another coordinator when one of n shards leaves, and only those of that shard', {
    tags: ['long'],
  }, async () => {
    await fc.assert(
      fc.property(names({ min: 3, max: 50 }), fc.nat(), (all, pick) => {
        const members = membersNamed(all)
        const gone = members[pick % members.length]
        const before = homesIn(members)
        const after = homesIn(members.filter((member) => member !== gone))
        const moved = before.filter((coordinator, i) => coordinator !== after[i])
        expect(moved.length / ROOMS.length).toBeLessThanOrEqual(1.3 / members.length)
        expect(new Set(moved)).toEqual(new Set([gone?.life]))
        expect(Math.max(...countsOf(before).values()) / ROOMS.length).toBeLessThanOrEqual(1.3 / members.length)
      }),
      { numRuns: rounds(4, 30), seed: searchSeed(5) },
    )
  })

  it('gives each shard a share of 20,000 rooms by its weight, within 25 %', async () => {
    const weights = fc.array(fc.constantFrom(10, 25, 50, 75, 100), { minLength: 3, maxLength: 10 })
    await fc.assert(
      fc.property(weights, (all) => {
        const counts = countsOf(homesIn(all.map((weight, i) => memberOf(i, { weight }))))
        const sum = all.reduce((total, weight) => total + weight, 0)
        all.forEach((weight, i) => {
          const share = (counts.get(memberOf(i).life) ?? 0) / ROOMS.length
          expect(share / (weight / sum)).toBeGreaterThan(0.75)
          expect(share / (weight / sum)).toBeLessThan(1.25)
        })
      }),
      { numRuns: rounds(4, 30) },
    )
  })

  it('moves rooms only to the shard whose weight grows', () => {
    const members = numbers(8).map((i) => memberOf(i, { weight: 40 }))
    const heavier = members.map((member, i) => (i === 3 ? { ...member, weight: 60 } : member))
    const before = homesIn(members)
    const after = homesIn(heavier)
    const gained = after.filter((coordinator, i) => coordinator !== before[i])
    expect(new Set(gained)).toEqual(new Set([memberOf(3).life]))
    expect(gained.length / ROOMS.length).toBeLessThan(0.06)
  })

  it('shares rooms about equally if all shards have the least weight', () => {
    const members = numbers(5).map((i) => memberOf(i, { weight: 1 }))
    const counts = countsOf(homesIn(members, FEW_ROOMS))
    for (const count of counts.values()) expect(count / (FEW_ROOMS.length / 5)).toBeGreaterThan(0.8)
    expect(counts.size).toBe(5)
  })

  it('depends on the names of the members, not on their order or their shard ids', async () => {
    await fc.assert(
      fc.property(names({ min: 2, max: 12 }), fc.nat(), (all, seed) => {
        const members = membersNamed(all)
        const turned = members.map((_, i) => members[(i + seed) % members.length] ?? memberOf(0)).reverse()
        expect(homesIn(turned, FEW_ROOMS)).toEqual(homesIn(members, FEW_ROOMS))
        const restarted = members.map((member, i) => memberOf(i + 100, { name: member.name }))
        const nameOf = (list: readonly Member[]) => new Map(list.map(({ life: shardId, name }) => [shardId, name]))
        const named = (list: readonly Member[]) =>
          homesIn(list, FEW_ROOMS).map((coordinator) => nameOf(list).get(coordinator))
        expect(named(restarted)).toEqual(named(members))
      }),
      { numRuns: rounds(3, 10) },
    )
  })

  it('is the same whether it is built anew or from the ring before, even if points collide', async () => {
    const colliding = (text: string) => hash(text) & 0xfff0_0000
    const change = fc.record({ isThere: fc.boolean(), draining: fc.boolean(), zone: fc.constantFrom('a', 'b', 'c') })
    await fc.assert(
      fc.property(fc.array(fc.array(change, { minLength: 12, maxLength: 12 }), { minLength: 4 }), (steps) => {
        let ring = makeRing(membershipOf([memberOf(5)]), colliding)
        for (const step of steps) {
          const members = step.flatMap(({ isThere, ...about }, i) => (isThere || i === 5 ? [memberOf(i, about)] : []))
          ring = makeRing(membershipOf(members), colliding, ring)
          const orders = [ring, makeRing(membershipOf(members), colliding)].map((one) =>
            ROOMS.slice(0, 100).map((id) => [...one.membersFor(id)].map(({ name }) => name).join()),
          )
          expect(orders[0]).toEqual(orders[1])
        }
      }),
      { numRuns: rounds(5, 50), seed: searchSeed(5) },
    )
  })

  it('chooses no draining shard as coordinator, unless all are draining', () => {
    const members = numbers(4).map((i) => memberOf(i, { draining: i < 2 }))
    expect([...countsOf(homesIn(members)).keys()].sort()).toEqual([memberOf(2).life, memberOf(3).life])
    const all = numbers(3).map((i) => memberOf(i, { draining: true }))
    expect(countsOf(homesIn(all)).size).toBe(3)
  })

  it('lists successors in other zones first, each in a new zone, and those in the coordinator’s own zone last', () => {
    const zones = ['a', 'a', 'a', 'b', 'b', 'c']
    const members = zones.map((zone, i) => memberOf(i, { zone }))
    const zoneOf = (shardId: string) => members.find((member) => member.life === shardId)?.zone
    const ring = makeRing(membershipOf(members), hash)
    for (const id of ROOMS.slice(0, 300)) {
      const coordinator = ring.coordinatorOf(id)
      const all = ring.successorsOf(id, 10)
      expect(new Set([coordinator, ...all]).size).toBe(6)
      const order = all.map(zoneOf)
      expect(new Set([zoneOf(coordinator), order[0], order[1]]).size).toBe(3)
      const own = order.filter((zone) => zone === zoneOf(coordinator))
      expect(order.slice(order.length - own.length)).toEqual(own)
      expect(ring.successorsOf(id, 2)).toEqual(all.slice(0, 2))
    }
  })

  it('without zones, makes the first successor the new coordinator when the old one leaves', () => {
    const members = numbers(6).map((i) => memberOf(i))
    const ring = makeRing(membershipOf(members), hash)
    for (const gone of members) {
      const without = makeRing(membershipOf(members.filter((member) => member !== gone)), hash)
      const ids = ROOMS.slice(0, 300).filter((id) => ring.coordinatorOf(id) === gone.life)
      expect(ids.length).toBeGreaterThan(0)
      for (const id of ids) expect(without.coordinatorOf(id)).toBe(ring.successorsOf(id, 1)[0])
    }
  })

  it('finds the coordinators of 500 rooms in less time than it takes to build the ring', () => {
    const membership = membershipOf(numbers(50).map((i) => memberOf(i)))
    const ring = makeRing(membership, hash)
    const ids = ROOMS.slice(0, 500)
    // The fastest of ten tries, because a busy machine can stop the process at any moment.
    const fastestMs = (work: () => unknown): number =>
      Math.min(
        ...numbers(10).map(() => {
          const startMs = performance.now()
          work()
          return performance.now() - startMs
        }),
      )
    const findingMs = fastestMs(() => ids.map((id) => ring.coordinatorOf(id)))
    expect(findingMs / fastestMs(() => makeRing(membership, hash))).toBeLessThan(1)
  })
})
