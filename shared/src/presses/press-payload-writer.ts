/**
 * Writes the values of presses at the end of an input message. Section 7 of PROTOCOL.md describes the format. Each
 * message repeats all values that the server may lack, so the server never learns of a press without its values.
 */

import type { BitWriter } from '../bytes/bit-writer.ts'
import type { CompiledPress, PressCounters, PressLog, SentPresses } from './compiled-press.ts'

/** A message has the presses of one kind of at most this many ticks. */
const MAX_SENT_TICKS = 32
/** The values in a message take at most this many bits, so that it fits into one packet. */
const MAX_VALUE_BITS = 6_144

/** Returns how many bits a value takes in an input message. */
export function bitsOfValue({ rawMin, rawMax }: { readonly rawMin: number; readonly rawMax: number }): number {
  return 32 - Math.clz32(rawMax - rawMin)
}

/** Returns `perTick`, rounded up to a power of two. */
export function scaleOf({ perTick = 1 }: CompiledPress): number {
  return 1 << (32 - Math.clz32(perTick - 1))
}

/** The number of presses of one kind in a message, less 1, is sent in this many bits. */
export function countBitsOf(press: CompiledPress): number {
  return 31 - Math.clz32(MAX_SENT_TICKS * scaleOf(press))
}

export function writePressValues(
  bits: BitWriter,
  log: PressLog,
  ring: PressCounters,
  { newestTick, confirmedTick = -1 }: SentPresses,
): void {
  const { presses } = log
  let bitsOfTick = 0
  for (let p = 0; p < presses.length; p++) {
    const values = presses[p]?.values
    if (values === undefined || counterAt(ring, newestTick, p) <= counterAt(ring, confirmedTick, p)) continue
    for (const { field } of values) bitsOfTick += bitsOfValue(field) * (presses[p]?.perTick ?? 1)
  }
  const ticks = Math.min(MAX_SENT_TICKS, Math.floor(MAX_VALUE_BITS / Math.max(1, bitsOfTick)))
  for (let p = 0; p < presses.length; p++) {
    const press = presses[p]
    if (press?.values === undefined) continue
    const newest = counterAt(ring, newestTick, p)
    const wanted = Math.min(ticks * (press.perTick ?? 1), newest - counterAt(ring, confirmedTick, p))
    let count = 0
    while (count < wanted && log.find(press, newest - count) >= 0) count++
    bits.write(count > 0 ? 1 : 0, 1)
    if (count > 0) bits.write(count - 1, countBitsOf(press))
    for (let age = 0; age < count; age++) {
      let at = log.find(press, newest - age)
      for (const { field } of press.values) bits.write((log.ints[at++] ?? 0) - field.rawMin, bitsOfValue(field))
    }
  }
}

/** Returns 0 if the ring has no input for this tick. */
function counterAt(ring: PressCounters, tick: number, press: number): number {
  const slot = ring.find(tick)
  return slot < 0 ? 0 : (ring.rows[ring.rowOffset(slot) + ring.levels + press] ?? 0)
}
