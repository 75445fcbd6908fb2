/**
 * The short form of `attr`, for a quiet connection (PROTOCOL.md, "Quiet connections"). It can only give existing
 * attributes new simple values, and names each by its place among its owner's sorted keys. The room has seat 0.
 */
import type { Plain } from '../../game/inferred-types.ts'
import type { AttributePatch } from './attribute-patch.ts'
import { decodeControl } from './control-codec.ts'
import { SHORT_ATTR } from './message-kind.ts'
import { SERVER_CONTROL_LIMITS } from './msgpack-validator.ts'
import { packControl } from './pack-control.ts'

type SeatPatch = readonly [seat: number, patch: AttributePatch | null]
/** Returns a seat's attributes before the change, or undefined if the client does not know the seat. */
type AttributesOf = (seat: number) => object | undefined

/** Three values for each must stay far below the limits of a message. */
const MAX_CHANGES = 256

const isSimple = (value: unknown): value is Plain => typeof value !== 'object' || value === null
const sortedKeys = (attributes: object | undefined) => Object.keys(attributes ?? {}).sort()

/** Returns undefined if the patches have no short form. */
export function packShortAttributes(patches: readonly SeatPatch[], before: AttributesOf): Uint8Array | undefined {
  const values: unknown[] = []
  for (const [seat, patch] of patches) {
    const { set, ...others } = patch ?? {}
    if (set === undefined || Object.keys(others).length > 0) return undefined
    const keys = sortedKeys(before(seat))
    for (const [key, value] of Object.entries(set)) {
      const place = keys.indexOf(key)
      if (place < 0 || !isSimple(value) || values.length === 3 * MAX_CHANGES) return undefined
      values.push(seat, place, value)
    }
  }
  const bytes = packControl(values, SERVER_CONTROL_LIMITS)
  bytes[0] = SHORT_ATTR
  return bytes
}

/** Returns each seat's patch, or undefined if the message is malformed. */
export function unpackShortAttributes(
  bytes: Uint8Array,
  before: AttributesOf,
): Map<number, AttributePatch> | undefined {
  const decoded = decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS)
  const values: unknown = decoded.ok && decoded.value
  if (!Array.isArray(values) || values.length % 3 !== 0 || values.length > 3 * MAX_CHANGES) return undefined
  const patches = new Map<number, AttributePatch>()
  for (let at = 0; at < values.length; at += 3) {
    const [seat, place, value]: unknown[] = values.slice(at, at + 3)
    if (typeof seat !== 'number' || typeof place !== 'number' || !isSimple(value)) return undefined
    const key = sortedKeys(before(seat))[place]
    if (key === undefined) return undefined
    patches.set(seat, { set: { ...patches.get(seat)?.set, [key]: value } })
  }
  return patches
}
