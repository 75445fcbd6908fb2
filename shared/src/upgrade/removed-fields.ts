/** Sets aside the values of fields, parts and flags that this version lacks, while their entities go on, and brings them back. */

import { convertValue } from './convert-value.ts'
import type { Column } from './orphaned-data.ts'
import { convertRaw, initialRaw, isSameRaw, itemsOf, partsOf, type Raw } from './raw-field-value.ts'
import type { FieldDescription, NamedField } from './schema-description.ts'
import { placeIn } from './schema-renames.ts'

/** A field, or something in it. */
export type RemovedField = Pick<Column, 'name' | 'field' | 'inner'>
type Inner = NonNullable<RemovedField['inner']>

/** Lists what `from` has, but `to` lacks. */
export function removedFields(to: FieldDescription | undefined, from: NamedField): RemovedField[] {
  if (to === undefined) return [from]
  const lacks = partsOf(from.field).map(({ name, field }, part) => {
    const now = partsOf(to).find((other) => other.name === name)?.field
    if (now === undefined) return name === '' ? [] : [{ part }]
    if (field.kind !== 'flags' || now.kind !== 'flags') return []
    return field.names.flatMap((one, flag) => (now.names.includes(one) ? [] : { part, flag }))
  })
  const same = [...lacks.keys()].filter((part) => from.field.kind === 'list' && lacks[part]?.length === 0)
  return lacks.flat().map((inner) => ({ ...from, inner: { ...inner, same } }))
}

/** Such as `chest.bag.wear`. */
export function pathOfRemoved(type: string, { name, field, inner }: RemovedField): string {
  const part = inner && partsOf(field)[inner.part]
  return [name, part?.name ?? '', part?.field.names[inner?.flag ?? -1] ?? ''].reduce(placeIn, type)
}

/** False for an initial value, which the entity gets again by itself. */
export function isWorthKeeping({ field, inner }: RemovedField, raw: Raw): boolean {
  if (inner === undefined) return !isSameRaw(raw, initialRaw(field))
  return itemsOf(field, raw).some((item) => isSet(field, inner, item))
}

function isSet(field: FieldDescription, { part, flag }: Omit<Inner, 'same'>, item: readonly number[]): boolean {
  const word = item[part] ?? 0
  return flag === undefined ? word !== partsOf(field)[part]?.field.initial : ((word >> flag) & 1) === 1
}

/**
 * Moves what was `kept` into the value `now` of the field `to`, wherever that is still initial. Returns both afterwards.
 * So a value is always in one of the two, and never in both.
 */
export function restoreRemoved(
  { field, inner }: RemovedField,
  kept: Raw,
  to: FieldDescription,
  now: Raw,
): [kept: Raw, now: Raw] {
  if (inner === undefined) {
    const carried = isSameRaw(now, initialRaw(to)) ? convertRaw(field, to, kept) : undefined
    const isWhole = carried !== undefined && removedFields(to, { name: '', field }).length === 0
    return isWhole ? [initialRaw(field), carried] : [kept, now]
  }
  const pairs = partsOf(field).map(({ name, field: was }) => {
    const at = partsOf(to).findIndex((other) => other.name === name)
    return { was, at, is: partsOf(to)[at]?.field }
  })
  const { was, at = 0, is } = pairs[inner.part] ?? {}
  const flag = inner.flag === undefined ? undefined : is?.names.indexOf(was?.names[inner.flag] ?? '')
  if (was === undefined || is === undefined || flag === -1) return [kept, now]
  const [keptItems, items] = [itemsOf(field, kept), itemsOf(to, now)]
  // The list may have been sorted or changed since. An item is the same if its other parts are.
  const free = items.filter((item) => !isSet(to, { part: at, ...(flag !== undefined && { flag }) }, item))
  for (const old of keptItems) {
    const isSame = (item: readonly number[]) =>
      inner.same.every((part) => {
        const pair = pairs[part]
        if (pair?.is === undefined) return true
        const [before = 0, word = 0] = [old[part], item[pair.at]]
        // Only the second sees past flags that were added since, and only the first past those that were removed.
        return convertValue(pair.was, pair.is, before) === word || convertValue(pair.is, pair.was, word) === before
      })
    const index = free.findIndex(isSame)
    const [item] = index < 0 ? [] : free.splice(index, 1)
    const word = old[inner.part] ?? 0
    const carried = convertValue(was, is, word)
    if (item === undefined || carried === undefined || !isSet(field, inner, old)) continue
    item[at] = flag === undefined ? carried : (item[at] ?? 0) | (1 << flag)
    old[inner.part] = inner.flag === undefined ? was.initial : word & ~(1 << inner.flag)
  }
  return [rawLike(kept, keptItems), rawLike(now, items)]
}

function rawLike(before: Raw, items: readonly number[][]): Raw {
  return typeof before === 'number' ? (items[0]?.[0] ?? before) : items.flat()
}
