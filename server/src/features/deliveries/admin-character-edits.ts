/** An operator's changes to a character's data. Each says what it expects or what it adds, so none undoes what a player has gained. */
import { NetError } from '@tickmesh/shared'
import { equalPlain, isRecord } from '@tickmesh/shared/internal'
import type { CharacterChange } from '../../room/api/character-edit-api.ts'
import { nextVersion } from '../../room/drafts/frozen-versions.ts'
import type { Values } from '../characters/character-data.ts'
import { CHARACTER_FORMAT, LOADING_SLACK } from '../characters/character-format.ts'

export type { CharacterChange }

const VALID_SHAPES = ['from', 'to', 'from,to', 'add', 'remove']
const MAX_SHOWN = 200

export function pathOf({ path }: CharacterChange): readonly string[] {
  return typeof path === 'string' ? path.split('.') : path
}

/** Returns a changed copy. Throws BAD_ARGUMENT, or BAD_STATE if the data is not what a change expects. */
export function withChanges(data: Values, changes: readonly CharacterChange[]): Values {
  return checkedChanges(changes).reduce((sofar, change) => changedAt(sofar, change, 0), data)
}

/** Checks all that does not depend on the character. Returns a copy. Throws BAD_ARGUMENT. */
export function checkedChanges(changes: readonly CharacterChange[]): CharacterChange[] {
  if (!Array.isArray(changes) || changes.length === 0 || !changes.every(isChange))
    throw new NetError(
      'BAD_ARGUMENT',
      'this is no list of changes.',
      "Give each a `path`, and `add`, `remove`, or `from` and `to`: [{ path: 'gold', add: 100 }].",
    )
  for (const change of changes) {
    const name = `the change of ${pathOf(change).join('.')}`
    nextVersion({ ...CHARACTER_FORMAT, name }, { ...change }, undefined, LOADING_SLACK)
  }
  return JSON.parse(JSON.stringify(changes))
}

function isChange(change: unknown): boolean {
  if (!isRecord(change)) return false
  const { path, ...rest } = change
  const names = [path].flat()
  const keys = Object.keys(rest).filter((name) => rest[name] !== undefined)
  return (
    names.length > 0 && names.every((name) => typeof name === 'string') && VALID_SHAPES.includes(keys.sort().join())
  )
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
      'Give its present value as `from`, or use `add`.',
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

/** Such as `gold: from 10 to 110`. */
export function changeText({ path, ...values }: CharacterChange): string {
  const words = Object.entries(values).map(([name, value]) => `${name} ${JSON.stringify(value) ?? 'nothing'}`)
  return `${JSON.stringify([path].flat().join('.')).slice(1, -1)}: ${words.join(' ')}`
}

export function own(data: unknown, name: string): unknown {
  return isRecord(data) && Object.hasOwn(data, name) ? data[name] : undefined
}

export function kindOf(value: unknown): string {
  if (value === undefined || value === null) return value === null ? 'null' : 'nothing'
  if (typeof value === 'object') return Array.isArray(value) ? 'a list' : 'an object'
  return typeof value === 'string' ? 'a string' : `a ${typeof value}`
}

function shown(value: unknown): string {
  return JSON.stringify(value)?.slice(0, MAX_SHOWN) ?? 'missing'
}
