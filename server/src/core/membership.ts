/**
 * The membership: the numbered list of a cluster's shards, on which they agree by votes. It is plain data, decided
 * once, and the same on every shard. So all shards compute the same coordinator for a room.
 */

import type { RoomEpoch } from '../journal/owner-epoch.ts'
import type { MembershipId } from './membership-id.ts'
import type { ClusterAddress, ShardId } from './shard-id.ts'

export interface Member {
  readonly life: ShardId
  /** A name that survives restarts, such as a pod's name or a host and port. No two members have the same name. */
  readonly name: string
  readonly address: ClusterAddress
  /** The URL that clients connect to. */
  readonly url: string
  /** What fails together: a machine, a rack or an availability zone. Empty if it is unknown. */
  readonly zone: string
  /** The member's share of the rooms to coordinate, relative to the weights of the other members: 1 to 100. */
  readonly weight: number
  /** The member will leave soon, and gets no new rooms. */
  readonly draining: boolean
  /** The sequence number of the first membership that had this member. The oldest member has the lowest value. */
  readonly since: number
}

export interface Membership {
  readonly cluster: string
  /** Increases each time the whole cluster is started anew. */
  readonly generation: number
  /** The sequence number of this membership. It starts at 1 in each generation. */
  readonly number: number
  /** Sorted by shard id. */
  readonly members: readonly Member[]
  /**
   * The members that grant leases and vote on the next membership. There are at most seven, spread over the zones.
   * Sorted by shard id.
   */
  readonly voters: readonly ShardId[]
}

export { compareEpochs, type RoomEpoch } from '../journal/owner-epoch.ts'

export function idOf({ generation, number }: MembershipId): MembershipId {
  return { generation, number }
}

export const MAX_VOTERS = 7

export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1
}

/** How many voters can fail at once while the others still have a majority. An authority can break a tie. */
export function survivableLosses(voters: number, hasAuthority = false): number {
  return voters - majorityOf(voters) + (hasAuthority && voters % 2 === 0 ? 1 : 0)
}

/** The smallest number of voters without which the others are no majority. */
export function blockingOf(voters: number): number {
  return survivableLosses(voters) + 1
}

/** Returns a negative number if `a` is older than `b`. */
export function compareMemberships(a: MembershipId, b: MembershipId): number {
  return a.generation - b.generation || a.number - b.number
}

export function isSameEpoch(a: RoomEpoch, b: RoomEpoch): boolean {
  return a.generation === b.generation && a.view === b.view && a.k === b.k
}

interface MemberIndex {
  readonly byId: ReadonlyMap<ShardId, Member>
  readonly oldest: Member | undefined
}

/** A list of members never changes, and nearly every message looks one up. */
const indexes = new WeakMap<readonly Member[], MemberIndex>()
/** Up to this many members, a search is faster than an index. */
const FEW_MEMBERS = 8

function newIndex(members: readonly Member[]): MemberIndex {
  return { byId: new Map(members.map((member) => [member.life, member])), oldest: oldestIn(members) }
}

export function memberOf({ members }: Membership, shardId: ShardId): Member | undefined {
  if (members.length > FEW_MEMBERS) return indexes.getOrInsertComputed(members, newIndex).byId.get(shardId)
  return members.find((member) => member.life === shardId)
}

/** The member that joined first, or the one of them with the lowest id. It runs tasks that only one shard may run. */
export function oldestOf({ members }: Membership): Member | undefined {
  return members.length > FEW_MEMBERS ? indexes.getOrInsertComputed(members, newIndex).oldest : oldestIn(members)
}

function oldestIn(members: readonly Member[]): Member | undefined {
  let oldest: Member | undefined
  for (const member of members) if (oldest === undefined || member.since < oldest.since) oldest = member
  return oldest
}

/** Describes the membership in one line of the log. */
export function describeMembership({ generation, number, members, voters }: Membership, hasAuthority = false): string {
  const survives = survivableLosses(voters.length, hasAuthority)
  const losses =
    members.length === 1
      ? `a single shard: if it fails, its rooms are lost. Start ${hasAuthority ? 'one' : 'two'} more, so that one can fail`
      : survives === 0
        ? 'two shards: if one fails, the other one pauses its rooms. Start a third, so that one can fail'
        : `up to ${survives} can fail at the same time`
  return `membership ${generation}.${number}: ${members.length} members, ${voters.length} voters; ${losses}`
}

/** Returns a negative number if `a` joined first. */
export function compareAges(a: Member, b: Member): number {
  return a.since - b.since || compareShardIds(a.life, b.life)
}

export function compareShardIds(a: ShardId, b: ShardId): number {
  return a < b ? -1 : a > b ? 1 : 0
}
