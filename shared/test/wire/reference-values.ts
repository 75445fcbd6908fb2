/** Implements "A game's own messages" of PROTOCOL.md without any code of the project: which values a `msg` may have. */
import type { SentField } from './reference-game.ts'

export function fitsFields(fields: readonly SentField[], values: unknown): boolean {
  return Array.isArray(values) && values.length === fields.length && fields.every((field, n) => fits(field, values[n]))
}

function fits(field: SentField, value: unknown): boolean {
  if ('maxLength' in field) {
    if (field.kind === 'bytes') return value instanceof Uint8Array && value.length <= field.maxLength
    return typeof value === 'string' && value.length <= field.maxLength
  }
  if ('item' in field)
    return Array.isArray(value) && value.length <= field.max && [...value].every((item) => fits(field.item, item))
  if ('fields' in field) return fitsFields(Object.values(field.fields), value)
  if (typeof value !== 'number' || !Number.isInteger(value)) return false
  if ('answer' in field) return value >= 0 && value < 2 ** 31
  if (field.kind === 'float32' && ((value >>> 23) & 255) === 255) return false
  return value >= field.rawMin && value <= field.rawMax
}
