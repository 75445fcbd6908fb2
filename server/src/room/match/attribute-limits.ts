/** What attributes may contain, and how large they may be. Each check costs only what has changed. */
import { NetError } from '@tickmesh/shared'
import {
  assertPlain,
  isObject,
  isPlainKey,
  MAX_PLAIN_DEPTH,
  type PlainObject,
  packedKeyBytes,
  SERVER_CONTROL_LIMITS,
  wellFormed,
} from '@tickmesh/shared/internal'
import {
  type DataFormat,
  growth,
  type KnownChanges,
  type Measure,
  nextVersion,
  utf8Length,
} from '../drafts/frozen-versions.ts'

export type AttributeOwner = 'room' | 'player'

export interface AttributeVersion {
  readonly value: Readonly<PlainObject>
  /** Their size as msgpack. */
  readonly bytes: number
  /** How many values they have, counting the outermost. */
  readonly count: number
}

/** A welcome message contains the attributes of the room and of up to 32 players, and clients read at most 262,144 bytes. */
const MAX_ROOM_BYTES = 49_152
const MAX_PLAYER_BYTES = 6_144
/** Clients accept no more. */
const MAX_VALUES = 4_000
/** The log warns when the attributes take more than this share of the limit. */
const NEARLY_FULL = 0.75
const SHORTEN = 'Shorten it, such as a chat to its newest lines. Send large data as messages, in pieces.'
const { maxStringBytes } = SERVER_CONTROL_LIMITS

const VALUES: Measure = { leaf: () => 1, key: () => 0, frame: () => 1 }
export const PACKED_BYTES: Measure = {
  leaf: (value) =>
    typeof value === 'string' ? stringBytes(value) : typeof value === 'number' ? numberBytes(value) : 1,
  key: packedKeyBytes,
  frame: (count) => (count < 16 ? 1 : 3),
}
const FORMATS = { room: formatOf('room'), player: formatOf('player') }

/** The format of data that control messages can carry. */
export function plainFormat(refuse: DataFormat['refuse']): DataFormat {
  return {
    maxDepth: MAX_PLAIN_DEPTH,
    isObject,
    text: (text) => (isTooLong(text) ? undefined : wellFormed(text)),
    key: (key) => (isPlainKey(key) ? key : undefined),
    refuse,
  }
}

function formatOf(owner: AttributeOwner): DataFormat {
  return plainFormat((data) => {
    assertPlain(data, `the attribute object of the ${owner}`, {
      maxValues: MAX_VALUES,
      maxStringBytes,
      shorten: SHORTEN,
    })
    throw new NetError('BAD_ARGUMENT', `${owner}.attributes is not plain data.`, 'Use no getters or proxies in it.')
  })
}

/** Throws BAD_ARGUMENT if `data` is not plain. It may have any size. */
export function measuredAttributes(owner: AttributeOwner, data: object, before?: AttributeVersion): AttributeVersion {
  return measured(FORMATS[owner], data, before)
}

export function measured(format: DataFormat, data: object, before?: AttributeVersion): AttributeVersion {
  const changes: KnownChanges = new Map()
  const value = nextVersion(format, data, before?.value, changes) as PlainObject
  if (value === before?.value) return before
  return {
    value,
    bytes: (before?.bytes ?? 0) + growth(PACKED_BYTES, value, before?.value, changes),
    count: (before?.count ?? 0) + growth(VALUES, value, before?.value, changes),
  }
}

/** Throws BAD_ARGUMENT if `data` is not plain, or too large. */
export function checkedAttributes(owner: AttributeOwner, data: object, before?: AttributeVersion): AttributeVersion {
  const version = measuredAttributes(owner, data, before)
  if (version.count > MAX_VALUES)
    throw new NetError(
      'BAD_ARGUMENT',
      `the attribute object of the ${owner} has more than ${MAX_VALUES} values.`,
      SHORTEN,
    )
  if (version.bytes > maxBytes(owner))
    throw new NetError(
      'BAD_ARGUMENT',
      `the attributes of the ${owner} are too large: ${fullness(owner, version)}`,
      SHORTEN,
    )
  return version
}

export function isNearlyFull(owner: AttributeOwner, { bytes }: AttributeVersion): boolean {
  return bytes > maxBytes(owner) * NEARLY_FULL
}

/** Says how much the attributes take, and which attribute takes most. */
export function fullness(owner: AttributeOwner, { value, bytes }: AttributeVersion): string {
  const [name, size] = Object.entries(value)
    .map(([name, one]) => [name, stringBytes(name) + growth(PACKED_BYTES, one)] as const)
    .reduce((max, one) => (one[1] > max[1] ? one : max), ['', 0])
  return `they take ${bytes} of ${maxBytes(owner)} bytes, and the largest, "${name}", takes ${size}.`
}

function maxBytes(owner: AttributeOwner): number {
  return owner === 'room' ? MAX_ROOM_BYTES : MAX_PLAYER_BYTES
}

export function isTooLong(text: string): boolean {
  // A UTF-16 unit takes at most three bytes.
  return text.length * 3 > maxStringBytes && utf8Length(wellFormed(text)) > maxStringBytes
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
