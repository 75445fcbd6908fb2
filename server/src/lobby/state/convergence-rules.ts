/**
 * The limits of the lobby, and the rules by which all lobbies reach the same state. Tests replace single rules by wrong
 * ones, to check that this is noticed.
 */

import { compareMemberships, type Membership, memberOf } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { compareStamps, type Stamp } from './crdt/hybrid-clock.ts'

export const LOBBY_RULES = {
  /** Whether to accept a shard's data. True only if the shard is a member of the cluster. */
  acceptsLife: (membership: Membership, shardId: ShardId): boolean => memberOf(membership, shardId) !== undefined,
  /** If a shard has written a key twice: whether the write with the sequence number `a` replaces that with `b`. */
  newer: (a: number, b: number): boolean => a > b,
  /** If two shards have written a setting at the same time: whether `a` wins. All shards must decide this alike. */
  lastWriter: (a: Stamp, b: Stamp): boolean => compareStamps(a, b) > 0,
  /**
   * Whether a deleted entry can be forgotten completely: only if all members know that it was deleted.
   * - `minAcknowledged`: all members have at least this version
   * - `sequence`: the version in which the entry was deleted
   */
  mayCollect: (minAcknowledged: number, sequence: number): boolean => sequence <= minAcknowledged,
  /**
   * Whether a peer needs a complete new copy of a shard's entries, because it may have missed deletions that are
   * already forgotten here.
   * - `asOf`: the peer knows all deletions up to this version
   * - `collected`: deletions up to this version are forgotten here
   */
  mustReset: (asOf: number, collected: number): boolean => asOf < collected,
  /** Whether the operation `counter` of a shard is the next one after `delivered`, the last that was applied. */
  isNext: (delivered: number, counter: number): boolean => counter === delivered + 1,
  /** Whether data from a shard with the membership `theirs` can be used now. Data from a newer one must wait. */
  mayFollow: (mine: MembershipId, theirs: MembershipId): boolean => compareMemberships(theirs, mine) <= 0,
  /**
   * Whether to skip a missing operation: only if its author was removed and no member has it. `holds` says for each
   * member whether it has the operation, or undefined if the member has not told yet.
   */
  mayWaive: (isMember: boolean, holds: readonly (boolean | undefined)[]): boolean =>
    !isMember && holds.every((has) => has === false),
  /** Whether to use a peer's report. Reports from before the last change of membership are ignored. */
  counts: (mine: MembershipId, theirs: MembershipId): boolean => compareMemberships(theirs, mine) >= 0,
}

export type LobbyRules = typeof LOBBY_RULES

export const LOBBY_LIMITS = {
  /** Messages are split so that they seldom get larger than this. */
  maxMessageBytes: 48 * 1024,
  /** The most rooms and players that one shard may publish. */
  maxEntries: 20_000,
  /** The largest encoded size of a room's attributes, or of the value of a setting. */
  maxValueBytes: 1024,
  /** The most settings. Shards that add settings at the same time can exceed it slightly. */
  maxSettings: 256,
  maxBans: 4096,
  /** The most chat lines that are kept per channel. */
  maxLinesPerChannel: 200,
  maxLines: 4096,
  /** The longest chat line, in UTF-16 units. */
  maxLineLength: 500,
  /** How many chat lines and changes of settings, bans and parties are stored, for shards that have missed them. */
  maxLog: 2048,
  maxBuffered: 1024,
  /** The most messages into which a copy of all shared data may be split. */
  maxSnapshotParts: 1024,
  maxPartySize: 16,
  /** At least this many changes to the room list are remembered, so that clients can get only the differences. */
  maxChanges: 8192,
  /** How often this shard and a random member send each other the changes that they lack, in a small cluster. */
  exchangeEveryMs: 200,
  /** How long a new change waits, so that several are sent together. */
  pushAfterMs: 20,
  /** New changes are sent to at most this many members at a time. A cluster with more other members is *large*. */
  pushTo: 16,
  /** A timestamp from another shard is ignored if it is further ahead of cluster time than this. */
  maxClockAheadMs: 60_000,
  /**
   * How long a removed shard is remembered after no member needs its data any more. It must be longer than the longest
   * delay of a message.
   */
  forgetAfterMs: 30_000,
}

export type LobbyLimits = Readonly<typeof LOBBY_LIMITS>
