/**
 * The limits of the lobby, and the rules by which all lobbies reach the same state. Tests replace single rules by wrong
 * ones, to check that this is noticed.
 */

import { compareMemberships, type Membership, type MembershipId, memberOf } from '../membership/membership.ts'
import type { ShardId } from '../shard-id.ts'
import { compareStamps, type Stamp } from './hybrid-clock.ts'

export interface LobbyRules {
  /** Whether to accept a shard's data. True only if the shard is a member of the cluster. */
  acceptsLife(membership: Membership, shardId: ShardId): boolean
  /** If a shard has written a key twice: whether the write with the sequence number `a` replaces that with `b`. */
  newer(a: number, b: number): boolean
  /** If two shards have written a setting at the same time: whether `a` wins. All shards must decide this alike. */
  lastWriter(a: Stamp, b: Stamp): boolean
  /**
   * Whether a deleted entry can be forgotten completely: only if all members know that it was deleted.
   * - `minAcknowledged`: all members have at least this version
   * - `sequence`: the version in which the entry was deleted
   */
  mayCollect(minAcknowledged: number, sequence: number): boolean
  /**
   * Whether a peer needs a complete new copy of a shard's entries, because it may have missed deletions that are
   * already forgotten here.
   * - `asOf`: the peer knows all deletions up to this version
   * - `collected`: deletions up to this version are forgotten here
   */
  mustReset(asOf: number, collected: number): boolean
  /** Whether the operation `counter` of a shard is the next one after `delivered`, the last that was applied. */
  isNext(delivered: number, counter: number): boolean
  /** Whether data from a shard with the membership `theirs` can be used now. Data from a newer one must wait. */
  mayFollow(mine: MembershipId, theirs: MembershipId): boolean
  /**
   * Whether to skip a missing operation: only if its author was removed and no member has it. `holds` says for each
   * member whether it has the operation, or undefined if the member has not told yet.
   */
  mayWaive(isMember: boolean, holds: readonly (boolean | undefined)[]): boolean
  /** Whether to use a peer's report. Reports from before the last change of membership are ignored. */
  counts(mine: MembershipId, theirs: MembershipId): boolean
}

export const LOBBY_RULES: LobbyRules = {
  acceptsLife: (membership, shardId) => memberOf(membership, shardId) !== undefined,
  newer: (a, b) => a > b,
  lastWriter: (a, b) => compareStamps(a, b) > 0,
  mayCollect: (minAcknowledged, sequence) => sequence <= minAcknowledged,
  mustReset: (asOf, collected) => asOf < collected,
  isNext: (delivered, counter) => counter === delivered + 1,
  mayFollow: (mine, theirs) => compareMemberships(theirs, mine) <= 0,
  mayWaive: (isMember, holds) => !isMember && holds.every((held) => held === false),
  counts: (mine, theirs) => compareMemberships(theirs, mine) >= 0,
}

export interface LobbyLimits {
  /** Messages are split so that they seldom get larger than this. */
  readonly maxMessageBytes: number
  /** The most rooms and players that one shard may publish. */
  readonly maxEntries: number
  /** The largest encoded size of a room's attributes, or of the value of a setting. */
  readonly maxValueBytes: number
  /** The most settings. Shards that add settings at the same time can exceed it slightly. */
  readonly maxSettings: number
  readonly maxBans: number
  /** The most chat lines that are kept per channel. */
  readonly maxLinesPerChannel: number
  readonly maxLines: number
  /** The longest chat line, in UTF-16 units. */
  readonly maxLineLength: number
  /** How many chat lines and changes of settings, bans and parties are stored, for shards that have missed them. */
  readonly maxLog: number
  readonly maxBuffered: number
  /** The most messages into which a copy of all shared data may be split. */
  readonly maxSnapshotParts: number
  readonly maxPartySize: number
  /** At least this many changes to the room list are remembered, so that clients can get only the differences. */
  readonly maxChanges: number
  /** How often this shard and a random member send each other the changes that they lack. */
  readonly exchangeEveryMs: number
  /** How long a new change waits, so that several are sent together. */
  readonly pushAfterMs: number
  /** New changes are sent to at most this many random members. The others get them by the regular exchange. */
  readonly pushTo: number
  /** A timestamp from another shard is ignored if it is further ahead of cluster time than this. */
  readonly maxClockAheadMs: number
  /**
   * How long a removed shard is remembered after no member needs its data any more. It must be longer than the longest
   * delay of a message.
   */
  readonly forgetAfterMs: number
}

export const LOBBY_LIMITS: LobbyLimits = {
  maxMessageBytes: 48 * 1024,
  maxEntries: 20_000,
  maxValueBytes: 1024,
  maxSettings: 256,
  maxBans: 4096,
  maxLinesPerChannel: 200,
  maxLines: 4096,
  maxLineLength: 500,
  maxLog: 2048,
  maxBuffered: 1024,
  maxSnapshotParts: 128,
  maxPartySize: 16,
  maxChanges: 8192,
  exchangeEveryMs: 200,
  pushAfterMs: 20,
  pushTo: 16,
  maxClockAheadMs: 60_000,
  forgetAfterMs: 30_000,
}
