/**
 * The decided memberships as one shard knows them: the newest one, the latest changes that led to it, and the ids of
 * removed shards. Brings other shards up to date, and asks them for what this one lacks.
 */
import { dropOldest } from '../../core/bounded-map.ts'
import { compareMemberships, idOf, type Membership, memberOf } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { type HistoryMessage, MAX_CHAIN, MAX_REMOVED } from '../membership/messages.ts'
import { applyChange, type MembershipChange } from '../membership/next-membership.ts'

/** Each shard gets at most one message in this time. */
const SEND_AGAIN_MS = 250
const MAX_SENT = 4_096

export class MembershipHistory {
  readonly #send: (to: ShardId, message: HistoryMessage) => void
  #membership: Membership | undefined
  /** The latest changes, oldest first. The last one led to the current membership. */
  readonly #changes: MembershipChange[] = []
  /** Ids of removed shards, oldest first. */
  readonly #removed = new Set<ShardId>()
  readonly #sentMs = new Map<ShardId, number>()

  constructor(send: (to: ShardId, message: HistoryMessage) => void) {
    this.#send = send
  }

  get membership(): Membership | undefined {
    return this.#membership
  }

  wasRemoved(shardId: ShardId): boolean {
    return this.#removed.has(shardId)
  }

  /** Jumps to a newer membership when the changes that lead to it are not known. */
  start(membership: Membership, removed: readonly ShardId[]): void {
    this.#changes.length = 0
    const before = this.#membership?.members.map((member) => member.life) ?? []
    for (const shardId of [...before, ...removed])
      if (memberOf(membership, shardId) === undefined) this.#noteRemoval(shardId)
    this.#membership = membership
  }

  extend(change: MembershipChange): Membership {
    if (this.#membership === undefined)
      throw new Error('cannot apply a change, because this shard has no membership yet. Call start() first.')
    this.#membership = applyChange(this.#membership, change)
    this.#changes.push(change)
    if (this.#changes.length > MAX_CHAIN) this.#changes.shift()
    for (const shardId of change.removals) this.#noteRemoval(shardId)
    return this.#membership
  }

  /**
   * Sends a shard the memberships that it is missing.
   * - `from`: the newest membership that the shard has; undefined if it has none
   * - `restMs`: for this long from now, rooms of removed members must not be taken over
   */
  sendCatchUp(to: ShardId, from: MembershipId | undefined, restMs: number, nowMs: number): void {
    const membership = this.#membership
    if (membership === undefined || !this.#maySend(to, nowMs)) return
    if (from !== undefined && compareMemberships(from, membership) >= 0) return
    const missing = membership.number - (from?.number ?? 0)
    if (from === undefined || from.generation !== membership.generation || missing > this.#changes.length)
      this.#send(to, { kind: 'whole', view: membership, removed: [...this.#removed] })
    else
      this.#send(to, { kind: 'chain', base: from, changes: this.#changes.slice(-missing), restMs: Math.max(0, restMs) })
  }

  /** Asks another shard for newer memberships. */
  fetch(from: ShardId, nowMs: number): void {
    if (this.#membership === undefined || !this.#maySend(from, nowMs)) return
    this.#send(from, { kind: 'fetch', view: idOf(this.#membership) })
  }

  #maySend(to: ShardId, nowMs: number): boolean {
    if (nowMs - (this.#sentMs.get(to) ?? Number.NEGATIVE_INFINITY) < SEND_AGAIN_MS) return false
    if (this.#sentMs.size >= MAX_SENT) this.#sentMs.clear()
    this.#sentMs.set(to, nowMs)
    return true
  }

  #noteRemoval(shardId: ShardId): void {
    this.#removed.delete(shardId)
    this.#removed.add(shardId)
    dropOldest(this.#removed, MAX_REMOVED)
  }
}
