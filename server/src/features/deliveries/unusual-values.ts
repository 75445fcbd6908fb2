/** Finds the values in an edit that the console asks the operator about. They refuse nothing. */
import { isRecord } from '@tickmesh/shared/internal'
import { type CharacterChange, kindOf, own, pathOf } from './admin-character-edits.ts'

/**
 * Says why a difference looks like a typo. A game's TypeScript types are gone at run time, so this compares with
 * examples: `initial`, and the list items in the character's `saves`.
 */
export function unusualValuesOf(difference: CharacterChange, saves: readonly unknown[], initial: object): string[] {
  const { from, to, add, remove } = difference
  const path = pathOf(difference)
  const [usual, place] = [path.reduce(own, initial), path.join('.')]
  const isNew = from === undefined && to !== undefined
  if (isNew && path.length === 1 && usual === undefined) return [`the character has no property "${place}" so far`]
  if (add !== undefined && add !== null)
    return mismatches(
      add,
      [initial, ...saves].flatMap((data) => path.reduce(own, data)),
      place,
    )
  // A property for which `initial` has no value may go, or become null.
  if (remove !== undefined || add === null || (to ?? usual ?? null) === null) return []
  return mismatches(to, [usual ?? from, from ?? usual], place)
}

/** An object must have the keys that all examples have, and no key that all examples lack. */
function mismatches(value: unknown, examples: readonly unknown[], place: string): string[] {
  const alike = examples.filter((one) => kindOf(one) === kindOf(value))
  const usual = examples.find((one) => one !== undefined && one !== null)
  if (usual === undefined) return []
  if (alike.length === 0) return [`${place} has ${kindOf(usual)} so far, and would get ${kindOf(value)}`]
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
