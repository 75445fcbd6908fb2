import { SeededRandom } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { MovePlanner, type Plan } from '../../../src/cluster/migration/move-planner.ts'
import type { Membership } from '../../../src/core/membership.ts'
import type { ShardId } from '../../../src/core/shard-id.ts'
import { STRAINED_LOAD } from '../../../src/tick/reported-load.ts'
import { lifeOf, memberOf, membershipOf, numbers } from '../ownership/test-membership.ts'

/** A shard with this many rooms is full. */
const FULL = 100
const NEWS_MS = 1_000
const MOVE_MS = 400

/**
 * Shards that each plan their own moves, in virtual time. What they know of the others is up to a second old, and a
 * move takes 0.4 seconds.
 */
class PlannersRig {
  nowMs = 0
  moves = 0
  isUpgrade = false
  suspended = new Set<string>()
  busy = new Set<string>()
  readonly rooms: Set<string>[]
  readonly #planners: MovePlanner[]
  readonly #known: number[]
  readonly #moving: { readonly from: number; readonly plan: Plan; readonly endMs: number }[] = []
  fails: (plan: Plan) => boolean = () => false
  #membership: Membership

  constructor(counts: readonly number[], { seed = 1, members = counts.length, rebalance = true } = {}) {
    this.rooms = counts.map((count, shard) => new Set(numbers(count).map((room) => `r${shard}-${room}`)))
    this.#planners = counts.map((_, shard) => {
      const random = new SeededRandom(seed * 100 + shard)
      return new MovePlanner({ life: lifeOf(shard), random: () => random.uint32(), rebalance })
    })
    this.#known = [...counts]
    this.#membership = membershipOf(numbers(members).map((shard) => memberOf(shard)))
    this.install(this.#membership)
  }

  install(membership: Membership): void {
    this.#membership = membership
    for (const planner of this.#planners) planner.viewInstalled(membership, this.nowMs)
  }

  join(): void {
    this.install(
      membershipOf(
        numbers(this.rooms.length).map((shard) => memberOf(shard)),
        this.#membership.number + 1,
      ),
    )
  }

  drain(shard: number, withinMs?: number): void {
    const members = this.#membership.members.map((member) => ({ ...member, draining: member.life === lifeOf(shard) }))
    this.install(membershipOf(members, this.#membership.number + 1))
    this.#planners[shard]?.drain(this.nowMs, withinMs)
  }

  get counts(): number[] {
    return this.rooms.map(({ size }) => size)
  }

  run(forMs: number): void {
    const endMs = this.nowMs + forMs
    for (; this.nowMs < endMs; this.nowMs += 50) {
      if (this.nowMs % NEWS_MS === 0) for (const [shard, { size }] of this.rooms.entries()) this.#known[shard] = size
      for (const move of this.#moving.filter((one) => one.endMs <= this.nowMs)) this.#end(move)
      for (const shard of this.rooms.keys()) this.#plan(shard)
    }
  }

  #plan(shard: number): void {
    const mine = this.#moving.filter(({ from }) => from === shard)
    const rooms = [...(this.rooms[shard] ?? [])].filter((room) => !mine.some(({ plan }) => plan.room === room))
    const roomsOf = (shardId: ShardId) => {
      const of = Number.parseInt(shardId, 16)
      return of === shard ? (this.rooms[of]?.size ?? 0) : (this.#known[of] ?? 0)
    }
    const loadOf = (shardId: ShardId) => Math.min(1, roomsOf(shardId) / FULL)
    const facts = { view: this.#membership, rooms, moving: mine.length, isHolding: () => false, loadOf, roomsOf }
    const runsCalls = (room: string) => this.busy.has(room)
    const more = { runsCalls, isUpgrade: this.isUpgrade, awaitsRollback: (room: string) => this.suspended.has(room) }
    for (const plan of this.#planners[shard]?.next({ ...facts, ...more }, this.nowMs) ?? []) {
      this.moves++
      this.#moving.push({ from: shard, plan, endMs: this.nowMs + MOVE_MS })
      const moves = this.#moving.filter(({ from }) => from === shard).length
      expect(moves).toBeLessThanOrEqual(2)
    }
  }

  #end(move: { readonly from: number; readonly plan: Plan }): void {
    this.#moving.splice(this.#moving.indexOf(move as never), 1)
    const { from, plan } = move
    const failed = this.fails(plan)
    this.#planners[from]?.ended(plan, failed ? 'aborted' : 'moved', this.nowMs)
    if (failed) return
    this.rooms[from]?.delete(plan.room)
    this.rooms[Number.parseInt(plan.to, 16)]?.add(plan.room)
  }
}

describe('rebalancing', () => {
  it.each(numbers(rounds(2, 20)))(
    'gives a new shard its share of the rooms within two minutes, and then moves nothing (seed %i)',
    { tags: ['long'] },
    (seed) => {
      const rig = new PlannersRig([10, 10, 10, 0], { seed, members: 3 })
      rig.run(60_000)
      expect(rig.moves).toBe(0)
      rig.join()
      rig.run(120_000)
      for (const count of rig.counts) expect(Math.abs(count - 7.5) / 7.5).toBeLessThanOrEqual(0.25)
      const { moves } = rig
      rig.run(600_000)
      expect(rig.moves).toBe(moves)
    },
  )

  it.each([[[1, 0, 0]], [[1, 1, 0]], [[5, 5, 4]], [[0, 0, 0]]])(
    'moves nothing if the shards have %j rooms',
    { tags: ['long'] },
    (counts) => {
      const rig = new PlannersRig(counts)
      rig.run(300_000)
      expect(rig.moves).toBe(0)
    },
  )

  it('moves no room to a shard that stands still again and again, or whose rooms are overloaded', () => {
    const planner = new MovePlanner({ life: lifeOf(0), random: () => 0, rebalance: true })
    const view = membershipOf([memberOf(0), memberOf(1)])
    const facts = { view, rooms: ['a', 'b', 'c', 'd'], moving: 0, isHolding: () => true }
    const roomsOf = (shardId: ShardId) => (shardId === lifeOf(0) ? 4 : 0)
    planner.viewInstalled(view, 0)
    expect(planner.next({ ...facts, roomsOf, loadOf: () => STRAINED_LOAD }, 30_000)).toEqual([])
    expect(planner.next({ ...facts, roomsOf, loadOf: () => 0.5 }, 60_000)).toHaveLength(1)
  })

  it('moves nothing soon after a change of membership, or if it is switched off', () => {
    const young = new PlannersRig([20, 0])
    young.run(9_900)
    const off = new PlannersRig([20, 0], { rebalance: false })
    off.run(300_000)
    expect([young.moves, off.moves]).toEqual([0, 0])
  })
})

describe('draining', () => {
  it('moves all rooms to shards that do not drain, two at a time, to the least loaded shard first', () => {
    const rig = new PlannersRig([9, 2, 8, 50], { rebalance: false })
    rig.drain(0)
    rig.run(4_000)
    const [left, second = 0, third = 0, fourth] = rig.counts
    expect([left, second + third, fourth]).toEqual([0, 19, 50])
    // What a shard knows of the others is up to a second old, so the result is not exactly even.
    expect(Math.abs(second - third)).toBeLessThanOrEqual(4)
  })

  it('tries a failed move again after a second, with another target, until it succeeds', () => {
    const rig = new PlannersRig([1, 0, 0], { rebalance: false })
    const tried: string[] = []
    rig.fails = ({ to }) => tried.push(to) < 5
    rig.drain(0)
    rig.run(4 * MOVE_MS + 2_000)
    expect(new Set(tried.slice(0, 2)).size).toBe(2)
    rig.run(10_000)
    expect(rig.counts[0]).toBe(0)
    expect(tried).toHaveLength(5)
  })

  it('begins when the membership says that the shard drains, or after a second', () => {
    const planner = new MovePlanner({ life: lifeOf(0), random: () => 0, rebalance: true })
    const facts = { rooms: ['r'], moving: 0, isHolding: () => false, loadOf: () => 0, roomsOf: () => 0 }
    const membership = membershipOf([memberOf(0), memberOf(1)])
    const draining = membershipOf([{ ...memberOf(0), draining: true }, memberOf(1)], 2)
    planner.viewInstalled(membership, 0)
    planner.drain(100)
    const plan = { room: 'r', to: lifeOf(1) }
    expect([150, 600, 1_050].map((nowMs) => planner.next({ ...facts, view: membership }, nowMs))).toEqual([[], [], []])
    expect(planner.next({ ...facts, view: draining }, 1_100)).toEqual([plan])
    expect(planner.next({ ...facts, view: membership }, 1_150)).toEqual([plan])
  })

  it('plans only at intervals, even if the membership changes', () => {
    const planner = new MovePlanner({ life: lifeOf(0), random: () => 0, rebalance: true })
    const facts = { rooms: [], moving: 0, isHolding: () => false, loadOf: () => 0, roomsOf: () => 0 }
    const views = [1, 2].map((number) => membershipOf([memberOf(0), memberOf(1)], number))
    planner.drain(0)
    for (const [at, membership] of views.entries()) {
      planner.viewInstalled(membership, at)
      planner.next({ ...facts, view: membership }, 20_000 + at)
    }
    expect(planner.nextMs).toBeGreaterThan(20_000)
  })

  it('moves rooms with running async hooks last', () => {
    const rig = new PlannersRig([6, 0, 0], { rebalance: false })
    rig.busy = new Set(['r0-0', 'r0-1'])
    rig.drain(0)
    rig.run(2 * MOVE_MS + 100)
    expect(rig.rooms[0]).toEqual(rig.busy)
    rig.run(1_000)
    expect(rig.counts[0]).toBe(0)
  })

  it('moves a suspended room, which rebalancing leaves in place', () => {
    const rig = new PlannersRig([6, 0, 0])
    rig.suspended = new Set([...(rig.rooms[0] ?? [])].slice(1))
    rig.run(60_000)
    expect(rig.rooms[0]).toEqual(rig.suspended)
    rig.drain(0)
    rig.run(5_000)
    expect(rig.counts[0]).toBe(0)
  })

  it('keeps rooms that no other shard has space for', () => {
    const rig = new PlannersRig([3, FULL], { rebalance: false })
    rig.drain(0)
    rig.run(10_000)
    expect([rig.moves, rig.counts[0]]).toEqual([0, 3])
  })
})

describe('upgrades, after which pages reload,', () => {
  function upgrading(rooms: number): PlannersRig {
    const rig = new PlannersRig([rooms, 0, 0], { rebalance: false })
    rig.isUpgrade = true
    rig.drain(0, 18_000)
    return rig
  }

  it.each([
    [4, 4_000],
    [24, 12_000],
    [48, 12_000],
  ])('of %i rooms are spread evenly over %i ms', (rooms, forMs) => {
    const rig = upgrading(rooms)
    rig.run(forMs / 2)
    expect(Math.abs(rig.moves - rooms / 2)).toBeLessThanOrEqual(2)
    rig.run(forMs / 2 + 500)
    expect(rig.counts[0]).toBe(0)
  })

  it('do not wait after a room that was declined', () => {
    const rig = upgrading(4)
    rig.fails = () => true
    rig.run(1_500)
    expect(rig.moves).toBeGreaterThanOrEqual(4)
  })
})
