/**
 * Checks names, counts and numbers in a game definition. If a value is wrong, throws a BAD_DEFINITION error that says where
 * the mistake is and how to correct it.
 */
import type { NetError } from '../errors/error.ts'
import { type Explanation, usageError } from '../errors/usage-error.ts'

const NAME = /^[a-zA-Z][a-zA-Z0-9]{0,39}$/

/** Makes a BAD_DEFINITION error. Checks that also run in production clients pass `FULL_TEXTS && [problem, remedy]`. */
export function definitionError(explanation: Explanation): NetError {
  return usageError('BAD_DEFINITION', 'the game definition', explanation)
}

export function checkCount(place: string, count: number, min: number, max: number): void {
  if (count < min || count > max) throw definitionError([`${place} has ${count} entries.`, `Declare ${min} to ${max}.`])
}

/**
 * Throws an error if a name cannot be used in a game definition. `reserved` has the names that are not allowed at this
 * place. Names that every JavaScript object has, such as `toString`, are never allowed.
 */
export function checkName(place: string, name: string, reserved: readonly string[] = []): void {
  if (!NAME.test(name)) {
    throw definitionError([
      `${place} has the name "${name}", which is not allowed.`,
      'Use a letter, then letters and digits, 40 at most.',
    ])
  }
  if (name in Object.prototype || reserved.includes(name)) {
    throw definitionError([`${place} has the name "${name}", which is reserved.`, 'Choose another name.'])
  }
}

export function checkWhole(place: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return
  throw definitionError([`${place} is ${String(value)}.`, `Give a whole number from ${min} to ${max}.`])
}

export function entriesOf<T>(place: string, record: Readonly<Record<string, T>>): [string, T][] {
  if (typeof record === 'object' && record !== null) return Object.entries(record)
  throw definitionError([
    `${place} is ${String(record)}, but must be an object.`,
    'Give an object with one entry for each name, or {} for none.',
  ])
}

/** Finds mistakes such as `x: fixed` instead of `x: fixed(0, 800, 1/256)`. */
export function checkField(place: string, field: unknown): void {
  if (typeof field === 'object' && field !== null && 'rawMin' in field) return
  throw definitionError([
    `${place} is of type ${typeof field}, not a field.`,
    'Declare it with a call such as int(0, 100) or bool(); in messages also text(100).',
  ])
}

export function refuseTimer(place: string, field: { readonly kind: string } | undefined): void {
  if (field?.kind !== 'timer') return
  throw definitionError([
    `${place} is a timer, which works only directly among an entity's fields.`,
    'For a duration in seconds, use a field such as fixed(0, 60, 1 / 100). For a countdown, give an entity the timer.',
  ])
}
