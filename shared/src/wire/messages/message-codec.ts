/** Converts the messages that a game declares to the arrays that are sent, and back. */

import { advise } from '#check-options'
import { FULL_TEXTS } from '#texts'
import { usageError } from '../../errors/usage-error.ts'
import type { AnyField } from '../../fields/field.ts'
import { fromRaw, toRaw } from '../../fields/quantize.ts'
import type { CompiledMessage } from '../../game/compiled-game.ts'
import type { MessageField } from '../../game/message-field.ts'
import { hasOwn } from '../../platform/has-own.ts'
import { isObject } from './plain-data.ts'

type Values = Readonly<Record<string, unknown>>
type NamedFields = CompiledMessage['fields']

/**
 * Returns the values in the order of the declared fields. Fields that are left out get their initial values; texts,
 * bytes and lists are empty. Throws BAD_ARGUMENT for an unknown field, and OUT_OF_RANGE for a value that does not fit.
 */
export function encodeMessage({ name, fields }: CompiledMessage, record: Values = {}): unknown[] {
  if (FULL_TEXTS) checkIsRecord(name, fields, record)
  return encodeFields(fields, record, `message ${name}`)
}

/** A value without keys, such as a number or an empty text, only warns, because released games may send it. */
function checkIsRecord(name: string, fields: NamedFields, record: unknown): void {
  if (typeof record === 'object' && record !== null && !Array.isArray(record)) return
  const names = fields.flatMap(({ name, field }) => (field.kind === 'request' ? [] : `${name}: …`))
  const where = `message ${name}`
  const problem = `${where} takes an object, but got ${record === null ? 'null' : Array.isArray(record) ? 'a list' : `a ${typeof record}`}.`
  const remedy = names.length === 0 ? 'It has no fields, so pass no value.' : `Pass { ${names.join(', ')} }.`
  if (record === null || Object.keys(Object(record)).length > 0)
    throw usageError('BAD_ARGUMENT', where, [problem, remedy])
  if (names.length > 0) advise({ code: 'UNKNOWN_OPTION', where, problem, remedy })
}

export function encodeFields(fields: NamedFields, record: Values, place: string): unknown[] {
  for (const name of Object.keys(record)) {
    if (record[name] === undefined || fields.some((field) => field.name === name)) continue
    throw usageError(
      'BAD_ARGUMENT',
      `${place}.${name}`,
      FULL_TEXTS && [
        `${place} has no field "${name}".`,
        `Its fields are: ${fields.flatMap(({ name, field }) => (field.kind === 'request' ? [] : name)).join(', ')}.`,
      ],
    )
  }
  return fields.map(({ name, field }) =>
    encodeValue(field, hasOwn(record, name) ? record[name] : undefined, `${place}.${name}`),
  )
}

export function encodeValue(field: MessageField, value: unknown, place: string): unknown {
  return 'coding' in field ? field.coding.encode(value, place) : encodeNumber(field, value, place)
}

function encodeNumber(field: AnyField, value: unknown, place: string): number {
  if (value === undefined) return field.initial
  if (!hasTypeOf(field, value)) {
    throw usageError(
      'OUT_OF_RANGE',
      place,
      FULL_TEXTS && [
        `${place} is ${typeof value === 'number' ? value : `of type ${typeof value}`}, which a field of kind ${field.kind} cannot store.`,
        'Pass a finite number, a boolean or a name, as the field declares.',
      ],
    )
  }
  return toRaw(field, value, true, place)
}

function hasTypeOf(field: AnyField, value: unknown): boolean {
  if (field.kind === 'bool') return typeof value === 'boolean'
  if (field.kind === 'enumeration') return typeof value === 'string'
  if (field.kind !== 'flags') return Number.isFinite(value)
  // The flags of an entity have a hidden `_source`.
  return (
    (isObject(value) || hasOwn(Object(value), '_source')) &&
    Object.keys(value as object).every((name) => field.names.includes(name))
  )
}

/** Returns the message's fields, or undefined if `values` do not match the declaration. Never throws. */
export function decodeMessage({ fields }: CompiledMessage, values: unknown): Record<string, unknown> | undefined {
  return decodeFields(fields, values)
}

export function decodeFields(fields: NamedFields, values: unknown): Record<string, unknown> | undefined {
  if (!Array.isArray(values) || values.length !== fields.length) return undefined
  const record: Record<string, unknown> = {}
  let at = 0
  for (const { name, field } of fields) {
    record[name] = decodeValue(field, values[at++])
    if (record[name] === undefined) return undefined
  }
  return record
}

/** Returns undefined if `sent` does not match the field. */
export function decodeValue(field: MessageField, sent: unknown): unknown {
  if ('coding' in field) return field.coding.decode(sent)
  if (!Number.isInteger(sent)) return undefined
  // Turns -0 into 0.
  const raw = Number(sent) + 0
  if (raw < field.rawMin || raw > field.rawMax) return undefined
  const value = fromRaw(field, raw)
  return field.kind === 'float32' && !Number.isFinite(value) ? undefined : value
}
