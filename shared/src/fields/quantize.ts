/**
 * Converts values to raw integers and back: rounds them, limits them to the field's range, and wraps angles. This code
 * also runs inside steps. So it must not use functions that are forbidden in steps, such as Math.pow.
 */

import { FULL_TEXTS } from '#texts'
import { NetError } from '../errors/error.ts'
import { usageError } from '../errors/usage-error.ts'
import type { AnyField } from './field.ts'
import { refuses, type WriteJudge } from './write-policy.ts'

const scratch = new Float32Array(1)
const scratchBits = new Int32Array(scratch.buffer)

/** Adding and then subtracting this number rounds a double below 2^51 to a whole number, half to even. */
export const ROUNDING = 6755399441055744

export function floatBits(value: number): number {
  scratch[0] = value
  return scratchBits[0] ?? 0
}

export function floatOfBits(bits: number): number {
  scratchBits[0] = bits
  return scratch[0] ?? 0
}

/** To wrap a raw angle into one turn, shift it left by this number of bits, and then right by the same number. */
export function angleShift(field: AnyField): number {
  return Math.clz32(field.rawMax) - 1
}

/** Wraps a whole number of steps into one turn of an angle field. */
export function wrapRawAngle(field: AnyField, raw: number): number {
  const shift = angleShift(field)
  return (raw << shift) >> shift
}

export function fitsFloat(value: number): boolean {
  return Number.isFinite(Math.fround(value))
}

function flagBits(field: AnyField, value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0
  const flags = value as Readonly<Record<string, unknown>>
  let raw = 0
  for (let bit = 0; bit < field.names.length; bit++) if (flags[field.names[bit] ?? ''] === true) raw |= 1 << bit
  return raw
}

/** A room refuses to lose a flag that is set: one that the field lacks, or one that is not given in an object. */
export function checkFlags(field: AnyField, value: unknown, { policy }: WriteJudge, place: string): void {
  if (!value || policy?.guards(place) !== true) return
  if (typeof value !== 'object') {
    policy.noteRefusal()
    throw usageError(
      'BAD_ARGUMENT',
      place,
      FULL_TEXTS && [`${place} was set to ${String(value)}.`, `Give an object, such as { ${field.names[0]}: true }.`],
    )
  }
  for (const name in value) {
    if (field.names.includes(name) || Reflect.get(value, name) !== true) continue
    policy.noteRefusal()
    throw unknownName(field, `a flag of ${place}`, name)
  }
}

function unknownName({ names }: AnyField, place: string, value: unknown): NetError {
  return usageError(
    'OUT_OF_RANGE',
    `${place} = ${String(value)}`,
    FULL_TEXTS && [
      `${place} is "${String(value)}", which is not one of its names.`,
      `Use one of: ${names.join(', ')}.`,
    ],
  )
}

const CLAMP_IT =
  "Check or clamp the value first, widen the field's range, or, unless players trade the value, let the field clamp: saturates(…)."

/** A field whose range the author did not write says how to change the range. */
type RangedField = AnyField & { readonly remedy?: string }

/** Makes the error for a value that a field cannot store. `verb` is `is` or `was set to`. */
export function rangeError(field: RangedField, place: string, verb: string, value: unknown): NetError {
  if (!FULL_TEXTS) return usageError('OUT_OF_RANGE', `${place} = ${String(value)}`, false)
  const open = field.kind === 'angle' || field.kind === 'float32'
  const range = open ? 'only finite numbers' : `${field.rawMin * field.step} to ${field.rawMax * field.step}`
  let remedy = open
    ? 'Set a finite number.'
    : (field.remedy ?? (field.kind === 'entityRef' ? 'Set an `id`, or NO_ENTITY.' : CLAMP_IT))
  if (Number.isNaN(value))
    remedy =
      'Something that it was computed from is missing or not a number: look for a misspelt name. The third argument of a motion is dt, but that of a step is ctx, which has ctx.dt.'
  return new NetError('OUT_OF_RANGE', `${place} ${verb} ${String(value)}, but the field allows ${range}.`, remedy)
}

/**
 * Converts a value to the field's raw integer, rounded to its step and clamped to its range. If a number field gets
 * something else, or an enumeration gets an unknown name, the result is the field's initial value. If `judge` refuses
 * them, these cases and numbers out of range throw OUT_OF_RANGE instead, naming `place` and the `part` of a record.
 */
export function toRaw(field: AnyField, value: unknown, judge: WriteJudge | boolean, place: string, part = ''): number {
  if (field.kind === 'bool') return value ? 1 : 0
  if (field.kind === 'flags') {
    if (typeof judge !== 'boolean') checkFlags(field, value, judge, place)
    return flagBits(field, value)
  }
  const number = typeof value === 'number' ? value : Number.NaN
  let fallback = field.initial
  if (field.kind === 'enumeration') {
    const raw = field.names.indexOf(String(value))
    if (raw >= 0) return raw
  } else if (field.kind === 'float32') {
    if (fitsFloat(number)) return floatBits(number)
  } else {
    const raw = number / field.step + ROUNDING - ROUNDING
    if (field.kind === 'angle' && Number.isFinite(raw)) {
      const shift = angleShift(field)
      return (raw << shift) >> shift
    }
    if (raw >= field.rawMin && raw <= field.rawMax) return raw
    if (!Number.isNaN(raw) && field.kind !== 'angle') {
      fallback = raw < field.rawMin ? field.rawMin : field.rawMax
      if (field.saturates) return fallback
    }
  }
  if (!refuses(judge, place)) return fallback
  const name = part === '' ? place : `${place}.${part}`
  throw field.kind === 'enumeration' ? unknownName(field, name, value) : rangeError(field, name, 'is', value)
}

/** Converts a field's raw integer to the value that game code sees. */
export function fromRaw(field: AnyField, raw: number): unknown {
  if (field.kind === 'bool') return raw === 1
  if (field.kind === 'enumeration') return field.names[raw]
  if (field.kind === 'flags')
    return Object.fromEntries(field.names.map((name, bit) => [name, ((raw >> bit) & 1) === 1]))
  if (field.kind === 'float32') return floatOfBits(raw)
  return raw * field.step
}
