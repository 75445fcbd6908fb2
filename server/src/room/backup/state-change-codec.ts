/** Turns notes into bytes, and back. A reader skips the kinds that it does not know, because a later release wrote them. */

import { ByteReader, ByteWriter, decodeControl, encodeControl, SERVER_CONTROL_LIMITS } from '@tickmesh/shared/internal'
import type { StateNote } from '../state/replicated-state-api.ts'
import { meaningOf } from './former-seat-notes.ts'
import { STATE_OF_KIND } from './replicated-state-list.ts'

/** Size limits of one note. They are large because a `said` note contains a whole message. */
const NOTE_LIMITS = { ...SERVER_CONTROL_LIMITS, maxBytes: 327_680, maxStringBytes: 270_336 }
const MAX_NOTES = 262_144
const NOTHING = new Uint8Array(0)

/** Releases from 0.4.0 to 0.8.0 put these values before most kinds of notes. */
const WRAPPER = ['effect-done', '']
/** 0.7.0 and 0.8.0 added this note to some ended matches, so that earlier releases refused them. It is no real timer. */
const END_MARKER = ['timer', 0, 0, 0, 'ended under Tickmesh 0.7 or later', null]

/** Throws BAD_ARGUMENT if a note contains something other than plain data. */
export function packNotes(notes: readonly StateNote[]): Uint8Array {
  if (notes.length === 0) return NOTHING
  const packed = notes.map((note) => encodeControl(note, NOTE_LIMITS))
  const bytes = new Uint8Array(packed.reduce((sum, { length }) => sum + length + 5, 5))
  const writer = new ByteWriter().start(bytes)
  writer.varint(packed.length)
  for (const one of packed) {
    writer.varint(one.length)
    writer.raw(one)
  }
  return bytes.slice(0, writer.position)
}

/** Returns undefined if the bytes are damaged. The notes are copies, so `bytes` can be reused afterwards. */
export function unpackNotes(bytes: Uint8Array): StateNote[] | undefined {
  const notes: StateNote[] = []
  if (bytes.length === 0) return notes
  const reader = new ByteReader().start(bytes)
  const count = reader.varint()
  if (!reader.ok || count > MAX_NOTES) return undefined
  for (let i = 0; i < count; i++) {
    const length = reader.varint()
    if (!reader.ok || length > reader.left) return undefined
    const decoded = decodeControl(reader.raw(length), NOTE_LIMITS)
    if (!decoded.ok || !Array.isArray(decoded.value)) return undefined
    const all: unknown[] = decoded.value
    const bare = WRAPPER.every((value, at) => all[at] === value) ? all.slice(WRAPPER.length) : all
    const meant = meaningOf(bare, NOTE_LIMITS)
    if (meant === 'nothing') continue
    const [kind, ...values] = meant ?? []
    if (typeof kind !== 'string') return undefined
    const isValid = STATE_OF_KIND.get(kind)?.checks[kind]?.(values)
    if (isValid === false) return undefined
    if (isValid && !END_MARKER.every((value, at) => all[at] === value)) notes.push([kind, ...values])
  }
  return reader.ok && reader.left === 0 ? notes : undefined
}
