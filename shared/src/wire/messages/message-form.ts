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

type Fields = Readonly<Record<string, unknown>>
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

/** The forms of several kinds of messages. The field `tag` names the kind. */
export function kindsOf<Message extends object, Tag extends keyof Message & string>(
  tag: Tag,
  kinds: {
    readonly [Kind in Message[Tag] & string]: Forms<Omit<Extract<Message, Readonly<Record<Tag, Kind>>>, Tag>>
  },
): Form<Message> {
  const forms = new Map<unknown, Form<object>>(
    Object.entries<Forms<Fields>>(kinds).map(([kind, fields]) => [kind, record({ [tag]: oneOf(kind), ...fields })]),
  )
  return (value) => {
    const form = isRecord(value) ? forms.get(value[tag]) : undefined
    return form === undefined ? INVALID : (form(value) as Message | typeof INVALID)
  }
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
