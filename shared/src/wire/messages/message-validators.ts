/**
 * Reads messages from other machines by a description of their shape:
 *
 *     const readPlace = readerOf(record<Place>({ room: is(isRoomId), ticks: listOf(is(isCount), 100) }))
 *     readPlace(value)  // a copy with only the declared fields, or undefined
 *
 * One wrong field makes the whole message invalid. Unknown fields are left out, so newer versions may add some.
 *
 * We do not use valibot, because each tick of a room with a standby passes through here twice. Version 1.6 takes three
 * times the CPU time, and allocates 1,900 bytes for `records` and 2,100 for `held`, where this takes 340 and 150. It
 * also reads a whole list before it checks the length: 23 MB of garbage to refuse 200,000 items.
 */
import { isRecord } from './message-checks.ts'

const INVALID = Symbol('invalid')

/** Returns the value, a copy of it, or INVALID. Never throws. */
export type Validator<Value> = (value: unknown) => Value | typeof INVALID

/** What a validator returns for a valid value. */
export type Validated<Of> = Of extends Validator<infer Value> ? Value : never

type Fields = Readonly<Record<string, Validator<unknown>>>
type OptionalIn<Of> = { [Key in keyof Of]: undefined extends Validated<Of[Key]> ? Key : never }[keyof Of]
type ReadAll<Of> = { readonly [Key in keyof Of]: Validated<Of[Key]> }
/** Makes one object type of several, so that editors show its fields. */
type Flat<Value> = { [Key in keyof Value]: Value[Key] }
type RecordOf<Of> = Flat<Omit<ReadAll<Of>, OptionalIn<Of>> & Partial<Pick<ReadAll<Of>, OptionalIn<Of>>>>
type ValidatorOf<Value, Key extends keyof Value> =
  Record<never, never> extends Pick<Value, Key> ? Validator<Value[Key] | undefined> : Validator<Value[Key]>
/** One validator for each field of `Value`. */
export type Validators<Value> = { readonly [Key in keyof Value]-?: ValidatorOf<Value, Key> }

export function is<Value>(check: (value: unknown) => value is Value): Validator<Value> {
  return (value) => (check(value) ? value : INVALID)
}

export function oneOf<const Value>(...values: readonly Value[]): Validator<Value> {
  return (value) => values.find((allowed) => allowed === value) ?? INVALID
}

export const flag: Validator<boolean> = (value) => (typeof value === 'boolean' ? value : INVALID)

/** The field may be missing. Some encoders write null for that. */
export function optional<Value>(validator: Validator<Value>): Validator<Value | undefined> {
  return (value) => (value === undefined || value === null ? undefined : validator(value))
}

/** A list of at most `max` items. */
export function listOf<Value>(validator: Validator<Value>, max: number): Validator<readonly Value[]> {
  return (value) => {
    if (!Array.isArray(value) || value.length > max) return INVALID
    const list: Value[] = []
    for (const item of value) {
      const read = validator(item)
      if (read === INVALID) return INVALID
      list.push(read)
    }
    return list
  }
}

export function record<Value extends object>(validators: Validators<Value>): Validator<Value> {
  const entries = Object.entries<Validator<unknown>>(validators)
  return (value) => {
    if (!isRecord(value)) return INVALID
    const copy: Record<string, unknown> = {}
    for (const [name, validator] of entries) {
      const field = validator(value[name])
      if (field === INVALID) return INVALID
      if (field !== undefined) copy[name] = field
    }
    return copy as Value
  }
}

/** Like `record`, for data without a type of its own: `Validated` gives the type. */
export function shape<Of extends Fields>(validators: Of): Validator<RecordOf<Of>> {
  return record<object>(validators) as Validator<RecordOf<Of>>
}

/** The validators of several kinds of messages. The field `tag` names the kind. `Validated` gives their type. */
export function kindsOf<Tag extends string, Kinds extends Readonly<Record<string, Fields>>>(tag: Tag, kinds: Kinds) {
  type Message = { [Kind in keyof Kinds]: Flat<Readonly<Record<Tag, Kind>> & RecordOf<Kinds[Kind]>> }[keyof Kinds]
  const validators = new Map<unknown, Validator<object>>(
    Object.entries(kinds).map(([kind, fields]) => [kind, shape({ [tag]: oneOf(kind), ...fields })]),
  )
  const read: Validator<object> = (value) =>
    isRecord(value) ? (validators.get(value[tag])?.(value) ?? INVALID) : INVALID
  return read as Validator<Message>
}

/** Adds a condition to a validator, for example one about two fields. */
export function where<Value>(validator: Validator<Value>, isValid: (value: Value) => boolean): Validator<Value> {
  return (value) => {
    const read = validator(value)
    return read === INVALID || !isValid(read) ? INVALID : read
  }
}

/** Makes a validator into a function that returns undefined for anything invalid. */
export function readerOf<Value>(validator: Validator<Value>): (value: unknown) => Value | undefined {
  return (value) => {
    const read = validator(value)
    return read === INVALID ? undefined : read
  }
}
