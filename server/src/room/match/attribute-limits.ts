/** What attributes may contain, and how large they may be. Each check costs only what has changed. */
import { NetError } from '@tickmesh/shared'
import { type PlainObject, packedKeyBytes, placeOf, utf8Length } from '@tickmesh/shared/internal'
import type { DataFormat, Measure } from '../drafts/data-format.ts'
import { largestPart, nextVersion, type Size, type Version } from '../drafts/frozen-versions.ts'

export type AttributeOwner = 'room' | 'player'

/** Its `bytes` are those of `value` as msgpack. */
export type AttributeVersion = Version<Readonly<PlainObject>>

/** A welcome message contains the attributes of the room and of up to 32 players, and clients read at most 262,144 bytes. */
const MAX_ROOM_BYTES = 49_152
const MAX_PLAYER_BYTES = 6_144
/** Clients accept no more. */
const MAX_VALUES = 4_000
/** The log warns when data takes more than this share of a limit. */
const NEARLY_FULL = 0.75
const SHORTEN = 'Shorten it, such as a chat to its newest lines. Send large data as messages, in pieces.'

export const PACKED_BYTES: Measure = {
  leaf: (value) =>
    typeof value === 'string' ? stringBytes(value) : typeof value === 'number' ? numberBytes(value) : 1,
  key: packedKeyBytes,
  frame: (count) => (count < 16 ? 1 : 3),
}
export const ATTRIBUTE_FORMATS: Readonly<Record<AttributeOwner, DataFormat>> = {
  room: sentFormat('room.attributes', MAX_ROOM_BYTES, MAX_VALUES, SHORTEN),
  player: sentFormat('player.attributes', MAX_PLAYER_BYTES, MAX_VALUES, SHORTEN),
}

/** The format of data that control messages carry. */
export function sentFormat(name: string, maxBytes: number, maxValues: number, shorten: string): DataFormat {
  const tooLarge = (problem: string) => new NetError('BAD_ARGUMENT', problem, shorten)
  return { name, measure: PACKED_BYTES, isSent: true, maxBytes, maxValues, tooLarge }
}

/** Throws BAD_ARGUMENT if `data` is not plain. It may have any size. */
export function measuredAttributes(owner: AttributeOwner, data: object): AttributeVersion {
  return nextVersion(ATTRIBUTE_FORMATS[owner], data, undefined, Number.POSITIVE_INFINITY)
}

/** Throws BAD_ARGUMENT if `data` is not plain, or too large. */
export function checkedAttributes(owner: AttributeOwner, data: object, before?: AttributeVersion): AttributeVersion {
  return checkedVersion(ATTRIBUTE_FORMATS[owner], data, before)
}

export function checkedVersion(format: DataFormat, data: object, before?: AttributeVersion): AttributeVersion {
  const version = nextVersion(format, data, before)
  const { name, maxBytes, maxValues } = format
  if (version.count <= maxValues && version.bytes <= maxBytes) return version
  const limit = version.count > maxValues ? `has more than ${maxValues} values` : 'is too large'
  throw format.tooLarge(`${name} ${limit}: ${fullness(format, version, version.count > maxValues ? 'count' : 'bytes')}`)
}

/** Which limit the data has nearly reached, if any. */
export function nearLimit({ maxBytes, maxValues }: DataFormat, { bytes, count }: Size): keyof Size | undefined {
  if (bytes > maxBytes * NEARLY_FULL) return 'bytes'
  return count > maxValues * NEARLY_FULL ? 'count' : undefined
}

/** Says how much the data takes, and which part takes most. */
export function fullness(format: DataFormat, version: AttributeVersion, by: keyof Size): string {
  const [path, size] = largestPart(format, version, by)
  const limit = by === 'bytes' ? `${format.maxBytes} bytes` : `${format.maxValues} values`
  return `its parts take ${version[by]} of at most ${limit}, and the largest, "${placeOf(path)}", takes ${size}.`
}

function stringBytes(text: string): number {
  const bytes = utf8Length(text)
  return bytes + (bytes < 32 ? 1 : bytes < 0x100 ? 2 : 3)
}

function numberBytes(value: number): number {
  if (value >>> 0 === value) return value < 0x80 ? 1 : value < 0x100 ? 2 : value < 0x10000 ? 3 : 5
  if (value >> 0 === value) return value >= -0x20 ? 1 : value >= -0x80 ? 2 : value >= -0x8000 ? 3 : 5
  return 9
}
