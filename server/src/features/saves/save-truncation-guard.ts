/**
 * Notices when one `change` overwrites a saved value with what a field has made of it. The two can be equal by chance: a
 * player with 100 potions gives one away, and a badge stops at 99. So the change counts or fails as a whole.
 */

import { toPlain } from '@tickmesh/shared'
import { type AnyField, equalPlain, isRecord, type World } from '@tickmesh/shared/internal'
import type { Values } from './character-data.ts'
import { isTruncationOf, listTypeOf, type Misfit, misfitOf, misfitOfItem } from './check-field-value.ts'
import type { LoadedCharacter } from './loaded-character.ts'
import { ReadBeforeWriteTracker } from './read-before-write-tracker.ts'
import { partsOf, valueAt } from './traverse-character-data.ts'
import type { Place, TruncatedCopy } from './truncated-value-tracker.ts'

export interface Loss {
  /** If false, the change counts, and the server only warns. */
  readonly failsChange: boolean
  readonly cause: string
}

export class SaveTruncationGuard {
  readonly #copier: LoadedCharacter
  readonly #before: Values
  readonly #copy: Values
  /** The cuts whose saved value does not fit now. */
  readonly #cuts: (TruncatedCopy & { readonly misfit: Misfit })[] = []
  /** For each saved value's path: whether the edit has read that value. */
  readonly #reads = new Map<string, ReadBeforeWriteTracker>()

  /** Call this before the edit gets `copy`. */
  constructor(copier: LoadedCharacter, copy: Values) {
    this.#copier = copier
    this.#before = copier.value
    this.#copy = copy
    for (const [id, cut] of copier.cuts.all) {
      const { path, place } = cut
      const saved = valueAt(this.#before, path)
      if (saved === undefined) copier.cuts.delete(id)
      const misfit = saved === undefined ? undefined : misfitOf(place.field, '', saved, true)
      if (misfit === undefined) continue
      this.#cuts.push({ ...cut, misfit })
      const key = path.join(' ')
      if (!this.#reads.has(key)) this.#reads.set(key, new ReadBeforeWriteTracker(copy, path))
    }
    // A watch has read its way to its value, perhaps through another watch.
    for (const watch of this.#reads.values()) watch.wasRead = false
  }

  /** Call this after the edit. */
  losses(world: World, seat: number): Loss[] {
    for (const watch of this.#reads.values()) watch.end()
    return this.#cuts.flatMap((cut) => {
      const { path, place, misfit, hasUnknownName } = cut
      const [saved, next] = [valueAt(this.#before, path), valueAt(this.#copy, path)]
      if (equalPlain(saved, next) || !this.#isInField(next, place, world, seat)) return []
      const isText = place.field.kind === 'textField'
      if (isText && !isTruncationOf(saved, next, place.field)) return []
      const wasRead = this.#reads.get(path.join(' '))?.wasRead === true
      // Fields clamp numbers and shorten strings in working games, so neither is a reason to fail.
      const misfits = isText ? [] : [misfit, ...misfitsOfItems(place.field, saved)]
      const losesName = hasUnknownName || misfits.some((one) => isValueOfType(one, 'string'))
      const losesItems = misfits.some((one) => !isValueOfType(one, 'number'))
      const remedy = 'Use savedFields, let the field hold that, or convert it in a migration'
      const isLoss = losesName || (losesItems && !wasRead)
      return {
        failsChange: isLoss && cut.isGuess !== true,
        cause: `the rules copy its ${path.join('.')} into ${place.id}, which ${misfit.problem}, and back. ${remedy}`,
      }
    })
  }

  #isInField(value: unknown, { type, path, field }: Place, world: World, seat: number): boolean {
    const owned = [...(world.byName[type] ?? [])].filter(({ owner }) => owner === seat)
    return [...owned, this.#copier.cuts.entities.get(type)].some((entity) => {
      const stored = entity && toPlain(valueAt(entity, path))
      if (Array.isArray(stored)) return Array.isArray(value) && hasSameItems(value, stored)
      // A record's parts have cuts of their own, so only its keys count here.
      if (isRecord(stored) && field.kind === 'record')
        return isRecord(value) && equalPlain(keysOf(value), keysOf(stored))
      return entity !== undefined && equalPlain(value, stored)
    })
  }
}

/** `misfitOf` stops at the first, so a clamped count would hide an unknown item behind it. */
function misfitsOfItems(field: AnyField, saved: unknown): Misfit[] {
  const list = listTypeOf(field)
  if (list === undefined) return []
  return (Array.isArray(saved) ? saved : [saved])
    .slice(0, list.max)
    .flatMap((item) => (isRecord(item) ? Object.entries(item).map((part) => Object.fromEntries([part])) : [item]))
    .flatMap((part) => misfitOfItem(list, '', part, true) ?? [])
}

const isValueOfType = ({ kind, value }: Misfit, type: 'number' | 'string') => kind === 'value' && typeof value === type
const keysOf = (record: object): string[] => Object.keys(record).sort()

/** The rules may have sorted the items, or given them another shape. */
function hasSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  const leavesOf = (items: readonly unknown[]) =>
    partsOf(items, [])
      .flatMap(({ value }) => (typeof value === 'object' ? [] : JSON.stringify(value)))
      .sort()
  return a.length === b.length && equalPlain(leavesOf(a), leavesOf(b))
}
