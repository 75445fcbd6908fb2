/**
 * Requests to a voter that are not yet part of the membership: shards that want to join, and members that want another
 * weight, zone or draining state. A request is dropped after three seconds, so shards repeat it as long as they need
 * it.
 */

import { type Membership, memberOf } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { MAX_CHANGES, MAX_JOINS, type MemberChange, type NewMember } from './next-membership.ts'

const KEPT_MS = 3_000
const MAX_WAITING_JOINS = 128

export class PendingChanges {
  readonly #joins = new Map<ShardId, { readonly member: NewMember; untilMs: number }>()
  readonly #changes = new Map<ShardId, { readonly change: MemberChange; untilMs: number }>()

  /** Returns false if too many shards are waiting to join. */
  join(member: NewMember, nowMs: number): boolean {
    if (this.#joins.size >= MAX_WAITING_JOINS && !this.#joins.has(member.life)) return false
    this.#joins.set(member.life, { member, untilMs: nowMs + KEPT_MS })
    return true
  }

  /** Call this only for members of the cluster, so that the number of stored requests stays limited. */
  change(change: MemberChange, nowMs: number): void {
    this.#changes.set(change.life, { change, untilMs: nowMs + KEPT_MS })
  }

  /** Drops requests that are too old, or that the membership already fulfils. */
  expire(membership: Membership, nowMs: number): void {
    for (const [shardId, { untilMs }] of this.#joins) {
      if (nowMs >= untilMs || memberOf(membership, shardId) !== undefined) this.#joins.delete(shardId)
    }
    for (const [shardId, { change, untilMs }] of this.#changes) {
      const member = memberOf(membership, shardId)
      const done =
        member === undefined ||
        (member.weight === change.weight && member.draining === change.draining && member.zone === change.zone)
      if (done || nowMs >= untilMs) this.#changes.delete(shardId)
    }
  }

  get joins(): NewMember[] {
    return [...this.#joins.values()].slice(0, MAX_JOINS).map(({ member }) => member)
  }

  get changes(): MemberChange[] {
    return [...this.#changes.values()].slice(0, MAX_CHANGES).map(({ change }) => change)
  }

  get empty(): boolean {
    return this.#joins.size === 0 && this.#changes.size === 0
  }
}
