/** What a shard saves to survive a restart. A new cluster starts only if enough of the saved voters take part. */

import { compareMemberships, type Membership, memberOf } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { KnownShard, SavedMembership } from './api.ts'
import type { MembershipChange } from './next-membership.ts'

/** Returns what this shard must save about the membership. `next` is the change for which it has voted, if any. */
export function toSavedMembership(membership: Membership, next: MembershipChange | undefined): SavedMembership {
  const { generation, number } = membership
  const written = { generation, number, voterNames: voterNames(membership) }
  if (next === undefined) return written
  const known: readonly { readonly life: ShardId; readonly name: string }[] = [...membership.members, ...next.joins]
  const nextVoterNames = known.filter((shard) => next.voters.includes(shard.life)).map(({ name }) => name)
  return { ...written, nextVoterNames }
}

export function voterNames(membership: Membership): string[] {
  return membership.members.filter((member) => membership.voters.includes(member.life)).map(({ name }) => name)
}

/**
 * Returns the names of the voters of the last known cluster. That cluster may still run. So a new cluster may start
 * only with so many of these voters that the old cluster has no majority any more.
 *
 * Sometimes it is not known whether the newest membership was decided. Then the result has several groups, its voters
 * and those of the membership before, and the rule applies to each of them.
 */
export function rememberedQuorums(memories: readonly SavedMembership[]): (readonly string[])[] {
  let newest = { generation: -1, number: -1 }
  for (const { generation, number, nextVoterNames } of memories) {
    const id = { generation, number: nextVoterNames === undefined ? number : number + 1 }
    if (compareMemberships(id, newest) > 0) newest = id
  }
  const decided: (readonly string[])[] = []
  const voted: (readonly string[])[] = []
  for (const memory of memories) {
    if (compareMemberships(memory, newest) === 0) decided.push(memory.voterNames)
    else if (memory.nextVoterNames && compareMemberships({ ...memory, number: memory.number + 1 }, newest) === 0) {
      voted.push(memory.nextVoterNames, memory.voterNames)
    }
  }
  return decided.length > 0 ? decided.slice(0, 1) : voted
}

/** Whether the voter's process has restarted. If so, gossip knows a shard with the same name, but with another id. */
export function startedAnew(membership: Membership, voter: ShardId, known: readonly KnownShard[]): boolean {
  const name = memberOf(membership, voter)?.name
  const shards = known.filter((shard) => shard.name === name)
  return shards.length > 0 && shards.every((shard) => shard.life !== voter)
}
