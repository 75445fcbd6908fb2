/**
 * Chooses which rooms a shard moves, and where to. If the shard drains, it moves all its rooms. Otherwise it moves a
 * room now and then, if other shards have less to do. Each shard decides only about its own rooms, from figures that
 * may be a second old.
 *
 * So that rooms do not move back and forth, a room goes only to a shard with fewer rooms than average. Even after the
 * move, that shard must not have more rooms than this shard.
 */

import { compareMemberships, type Membership, memberOf } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { STRAINED_LOAD } from '../../tick/reported-load.ts'
import type { MoveOutcome } from './migration-api.ts'

export interface PlanFacts {
  readonly view: Membership
  /** The shards whose version can run this shard's matches; all by default. If two are equally good, the planner picks the earlier. */
  readonly targets?: readonly ShardId[]
  /** With several games, a target may take only the rooms of some. */
  readonly takes?: (shardId: ShardId, room: string) => boolean
  /** True if the targets run another version, so that the pages of each moved room reload. */
  readonly isUpgrade?: boolean
  /** The rooms that this shard runs and is not moving. */
  readonly rooms: readonly string[]
  /** Only a drain moves a suspended room. On another shard it would fail again, and might then end before its rollback. */
  readonly awaitsRollback?: (room: string) => boolean
  /** A drain moves such a room last, so that no other waits for its `async` functions. */
  readonly runsCalls?: (room: string) => boolean
  /** Number of migrations that are under way or waiting. */
  readonly moving: number
  isHolding(room: string, shardId: ShardId): boolean
  /** How busy a shard is, from 0 (idle) to 1 (full), as a rough value. */
  loadOf(shardId: ShardId): number
  roomsOf(shardId: ShardId): number
}

export interface Plan {
  readonly room: string
  readonly to: ShardId
}

export interface PlannerOptions {
  readonly life: ShardId
  /** Returns 32 random bits. */
  readonly random: () => number
  /** Whether this shard moves rooms to balance the load. If it drains, it moves all its rooms in any case. */
  readonly rebalance: boolean
}

/** How many rooms a draining shard moves at a time. */
const DRAIN_AT_A_TIME = 2
/** After a failed migration, the shard waits this long before it moves the same room again. */
const AGAIN_MS = 1_000
const DRAIN_CHECK_MS = 50
/**
 * If all clients reloaded at once, each would wait for the others. So upgrades are spread over this share of the time that
 * the shard has for its migrations, but are never further apart than UPGRADE_GAP_MS.
 */
const UPGRADES_SHARE = 2 / 3
const UPGRADE_GAP_MS = 1_000
const REBALANCE_EVERY_MS = 5_000
/** The time between two decisions varies at random by up to 20 %, so that the shards do not all decide at once. */
const JITTER = 0.4
/**
 * How long a draining shard waits until the membership marks it as draining. That change of the membership would abort
 * moves.
 */
const DRAIN_VIEW_MS = 1_000
/**
 * How long after a change of membership a shard begins to balance the load. Until then, rooms are still being taken
 * over, and the load figures are out of date.
 */
const VIEW_AGE_MS = 10_000
/**
 * A shard moves a room away only if it has over 25 % more rooms than the average, or if another shard has over 25 %
 * less than the average.
 */
const UNEVEN = 0.25

interface Failure {
  readonly tried: Set<ShardId>
  againMs: number
}

function* quietFirst({ rooms, runsCalls }: PlanFacts): Iterable<string> {
  const busy: string[] = []
  for (const room of rooms) {
    if (runsCalls?.(room) === true) busy.push(room)
    else yield room
  }
  yield* busy
}

export class MovePlanner {
  readonly #options: PlannerOptions
  readonly #failures = new Map<string, Failure>()
  #membership: Membership | undefined
  #rebalanceMs = Number.POSITIVE_INFINITY
  #drainMs = Number.POSITIVE_INFINITY
  #drainFromMs = Number.POSITIVE_INFINITY
  #upgradesUntilMs = Number.NEGATIVE_INFINITY
  #nextUpgradeMs = Number.NEGATIVE_INFINITY

  constructor(options: PlannerOptions) {
    this.#options = options
  }

  get nextMs(): number {
    return Math.min(this.#rebalanceMs, this.#drainMs)
  }

  get isDraining(): boolean {
    return Number.isFinite(this.#drainMs)
  }

  viewInstalled(membership: Membership, nowMs: number): void {
    if (this.#membership !== undefined && compareMemberships(membership, this.#membership) <= 0) return
    this.#membership = membership
    this.#failures.clear()
    if (this.#options.rebalance && !this.isDraining) this.#rebalanceMs = nowMs + VIEW_AGE_MS + this.#every()
  }

  /** `withinMs`: how long the shard has for all its migrations. */
  drain(nowMs: number, withinMs = 0): void {
    if (!this.isDraining) {
      this.#drainMs = this.#drainFromMs = nowMs
      this.#upgradesUntilMs = nowMs + withinMs * UPGRADES_SHARE
    }
    this.#rebalanceMs = Number.POSITIVE_INFINITY
  }

  ended({ room, to }: Plan, outcome: MoveOutcome, nowMs: number): void {
    if (outcome === 'moved') {
      this.#failures.delete(room)
      return
    }
    // The migration has failed, so no client reloads, and the next upgrade need not wait.
    this.#nextUpgradeMs = nowMs
    const failure = this.#failures.getOrInsert(room, { tried: new Set(), againMs: 0 })
    failure.tried.add(to)
    failure.againMs = nowMs + AGAIN_MS
  }

  next(facts: PlanFacts, nowMs: number): Plan[] {
    if (this.isDraining) {
      if (nowMs < this.#drainMs) return []
      this.#drainMs = nowMs + DRAIN_CHECK_MS
      const isKnown = memberOf(facts.view, this.#options.life)?.draining === true
      return isKnown || nowMs >= this.#drainFromMs + DRAIN_VIEW_MS ? this.#drain(facts, nowMs) : []
    }
    if (nowMs < this.#rebalanceMs) return []
    this.#rebalanceMs = nowMs + this.#every()
    const plan = facts.moving === 0 ? this.#even(facts, nowMs) : undefined
    return plan === undefined ? [] : [plan]
  }

  #drain(facts: PlanFacts, nowMs: number): Plan[] {
    const plans: Plan[] = []
    const others = this.#others(facts)
    for (const room of quietFirst(facts)) {
      if (facts.moving + plans.length >= DRAIN_AT_A_TIME || nowMs < this.#nextUpgradeMs) break
      const failure = this.#failures.get(room)
      if (failure !== undefined && nowMs < failure.againMs) continue
      const to = this.#targetOf(room, others, facts, failure?.tried)
      if (to !== undefined && facts.isUpgrade === true)
        this.#nextUpgradeMs = nowMs + Math.min(UPGRADE_GAP_MS, (this.#upgradesUntilMs - nowMs) / facts.rooms.length)
      if (to !== undefined) plans.push({ room, to })
      // The migration has failed with each possible target, so start again with the first one after a while.
      else if (failure !== undefined) this.#failures.set(room, { tried: new Set(), againMs: nowMs + AGAIN_MS })
    }
    return plans
  }

  /**
   * Chooses a standby of the room if possible, because it has a copy already. Otherwise the shard with the least load.
   * Strained shards get the room only if there are no others.
   */
  #targetOf(
    room: string,
    others: readonly ShardId[],
    facts: PlanFacts,
    tried: ReadonlySet<ShardId> = new Set(),
  ): ShardId | undefined {
    const free = others.filter(
      (shardId) => !tried.has(shardId) && facts.takes?.(shardId, room) !== false && facts.loadOf(shardId) < 1,
    )
    const calm = free.filter((shardId) => facts.loadOf(shardId) < STRAINED_LOAD)
    const among = calm.length > 0 ? calm : free
    return among.find((shardId) => facts.isHolding(room, shardId)) ?? min(among, facts.loadOf)
  }

  #even(facts: PlanFacts, nowMs: number): Plan | undefined {
    const { rooms, view: membership } = facts
    const weightOf = (shardId: ShardId) => memberOf(membership, shardId)?.weight ?? 1
    // A shard with twice the weight should have twice as many rooms.
    const share = (shardId: ShardId) => facts.roomsOf(shardId) / weightOf(shardId)
    const others = this.#others(facts).filter((shardId) => facts.loadOf(shardId) < STRAINED_LOAD)
    const own = share(this.#options.life)
    const mean = others.reduce((sum, shardId) => sum + share(shardId), own) / (others.length + 1)
    const to = min(others, share)
    if (to === undefined || rooms.length < 2 || own <= mean) return undefined
    const its = share(to)
    const isUneven = own > (1 + UNEVEN) * mean || its < (1 - UNEVEN) * mean
    const left = own - 1 / weightOf(this.#options.life)
    if (!isUneven || its >= mean || left < its + 1 / weightOf(to)) return undefined
    const movable = rooms.filter(
      (room) => nowMs >= (this.#failures.get(room)?.againMs ?? 0) && facts.awaitsRollback?.(room) !== true,
    )
    const room =
      movable.find((id) => facts.isHolding(id, to)) ?? movable[(this.#options.random() >>> 0) % movable.length]
    return room === undefined ? undefined : { room, to }
  }

  #others({ view: membership, targets }: PlanFacts): ShardId[] {
    const staying = membership.members.filter(({ life, draining }) => !draining && life !== this.#options.life)
    const shardIds = new Set(staying.map(({ life }) => life))
    return targets?.filter((shardId) => shardIds.has(shardId)) ?? [...shardIds]
  }

  #every(): number {
    const share = (this.#options.random() >>> 0) / 2 ** 32
    return REBALANCE_EVERY_MS * (1 + JITTER * (share - 0.5))
  }
}

function min(shardIds: readonly ShardId[], of: (shardId: ShardId) => number): ShardId | undefined {
  let found: ShardId | undefined
  for (const shardId of shardIds) if (found === undefined || of(shardId) < of(found)) found = shardId
  return found
}
