/**
 * When the membership changes, some shards learn of it earlier than others, and send their reports of rooms (claims) at
 * once. This keeps such reports until this shard has installed the new membership, too. If there are too many, further
 * ones are dropped, and their senders repeat them.
 */

import { compareMemberships } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { RoomMessage } from './messages.ts'

const MAX_KEPT = 128
const MAX_OF_ONE = 8

interface Early {
  readonly from: ShardId
  readonly message: RoomMessage
}

export class EarlyClaimBuffer {
  #kept: Early[] = []

  keep(from: ShardId, message: RoomMessage): void {
    if (message.t !== 'claims' || this.#kept.length >= MAX_KEPT) return
    if (this.#kept.filter((early) => early.from === from).length < MAX_OF_ONE) this.#kept.push({ from, message })
  }

  /** Returns the reports for this membership. Reports for later memberships are kept, those for earlier ones are deleted. */
  take(membership: MembershipId): Early[] {
    const kept = this.#kept
    this.#kept = kept.filter(({ message }) => compareMemberships(message.view, membership) > 0)
    return kept.filter(({ message }) => compareMemberships(message.view, membership) === 0)
  }
}
