/** Encodes the origins in the head of an input message. Section 7 of PROTOCOL.md describes the format ("origins"). */

import type { ByteReader } from '../../bytes/byte-reader.ts'
import type { ByteWriter } from '../../bytes/byte-writer.ts'
import { MAX_BLENDS } from '../../sim/lag-compensation/blend-report.ts'
import { MAX_ORIGIN_INTS } from '../../sim/lag-compensation/shot-origin.ts'
import type { InputRing } from './input-ring.ts'

/** The low bits of an origin's first byte. The flags of a head never have them. */
const MARK = 15
/** Fields, blends, a sub-tick and the frame's lag. */
const MAX_INTS = MAX_ORIGIN_INTS + 2 * (MAX_BLENDS + 2)

/** Writes the origins of `count` ticks, newest first, until the message has `bytes` bytes. */
export function writeOrigins(writer: ByteWriter, ring: InputRing, newestTick: number, count: number, bytes = 0): void {
  for (let age = 0; age < count && writer.position < bytes; age++) {
    const origin = ring.origins[ring.find(newestTick - age)]
    if (origin === undefined) continue
    writer.u8(age * 16 + MARK)
    writer.u8(origin.length)
    for (const int of origin) writer.signedVarint(int)
  }
}

/**
 * Reads the origins, and returns the byte after them; -1 if they are malformed. If `ring` is given, its inputs get the
 * origins that they lack. Only that allocates, once for each tick with an origin.
 */
export function readOrigins(reader: ByteReader, newestTick: number, ring?: InputRing): number {
  for (let minAge = 0; ;) {
    const byte = reader.u8()
    if ((byte & MARK) !== MARK) return byte
    const age = byte >> 4
    const length = reader.u8()
    if (age < minAge || length > MAX_INTS || length % 2 === 1) return -1
    minAge = age + 1
    const slot = ring?.find(newestTick - age) ?? -1
    const origin = slot >= 0 && ring?.origins[slot] === undefined ? new Array<number>(length) : undefined
    for (let n = 0; n < length; n++) {
      const int = reader.signedVarint()
      if (origin !== undefined) origin[n] = int
    }
    if (ring !== undefined && origin !== undefined) ring.origins[slot] = origin
  }
}
