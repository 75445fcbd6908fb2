/**
 * Reads typed fields from a decoded message. A missing field is read as zero or empty. A field of the wrong type or
 * size, or a member without a name, sets `sound` to false, so check `sound` once after reading all fields.
 */
import type { LegacyMap } from './msgpack-serf.ts'
import { readUtf8 } from './utf8.ts'

const EMPTY = new Uint8Array(0)
/** The longest member name that is accepted. Serf itself allows only 128 bytes. */
const MAX_NAME_BYTES = 256

export class MessageFieldReader {
  sound = true
  readonly #map: LegacyMap

  constructor(map: LegacyMap) {
    this.#map = map
  }

  uint(name: string, max = 0xffff_ffff): number {
    const value = this.#map.get(name) ?? 0
    if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max) return value
    this.sound = false
    return 0
  }

  flag(name: string): boolean {
    const value = this.#map.get(name) ?? false
    if (typeof value === 'boolean') return value
    this.sound = false
    return false
  }

  /** Returns a copy, so that a small field does not keep a whole packet in memory. */
  bytes(name: string, maxBytes: number): Uint8Array {
    const value = this.#map.get(name) ?? EMPTY
    if (value instanceof Uint8Array && value.length <= maxBytes) return value.slice()
    this.sound = false
    return EMPTY
  }

  text(name: string, maxBytes = MAX_NAME_BYTES): string {
    const value = this.#map.get(name) ?? EMPTY
    const text = value instanceof Uint8Array && value.length <= maxBytes ? readUtf8(value) : undefined
    if (text !== undefined) return text
    this.sound = false
    return ''
  }

  name(name: string): string {
    const text = this.text(name)
    if (text === '') this.sound = false
    return text
  }
}
