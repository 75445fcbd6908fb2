/** The options, events and status of the membership protocol. */

import type { ClusterEvent } from '../../core/cluster-events.ts'
import type { Member, Membership } from '../../core/membership.ts'
import type { ClusterAddress, ShardId } from '../../core/shard-id.ts'
import type { LeaseTimes, MembershipRules } from './lease-rules.ts'
import type { AuthorityLink, AuthorityStatus } from './tie-breaker-api.ts'

/** How a shard describes itself in the membership. The shard id and the time of joining are added later. */
export type SelfDescription = Omit<Member, 'life' | 'since'>

/** What a shard saves on disk to survive a restart. It must save this before it votes. */
export interface SavedMembership {
  readonly generation: number
  /** Sequence number of the newest membership that this shard knows. 0 if it has only voted for the first one. */
  readonly number: number
  /** The names of the voters in that membership. */
  readonly voterNames: readonly string[]
  /**
   * The names of the voters in the next membership, if this shard has voted for that membership. This shard does not
   * know whether it was decided, so a new cluster must consider both lists of voters.
   */
  readonly nextVoterNames?: readonly string[] | undefined
  /** Voters of an earlier cluster that are still awaited, because they may have journals. They count for no quorum. */
  readonly missingNames?: readonly string[] | undefined
}

/**
 * Which shards may start a new cluster. To avoid two separate clusters, give `alone` to one shard at most, and give the
 * same list to all shards that have a list.
 */
export type Bootstrap =
  /** This shard may start a cluster alone, as its first member. */
  | { readonly kind: 'alone' }
  /**
   * A majority of these shards, given by name, starts the cluster together. After its start, each shard first waits for
   * `leaseMs * clockBound`, because leases that it granted before a restart may still be valid.
   */
  | { readonly kind: 'list'; readonly names: readonly string[] }
  /** This shard only joins an existing cluster. */
  | { readonly kind: 'join' }

export interface MembershipOptions {
  readonly cluster: string
  /** The shard's region. A shard does not use a tie-breaker (`authority`) record that belongs to another region. */
  readonly region?: string | undefined
  readonly life: ShardId
  readonly self: SelfDescription
  readonly founding: Bootstrap
  /** A store outside of the cluster. It breaks ties, and decides which shard starts a cluster, instead of `founding`. */
  readonly authority?: AuthorityLink | undefined
  /** The membership that an earlier run of this shard saved, if any. */
  readonly memory: SavedMembership | undefined
  readonly rules: MembershipRules
  readonly times: LeaseTimes
  /** The time between two requests for a lease, in ms; 100 by default. A calm cluster waits 2.5 times as long. */
  readonly askEveryMs: number
  /**
   * A voter wants to remove a member if no round trip with it has succeeded for this long, or if the member reports
   * that it has had no lease for this long; 2,000 by default.
   */
  readonly evidenceMs: number
  /** Returns 32 random bits. */
  readonly random: () => number
  /**
   * Returns the time of day, in ms since 1970. Each new cluster gets its generation number from it. So the clock must
   * never go back to a time before the last start of the cluster.
   */
  readonly wallMs: () => number
}

/** The public options as the parts of the protocol get them, with the glossary's names. */
export interface MembershipConfig extends Omit<MembershipOptions, 'life' | 'founding'> {
  readonly shardId: ShardId
  readonly bootstrap: Bootstrap
}

/** A shard that gossip has found. It may not be a member yet. */
export interface KnownShard {
  readonly life: ShardId
  readonly name: string
  readonly address: ClusterAddress
}

export interface MembershipEvents {
  /**
   * Called for each membership that this shard installs, in the order of their numbers. Some numbers may be left out.
   * `before` is the previous one; undefined for the first.
   */
  viewInstalled(membership: Membership, before: Membership | undefined, nowMs: number): void
  /**
   * This shard is no member any more, for example because it was removed. The caller must drop all state. To join
   * again, it needs a new shard id.
   * - `isReplaced`: the other shards have removed this shard, so they resume its rooms
   */
  removed(reason: string, nowMs: number, isReplaced: boolean): void
  /** Save this to disk before you return, because the protocol sends its vote right after the call. */
  remember(memory: SavedMembership): void
  /** The authority names these addresses of the cluster's voters. */
  found?(addresses: readonly ClusterAddress[], nowMs: number): void
  note(event: ClusterEvent, message: string): void
}

/**
 * Why a voter wants to remove a member.
 * - `silent`: no round trip for a while
 * - `refused`: a connection to it was refused or reset
 * - `leaseless`: it reports that it has no lease
 * - `leaving`: it asked to leave
 * - `replaced`: another shard asks to join under its name
 * - `proof`: a supervisor on its host saw the process end
 */
export type Evidence = 'silent' | 'refused' | 'leaseless' | 'leaving' | 'replaced' | 'proof'

export interface MemberStatus {
  readonly member: Member
  /** Why this shard would vote to remove the member; undefined if it would not, or is no voter. */
  readonly evidence?: Evidence | undefined
  /** Time since the last round trip with the member; undefined for this shard itself, or if this shard is no voter. */
  readonly roundTripAgeMs?: number | undefined
}

export interface ZoneStatus {
  /** Empty for the members whose zone is unknown. */
  readonly name: string
  readonly members: number
  readonly voters: number
  /** Whether the other zones have too few voters to form a majority without this zone. */
  readonly isCritical: boolean
}

export interface MembershipStatus {
  readonly phase: 'founding' | 'joining' | 'member' | 'removed'
  readonly view: Membership | undefined
  /** How long the lease still lasts; negative once it has ended. */
  readonly leaseLeftMs: number
  readonly members: readonly MemberStatus[]
  /** How many members, whichever they are, can fail at once without stopping the cluster. */
  readonly survives: number
  /** The zones of the members. */
  readonly zones: readonly ZoneStatus[]
  /** What this shard waits for, in words, if it has no lease. */
  readonly waitsFor?: string | undefined
  /** Undefined if this shard has no authority. */
  readonly authority?: AuthorityStatus | undefined
}
