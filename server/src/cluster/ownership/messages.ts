/**
 * The messages about room ownership between shards, and their parser. Each message names the sender's version of the
 * membership. A shard acts on the message only if it has the same version. A shard that needs an
 * answer repeats its message.
 */
import {
  flag,
  is,
  isPlainObject,
  kindsOf,
  listOf,
  optional,
  record,
  shape,
  type Validated,
  where,
} from '@tickmesh/shared/internal'
import type { MembershipId } from '../../core/membership-id.ts'
import { COUNT, EPOCH, ROOM_ID, readerWithMembership, SHARD_ID, text } from '../../core/message-field-validators.ts'
import { MATCH_FACT } from '../../journal/match-history.ts'
import type { CopyClaim } from './api.ts'

export type RoomClaim = Validated<typeof CLAIMS>[number]
export type Attributes = Readonly<Record<string, unknown>>
export type CoordinatorAnswer = Validated<typeof ANSWER>
export type RoomMessageBody = Validated<typeof BODY>
export type RoomMessage = { readonly view: MembershipId } & RoomMessageBody

/** The most rooms in one `claims` message. When packed, they take about 20 kB. */
export const CHUNK_ROOMS = 400
/** The most `claims` messages for one report. So a member can report up to 400,000 rooms to one coordinator. */
const MAX_CHUNKS = 1_000
export const MAX_AWAITED = 32
const MAX_NAME = 1_024

const CLAIM = { id: ROOM_ID, epoch: EPOCH }
const VERSION = optional(text(16))
const CLAIMS = listOf(shape(CLAIM), CHUNK_ROOMS)
const ATTRIBUTES = is<Attributes>(isPlainObject)
/** Where a room runs, according to its coordinator. Every shard finds the owner's address in the membership. */
const ANSWER = kindsOf('kind', {
  at: { owner: SHARD_ID, epoch: EPOCH },
  none: {},
  lost: {},
  unknown: { why: text(100) },
})
const BODY = kindsOf('t', {
  /**
   * A member's report to a coordinator after the membership has changed. It lists the rooms that the member runs
   * (`rooms`), those of which it has copies (`held`), those whose owner was removed (`gone`), and those that have ended
   * (`over`). A long report is sent in parts. `chunk` is the index of this part, from 0. Only a member with a
   * `history` names matches, and gets the messages `displaced` and `resumed`.
   */
  claims: {
    chunk: COUNT,
    chunks: COUNT,
    rooms: listOf(MATCH_FACT, CHUNK_ROOMS),
    held: listOf(
      record<CopyClaim>({
        ...CLAIM,
        tick: COUNT,
        mayBeStale: optional(flag),
        isOwnerless: optional(flag),
        match: optional(COUNT),
        isJournal: optional(flag),
      }),
      CHUNK_ROOMS,
    ),
    gone: CLAIMS,
    over: CLAIMS,
    history: optional(listOf(MATCH_FACT, CHUNK_ROOMS)),
    /** The names of the shards that were removed so recently that rooms still wait for them. */
    awaited: optional(listOf(text(MAX_NAME), MAX_AWAITED)),
    /** For how long all names still wait, because the sender misses a shard of the earlier cluster. */
    reservedMs: optional(COUNT),
  },
  claimed: { chunk: COUNT },
  /** To an owner: close the room, because its epoch is not the latest. `epoch` is the later one. */
  outranked: CLAIM,
  /** To a coordinator: which shard runs this room? The answer repeats the id `request`. */
  find: { request: COUNT, id: ROOM_ID },
  /**
   * To a coordinator: create this room, or say which shard runs it. All requests with an id below `settled` are
   * finished, so the coordinator can forget its answers to them.
   * Only shards of the players' `version` may run a new room.
   */
  make: { request: COUNT, settled: COUNT, id: ROOM_ID, attributes: ATTRIBUTES, version: VERSION },
  found: { request: COUNT, answer: ANSWER },
  /**
   * From a coordinator: run this room. All `open` messages with an `epoch.k` below `settled` are finished, so the
   * receiver can forget its answers to them.
   * - `takeOver`: if true, resume the room from the receiver's copy. If false, start a new room.
   * - `version`: that of a new room's players. The coordinator may not know the version of the receiver yet.
   * - `isWanted`: a client waits for the room, so it resumes before others.
   */
  open: {
    settled: COUNT,
    ...CLAIM,
    attributes: ATTRIBUTES,
    takeOver: flag,
    version: VERSION,
    isWanted: optional(flag),
  },
  opened: { k: COUNT, isOpen: flag },
  /** To a coordinator: the sender does not run this room any more. */
  ended: CLAIM,
  noted: CLAIM,
  /** From a room's owner, with its `epoch`, to the coordinator: reserve an epoch for the next owner, the shard `to`. */
  rename: { request: COUNT, ...CLAIM, to: SHARD_ID },
  renamed: { request: COUNT, epoch: EPOCH },
  /** From a coordinator: it cannot give the room a new owner now. */
  refused: { request: COUNT },
  /** To a coordinator: the sender runs this room, with the epoch that was reserved for it. */
  runs: CLAIM,
  registered: CLAIM,
  /**
   * From a coordinator, to a shard with a copy: the room has ended, or copies up to this epoch are out of date.
   * With `hasEnded`, it is from the last owner, and the receiver reports the end to later coordinators.
   */
  over: { ...CLAIM, hasEnded: optional(flag) },
  /** From a coordinator, to a shard with a copy: the shard `owner` has taken over the room. */
  taken: { owner: SHARD_ID, ...CLAIM },
  /** From a coordinator: another match has had the room's name. End the match of this journal, as its owner with epoch `next`. */
  displaced: { ...CLAIM, next: EPOCH },
  /** From a new owner to all: its journal has the match. This counts under any membership. */
  resumed: { ...CLAIM, match: COUNT },
})

/** Returns undefined for anything that is not a valid message, such as one from an incompatible version. */
export const parseRoomMessage = readerWithMembership(
  where(BODY, (body) => body.t !== 'claims' || (body.chunks <= MAX_CHUNKS && body.chunk < body.chunks)),
)
