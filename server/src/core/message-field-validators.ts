/** The validators of fields that occur in many messages between shards. */
import {
  is,
  isCount,
  isRecord,
  isRoomId,
  isText,
  isWhole,
  readerOf,
  record,
  type Validator,
} from '@tickmesh/shared/internal'
import type { RoomEpoch } from '../journal/owner-epoch.ts'
import type { MembershipId } from './membership-id.ts'
import { isShardId, type ShardId } from './shard-id.ts'

export const COUNT: Validator<number> = is(isCount)
export const FINITE = is((value): value is number => Number.isFinite(value))
export const ROOM_ID: Validator<string> = is(isRoomId)
export const SHARD_ID: Validator<ShardId> = is(isShardId)
/** For a field that its reader checks later. */
export const UNCHECKED: Validator<unknown> = (value) => value
export const EPOCH = record<RoomEpoch>({ generation: COUNT, view: COUNT, k: COUNT })
export const MEMBERSHIP_ID = record<MembershipId>({ generation: COUNT, number: COUNT })

export function whole(min: number, max: number): Validator<number> {
  return is((value): value is number => isWhole(value, min, max))
}

/** `max` is the greatest length in UTF-16 code units. */
export function text(max: number): Validator<string> {
  return is((value): value is string => isText(value, max))
}

export function bytes(max: number): Validator<Uint8Array> {
  return is((value): value is Uint8Array => value instanceof Uint8Array && value.length <= max)
}

/** Reads a message that names the sender's membership beside its body. Returns undefined if either is not valid. */
export function readerWithMembership<Body extends object>(validator: Validator<Body>) {
  const readBody = readerOf(validator)
  const readMembershipId = readerOf(MEMBERSHIP_ID)
  return (value: unknown): ({ readonly view: MembershipId } & Body) | undefined => {
    const body = readBody(value)
    const view = readMembershipId(isRecord(value) ? value.view : undefined)
    return view && body && { view, ...body }
  }
}
