/** An operator's changes to a character's data. Each says what it expects or what it adds, so none undoes what a player has gained. */
import { NetError } from '@tickmesh/shared'
import { equalPlain, isRecord } from '@tickmesh/shared/internal'
import type { Values } from '../characters/character-data.ts'

/**
 * One change of a character: `{ path: 'gold', add: 100 }`, `{ path: 'bag', remove: { item: 'sword' } }`, or
 * `{ path: 'home.x', from: 3, to: 0 }`.
 */
export interface CharacterChange {
  /** Names of properties, as a list or joined by dots. It cannot lead into a list, because the player may reorder that. */
  readonly path: string | readonly string[]
  /**
   * The value that you have seen. If the character has another value now, nothing changes. Leave it out for a new
   * property.
   */
  readonly from?: unknown
  /** The new value. Leave it out to delete the property. */
  readonly to?: unknown
  /** Adds to a number, or appends an item to a list. */
  readonly add?: unknown
  /** Removes one equal item from a list. */
  readonly remove?: unknown
}

const FORMS = ['from', 'to', 'from,to', 'add', 'remove']
const MAX_SHOWN = 200

export function pathOf({ path }: CharacterChange): readonly string[] {
  return typeof path === 'string' ? path.split('.') : path
}

/** Returns a changed copy. Throws BAD_ARGUMENT, or BAD_STATE if the data is not what a change expects. */
export function withChanges(data: Values, changes: readonly CharacterChange[]): Values {
  if (!Array.isArray(changes) || changes.length === 0 || !changes.every(isChange))
    throw new NetError(
      'BAD_ARGUMENT',
      'this is no list of changes.',
      "Give each a `path`, and `add`, `remove`, or `from` and `to`: [{ path: 'gold', add: 100 }].",
    )
  return changes.reduce((sofar: Values, change) => changedAt(sofar, change, 0), data)
}

function isChange(change: unknown): boolean {
  if (!isRecord(change)) return false
  const { path, ...rest } = change
  const names = [path].flat()
  const form = Object.keys(rest).filter((name) => rest[name] !== undefined)
  return names.length > 0 && names.every((name) => typeof name === 'string') && FORMS.includes(form.sort().join())
}

function changedAt(data: Values, change: CharacterChange, depth: number): Values {
  const path = pathOf(change)
  const [name = '', place] = [path[depth], path.slice(0, depth + 1).join('.')]
  const now = own(data, name)
  if (depth === path.length - 1) return { ...data, [name]: changed(now, change, place) }
  if (isRecord(now)) return { ...data, [name]: changedAt(now, change, depth + 1) }
  const remedy = Array.isArray(now) ? 'Add or remove an item, or set the whole list.' : 'Check the path.'
  throw new NetError('BAD_ARGUMENT', `${place} is ${kindOf(now)}, so it has no property "${path[depth + 1]}".`, remedy)
}

function changed(now: unknown, { from, to, add, remove }: CharacterChange, place: string): unknown {
  if (add === undefined && remove === undefined) {
    if (equalPlain(now, from)) return to
    throw new NetError(
      'BAD_STATE',
      `${place} is ${shown(now)} now, but the change expects it to be ${shown(from)}.`,
      'Change it from its present value, or add to it.',
    )
  }
  if (typeof now === 'number' && typeof add === 'number') return now + add
  if (!Array.isArray(now))
    throw new NetError(
      'BAD_ARGUMENT',
      `${place} is ${kindOf(now)}, so ${shown(add ?? remove)} cannot be ${add === undefined ? 'removed' : 'added'}.`,
      'Add a number to a number, or add or remove an item of a list.',
    )
  if (add !== undefined) return [...now, add]
  const at = now.findIndex((item) => equalPlain(item, remove))
  if (at >= 0) return now.toSpliced(at, 1)
  throw new NetError('BAD_STATE', `${place} has no item ${shown(remove)} now.`, 'Look at the character again.')
}

/** The changes that lead from one state to another. For a list, they are the items that have gone or come, if there are any. */
export function differences(before: unknown, after: unknown, path: readonly string[] = []): CharacterChange[] {
  if (isRecord(before) && isRecord(after))
    return Object.keys({ ...before, ...after }).flatMap((name) =>
      differences(own(before, name), own(after, name), [...path, name]),
    )
  if (equalPlain(before, after)) return []
  const items =
    Array.isArray(before) && Array.isArray(after)
      ? [
          ...without(before, after).map((remove) => ({ path, remove })),
          ...without(after, before).map((add) => ({ path, add })),
        ]
      : []
  return items.length > 0 ? items : [{ path, from: before, to: after }]
}

/** Each of `others` cancels one equal item. */
function without(items: readonly unknown[], others: readonly unknown[]): unknown[] {
  const counts = new Map<string, number>()
  const count = (item: unknown, step: number): number => {
    const text = JSON.stringify(item)
    return counts.set(text, (counts.get(text) ?? 0) + step).get(text) ?? 0
  }
  for (const other of others) count(other, 1)
  return items.filter((item) => count(item, -1) < 0)
}

/**
 * Says why a difference looks like a typo. A game's TypeScript types are gone at run time, so this compares with
 * examples: `initial`, and the list items in the character's `saves`. Valid items can differ from all examples, so
 * only `strict`, which is for typed input, compares their whole shape.
 */
export function typosOf(
  difference: CharacterChange,
  saves: readonly unknown[],
  initial: object,
  strict: boolean,
): string[] {
  const { from, to, add, remove } = difference
  const path = pathOf(difference)
  const [usual, place] = [path.reduce(own, initial), path.join('.')]
  const isNew = from === undefined && to !== undefined
  if (isNew && path.length === 1 && usual === undefined) return [`the character has no property "${place}" so far`]
  if (add !== undefined && add !== null) {
    const items = [initial, ...saves].flatMap((data) => path.reduce(own, data))
    const found = mismatches(add, items, place, strict)
    return found.length > 0 ? found : misspellings(add, items.filter(isRecord), place)
  }
  // A property for which `initial` has no value may go, or become null.
  if (remove !== undefined || add === null || (to ?? usual ?? null) === null) return []
  return mismatches(to, [usual ?? from, from ?? usual], place, strict)
}

/** Finds a property that all examples have, but that the item has with its key in another case, or its number in quotes. */
function misspellings(item: unknown, examples: readonly unknown[], place: string): string[] {
  return Object.keys(Object(examples[0])).flatMap((key) => {
    const [value, usual] = [own(item, key), examples.map((one) => own(one, key))]
    if (typeof value === 'string' && /^-?\d+(\.\d+)?$/.test(value) && usual.every((one) => typeof one === 'number'))
      return mismatches(value, usual, `${place}.${key}`, false)
    if (value !== undefined || usual.includes(undefined)) return []
    return Object.keys(Object(item))
      .filter((other) => other.toLowerCase() === key.toLowerCase() && own(examples[0], other) === undefined)
      .map((other) => `${place} has no property "${other}" so far, only "${key}"`)
  })
}

/** With `isDeep`, an object must have the keys that all examples have, and no key that all examples lack. */
function mismatches(value: unknown, examples: readonly unknown[], place: string, isDeep = true): string[] {
  const alike = examples.filter((one) => kindOf(one) === kindOf(value))
  const usual = examples.find((one) => one !== undefined && one !== null)
  if (usual === undefined) return []
  if (alike.length === 0) return [`${place} has ${kindOf(usual)} so far, and would get ${kindOf(value)}`]
  if (!isDeep) return []
  if (Array.isArray(value)) return value.flatMap((item) => mismatches(item, alike.flat(), place))
  if (!isRecord(value)) return []
  const keys = new Set(alike.flatMap((one) => Object.keys(Object(one))))
  return [...new Set([...Object.keys(value), ...keys])].flatMap((key) => {
    if (keys.size > 0 && !keys.has(key)) return `${place} has no property "${key}" so far`
    return mismatches(
      own(value, key),
      alike.map((one) => own(one, key)),
      `${place}.${key}`,
    )
  })
}

/** Such as `gold: from 10 to 110`. */
export function changeText({ path, ...values }: CharacterChange): string {
  const words = Object.entries(values).map(([name, value]) => `${name} ${JSON.stringify(value) ?? 'nothing'}`)
  return `${JSON.stringify([path].flat().join('.')).slice(1, -1)}: ${words.join(' ')}`
}

function own(data: unknown, name: string): unknown {
  return isRecord(data) && Object.hasOwn(data, name) ? data[name] : undefined
}

function kindOf(value: unknown): string {
  if (value === undefined || value === null) return value === null ? 'null' : 'nothing'
  if (typeof value === 'object') return Array.isArray(value) ? 'a list' : 'an object'
  return typeof value === 'string' ? 'a text' : `a ${typeof value}`
}

function shown(value: unknown): string {
  return JSON.stringify(value)?.slice(0, MAX_SHOWN) ?? 'missing'
}
