/** The forms of fields that occur in many messages between shards. */
import {
  type Form,
  is,
  isCount,
  isRecord,
  isRoomId,
  isText,
  isWhole,
  readerOf,
  record,
} from '@tickmesh/shared/internal'
import type { RoomEpoch } from '../../journal/epoch.ts'
import type { MembershipId } from './membership-id.ts'
import { isShardId, type ShardId } from './shard-id.ts'

export const COUNT: Form<number> = is(isCount)
export const FINITE = is((value): value is number => Number.isFinite(value))
export const ROOM_ID: Form<string> = is(isRoomId)
export const SHARD_ID: Form<ShardId> = is(isShardId)
/** For a field that its reader checks later. */
export const UNCHECKED: Form<unknown> = (value) => value
export const EPOCH = record<RoomEpoch>({ generation: COUNT, view: COUNT, k: COUNT })
export const MEMBERSHIP_ID = record<MembershipId>({ generation: COUNT, number: COUNT })

export function whole(least: number, most: number): Form<number> {
  return is((value): value is number => isWhole(value, least, most))
}

/** `most` is the greatest length in UTF-16 code units. */
export function text(most: number): Form<string> {
  return is((value): value is string => isText(value, most))
}

export function bytes(most: number): Form<Uint8Array> {
  return is((value): value is Uint8Array => value instanceof Uint8Array && value.length <= most)
}

/** Reads a message that names the sender's membership beside its body. Returns undefined if either is not valid. */
export function readerWithView<Body extends object>(form: Form<Body>) {
  const readBody = readerOf(form)
  const readView = readerOf(MEMBERSHIP_ID)
  return (value: unknown): ({ readonly view: MembershipId } & Body) | undefined => {
    const body = readBody(value)
    const view = readView(isRecord(value) ? value.view : undefined)
    return view && body && { view, ...body }
  }
}
