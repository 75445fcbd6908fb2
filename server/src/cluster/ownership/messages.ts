/**
 * The messages about room ownership between shards, and their parser. Each message names the sender's version of the
 * member list (the membership). A shard acts on the message only if it has the same version. A shard that needs an
 * answer repeats its message.
 */
import {
  flag,
  is,
  isPlainObject,
  isRecord,
  kindsOf,
  listOf,
  optional,
  readerOf,
  record,
  where,
} from '@tickmesh/shared/internal'
import type { MembershipId, RoomEpoch } from '../membership/membership.ts'
import { COUNT, EPOCH, parseMembershipId, ROOM_ID, SHARD_ID, text } from '../message-fields.ts'
import type { ShardId } from '../shard-id.ts'
import type { CopyClaim } from './api.ts'

export interface RoomClaim {
  readonly id: string
  readonly epoch: RoomEpoch
}

export type Attributes = Readonly<Record<string, unknown>>

/** Where a room runs, according to its coordinator. Every shard finds the owner's address in the membership. */
export type CoordinatorAnswer =
  | { readonly kind: 'at'; readonly owner: ShardId; readonly epoch: RoomEpoch }
  | { readonly kind: 'none' }
  | { readonly kind: 'lost' }
  | { readonly kind: 'unknown'; readonly why: string }

type Body =
  /**
   * A member's report to a coordinator after the membership has changed. It lists the rooms that the member runs
   * (`rooms`), those of which it has copies (`held`), those whose owner was removed (`gone`), and those that have ended
   * (`over`). A long report is sent in parts. `chunk` is the index of this part, from 0.
   */
  | {
      readonly t: 'claims'
      readonly chunk: number
      readonly chunks: number
      readonly rooms: readonly RoomClaim[]
      readonly held: readonly CopyClaim[]
      readonly gone: readonly RoomClaim[]
      readonly over: readonly RoomClaim[]
    }
  | { readonly t: 'claimed'; readonly chunk: number }
  /** To an owner: close the room, because its epoch is not the latest. `epoch` is the later one. */
  | { readonly t: 'outranked'; readonly id: string; readonly epoch: RoomEpoch }
  /** To a coordinator: which shard runs this room? The answer repeats the id `request`. */
  | { readonly t: 'find'; readonly request: number; readonly id: string }
  /**
   * To a coordinator: create this room, or say which shard runs it. All requests with an id below `settled` are
   * finished, so the coordinator can forget its answers to them.
   */
  | {
      readonly t: 'make'
      readonly request: number
      readonly settled: number
      readonly id: string
      readonly attributes: Attributes
      /** Only shards with this schema may run a new room. Older shards do not send it, and ignore it. */
      readonly schema?: string
      /** Schema and build, if the players' game has a build name. Older shards ignore it. */
      readonly version?: string
    }
  | { readonly t: 'found'; readonly request: number; readonly answer: CoordinatorAnswer }
  /**
   * From a coordinator: run this room. All `open` messages with an `epoch.k` below `settled` are finished, so the
   * receiver can forget its answers to them.
   */
  | {
      readonly t: 'open'
      readonly settled: number
      readonly id: string
      readonly epoch: RoomEpoch
      readonly attributes: Attributes
      /** True: continue the room from the receiver's copy. False: start a new room. */
      readonly takeOver: boolean
      /** The version of a new room's players. The coordinator may not know that of the receiver yet. */
      readonly version?: string
    }
  | { readonly t: 'opened'; readonly k: number; readonly isOpen: boolean }
  /** To a coordinator: the sender does not run this room any more. */
  | { readonly t: 'ended'; readonly id: string; readonly epoch: RoomEpoch }
  | { readonly t: 'noted'; readonly id: string; readonly epoch: RoomEpoch }
  /** From a room's owner, with its `epoch`, to the coordinator: reserve an epoch for the next owner, the shard `to`. */
  | {
      readonly t: 'rename'
      readonly request: number
      readonly id: string
      readonly epoch: RoomEpoch
      readonly to: ShardId
    }
  | { readonly t: 'renamed'; readonly request: number; readonly epoch: RoomEpoch }
  /** From a coordinator: it cannot give the room a new owner now. */
  | { readonly t: 'refused'; readonly request: number }
  /** To a coordinator: the sender runs this room, with the epoch (owner number) that was reserved for it. */
  | { readonly t: 'runs'; readonly id: string; readonly epoch: RoomEpoch }
  | { readonly t: 'registered'; readonly id: string; readonly epoch: RoomEpoch }
  /** From a coordinator, to a shard with a copy: the room has ended. */
  | { readonly t: 'over'; readonly id: string; readonly epoch: RoomEpoch }
  /** From a coordinator, to a shard with a copy: the shard `owner` has taken over the room. */
  | { readonly t: 'taken'; readonly id: string; readonly owner: ShardId; readonly epoch: RoomEpoch }

export type RoomMessage = { readonly view: MembershipId } & Body

export type RoomMessageBody = Body

/** The most rooms in one `claims` message. When packed, they take about 20 kB. */
export const CHUNK_ROOMS = 400
/** The most `claims` messages for one report. So a member can report up to 400,000 rooms to one coordinator. */
const MAX_CHUNKS = 1_000

const CLAIM = { id: ROOM_ID, epoch: EPOCH }
const VERSION = optional(text(16))
const CLAIMS = listOf(record<RoomClaim>(CLAIM), CHUNK_ROOMS)
const ATTRIBUTES = is(isPlainObject)
const ANSWER = kindsOf<CoordinatorAnswer, 'kind'>('kind', {
  at: { owner: SHARD_ID, epoch: EPOCH },
  none: {},
  lost: {},
  unknown: { why: text(100) },
})
const BODY = kindsOf<Body, 't'>('t', {
  claims: {
    chunk: COUNT,
    chunks: COUNT,
    rooms: CLAIMS,
    held: listOf(record<CopyClaim>({ ...CLAIM, tick: COUNT }), CHUNK_ROOMS),
    gone: CLAIMS,
    over: CLAIMS,
  },
  claimed: { chunk: COUNT },
  outranked: CLAIM,
  find: { request: COUNT, id: ROOM_ID },
  make: { request: COUNT, settled: COUNT, id: ROOM_ID, attributes: ATTRIBUTES, schema: VERSION, version: VERSION },
  found: { request: COUNT, answer: ANSWER },
  open: { settled: COUNT, ...CLAIM, attributes: ATTRIBUTES, takeOver: flag, version: VERSION },
  opened: { k: COUNT, isOpen: flag },
  ended: CLAIM,
  noted: CLAIM,
  rename: { request: COUNT, ...CLAIM, to: SHARD_ID },
  renamed: { request: COUNT, epoch: EPOCH },
  refused: { request: COUNT },
  runs: CLAIM,
  registered: CLAIM,
  over: CLAIM,
  taken: { owner: SHARD_ID, ...CLAIM },
})
const readBody = readerOf(
  where(BODY, (body) => body.t !== 'claims' || (body.chunks <= MAX_CHUNKS && body.chunk < body.chunks)),
)

/** Returns undefined for anything that is not a valid message, such as one from an incompatible version. */
export function parseRoomMessage(value: unknown): RoomMessage | undefined {
  const body = readBody(value)
  const membership = parseMembershipId(isRecord(value) ? value.view : undefined)
  return membership === undefined || body === undefined ? undefined : { view: membership, ...body }
}
