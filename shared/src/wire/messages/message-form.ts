/**
 * Reads messages from other machines by a description of their form:
 *
 *     const readPlace = readerOf(record<Place>({ room: is(isRoomId), ticks: listOf(is(isCount), 100) }))
 *     readPlace(value)  // a copy with only the declared fields, or undefined
 *
 * One wrong field makes the whole message invalid. Unknown fields are left out, so newer versions may add some.
 */
import { isRecord } from './message-checks.ts'

const INVALID = Symbol('invalid')

/** Returns the value, a copy of it, or INVALID. Never throws. */
export type Form<Value> = (value: unknown) => Value | typeof INVALID

/** What a form returns for a valid value. */
export type Read<Of> = Of extends Form<infer Value> ? Value : never

type Fields = Readonly<Record<string, Form<unknown>>>
type OptionalIn<Of> = { [Key in keyof Of]: undefined extends Read<Of[Key]> ? Key : never }[keyof Of]
type ReadAll<Of> = { readonly [Key in keyof Of]: Read<Of[Key]> }
/** Makes one object type of several, so that editors show its fields. */
type Flat<Value> = { [Key in keyof Value]: Value[Key] }
type RecordOf<Of> = Flat<Omit<ReadAll<Of>, OptionalIn<Of>> & Partial<Pick<ReadAll<Of>, OptionalIn<Of>>>>
type FormOf<Value, Key extends keyof Value> =
  Record<never, never> extends Pick<Value, Key> ? Form<Value[Key] | undefined> : Form<Value[Key]>
/** One form for each field of `Value`. */
export type Forms<Value> = { readonly [Key in keyof Value]-?: FormOf<Value, Key> }

export function is<Value>(check: (value: unknown) => value is Value): Form<Value> {
  return (value) => (check(value) ? value : INVALID)
}

export function oneOf<const Value>(...values: readonly Value[]): Form<Value> {
  return (value) => values.find((allowed) => allowed === value) ?? INVALID
}

export const flag: Form<boolean> = (value) => (typeof value === 'boolean' ? value : INVALID)

/** The field may be missing. Some encoders write null for that. */
export function optional<Value>(form: Form<Value>): Form<Value | undefined> {
  return (value) => (value === undefined || value === null ? undefined : form(value))
}

/** A list of at most `most` items. */
export function listOf<Value>(form: Form<Value>, most: number): Form<readonly Value[]> {
  return (value) => {
    if (!Array.isArray(value) || value.length > most) return INVALID
    const list: Value[] = []
    for (const item of value) {
      const read = form(item)
      if (read === INVALID) return INVALID
      list.push(read)
    }
    return list
  }
}

export function record<Value extends object>(forms: Forms<Value>): Form<Value> {
  const entries = Object.entries<Form<unknown>>(forms)
  return (value) => {
    if (!isRecord(value)) return INVALID
    const copy: Record<string, unknown> = {}
    for (const [name, form] of entries) {
      const field = form(value[name])
      if (field === INVALID) return INVALID
      if (field !== undefined) copy[name] = field
    }
    return copy as Value
  }
}

/** Like `record`, for data without a type of its own: `Read` gives the type. */
export function shape<Of extends Fields>(forms: Of): Form<RecordOf<Of>> {
  return record<object>(forms) as Form<RecordOf<Of>>
}

/** The forms of several kinds of messages. The field `tag` names the kind. `Read` gives their type. */
export function kindsOf<Tag extends string, Kinds extends Readonly<Record<string, Fields>>>(tag: Tag, kinds: Kinds) {
  type Message = { [Kind in keyof Kinds]: Flat<Readonly<Record<Tag, Kind>> & RecordOf<Kinds[Kind]>> }[keyof Kinds]
  const forms = new Map<unknown, Form<object>>(
    Object.entries(kinds).map(([kind, fields]) => [kind, shape({ [tag]: oneOf(kind), ...fields })]),
  )
  const read: Form<object> = (value) => (isRecord(value) ? (forms.get(value[tag])?.(value) ?? INVALID) : INVALID)
  return read as Form<Message>
}

/** Adds a condition to a form, for example one about two fields. */
export function where<Value>(form: Form<Value>, isValid: (value: Value) => boolean): Form<Value> {
  return (value) => {
    const read = form(value)
    return read === INVALID || !isValid(read) ? INVALID : read
  }
}

/** Makes a form into a function that returns undefined for anything invalid. */
export function readerOf<Value>(form: Form<Value>): (value: unknown) => Value | undefined {
  return (value) => {
    const read = form(value)
    return read === INVALID ? undefined : read
  }
}
