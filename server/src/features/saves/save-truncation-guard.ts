/**
 * Keeps one `change` from overwriting a saved value with what a field has made of it. A value counts as copied back if it
 * equals the field's. Numbers, lists and records can be equal by chance, so they count only if the edit has not read the
 * saved one.
 */
import { toPlain } from '@tickmesh/shared'
import { type AnyField, equalPlain, isRecord, type World } from '@tickmesh/shared/internal'
import type { Values } from './character-data.ts'
import { isTruncationOf, listTypeOf, type Misfit, misfitOf } from './check-field-value.ts'
import { partsOf, valueAt } from './traverse-character-data.ts'
import { type Copier, hasNameOf, type Place, type TruncatedCopy } from './truncated-value-tracker.ts'

/** A loss that `mend` could not undo. */
export interface Loss {
  /** False if the edit may have computed the value from the saved one, or if the values may be equal by chance. */
  readonly isCertain: boolean
  readonly cause: string
}

export class SaveTruncationGuard {
  readonly #copier: Copier
  readonly #before: Values
  readonly #copy: Values
  readonly #initial: object
  /** The cuts whose saved value does not fit now. */
  readonly #cuts: (TruncatedCopy & { readonly misfit: Misfit })[] = []
  /** For each saved value's path: whether the edit has read that value. */
  readonly #reads = new Map<string, ReadBeforeWriteTracker>()

  /** Call this before the edit gets `copy`. */
  constructor(copier: Copier, copy: Values, initial: object) {
    this.#initial = initial
    this.#copier = copier
    this.#before = copier.value
    this.#copy = copy
    for (const [id, cut] of copier.cuts.all) {
      const { path, place, hasUnknownName } = cut
      const saved = valueAt(this.#before, path)
      if (saved === undefined) copier.cuts.all.delete(id)
      const misfit = saved === undefined ? undefined : misfitOf(place.field, '', saved, true)
      if (misfit === undefined) continue
      this.#cuts.push({ ...cut, misfit })
      const key = path.join(' ')
      const mayBeChance = !hasUnknownName && !['textField', 'flags'].includes(place.field.kind)
      if (mayBeChance && !this.#reads.has(key)) this.#reads.set(key, new ReadBeforeWriteTracker(copy, path))
    }
    // A watch has read its way to its value, perhaps through another watch.
    for (const watch of this.#reads.values()) watch.wasRead = false
  }

  /** Call this after the edit. Puts back what the fields have cut, where that undoes nothing that the player has done. */
  mend(world: World, seat: number): Loss[] {
    for (const watch of this.#reads.values()) watch.end()
    return this.#cuts.flatMap(({ path, place, misfit }) => {
      const [saved, next] = [valueAt(this.#before, path), valueAt(this.#copy, path)]
      if (equalPlain(saved, next) || !this.#isInField(next, place, world, seat)) return []
      const { field } = place
      const remedy = 'Let the field hold that, convert it in a migration, or cut it in the rules'
      const cause = `the rules copy its ${path.join('.')} into ${place.id}, which ${misfit.problem}, and back. ${remedy}`
      const isNumber = typeof saved === 'number'
      // Rules that reset a number, as for a new season, set the field and the character alike.
      const isReset = next === 0 || next === valueAt(this.#initial, path)
      const mayBeChance = isNumber && (!hasNameOf(place, path) || (isReset && !isTruncationOf(saved, next, field)))
      if (this.#reads.get(path.join(' '))?.wasRead || mayBeChance) return { isCertain: false, cause }
      if (isRecord(saved) && isRecord(next)) Object.assign(next, unknownKeys(saved, field))
      else if (isTruncationOf(saved, next, field))
        Reflect.set(Object(valueAt(this.#copy, path.slice(0, -1))), path.at(-1) ?? '', thawed(saved))
      // A new text replaces the saved one on purpose.
      else if (field.kind !== 'textField') return { isCertain: true, cause }
      return []
    })
  }

  #isInField(value: unknown, { type, path, field }: Place, world: World, seat: number): boolean {
    const owned = [...(world.byName[type] ?? [])].filter(({ owner }) => owner === seat)
    return [...owned, this.#copier.cuts.entities.get(type)].some((entity) => {
      const held = entity && toPlain(valueAt(entity, path))
      if (Array.isArray(held)) return Array.isArray(value) && hasSameItems(value, held)
      // `mend` may have put a part of a record back already.
      if (isRecord(held) && field.kind === 'record') return isRecord(value) && equalPlain(keysOf(value), keysOf(held))
      return entity !== undefined && equalPlain(value, held)
    })
  }
}

/** Notes whether game code reads one property of plain data before it writes it. */
class ReadBeforeWriteTracker {
  wasRead = false
  readonly #parent: object
  readonly #key: string
  readonly #value: unknown

  constructor(data: Values, path: readonly string[]) {
    this.#parent = Object(valueAt(data, path.slice(0, -1)))
    this.#key = path.at(-1) ?? ''
    this.#value = Reflect.get(this.#parent, this.#key)
    Object.defineProperty(this.#parent, this.#key, { get: this.#get, set: (value) => this.#define(value) })
  }

  readonly #get = (): unknown => {
    this.wasRead = true
    return this.#value
  }

  end(): void {
    if (Object.getOwnPropertyDescriptor(this.#parent, this.#key)?.get === this.#get) this.#define(this.#value)
  }

  #define(value: unknown): void {
    Reflect.defineProperty(this.#parent, this.#key, { value, writable: true })
  }
}

/** The parts that a record field lacks, or the flags that are on and that a field of flags lacks. */
function unknownKeys(saved: Values, field: AnyField): Values {
  const known = listTypeOf(field)?.items.parts.map(({ name }) => name)
  const entries = Object.entries(thawed(saved))
  return Object.fromEntries(
    entries.filter(([key, value]) => (known ? !known.includes(key) : value && !field.names.includes(key))),
  )
}

/** A character's data is frozen JSON. */
function thawed<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value))
}

const keysOf = (record: object): string[] => Object.keys(record).sort()

/** The rules may have sorted the items, or given them another shape. */
function hasSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  const leavesOf = (items: readonly unknown[]) =>
    partsOf(items, [])
      .flatMap(({ value }) => (typeof value === 'object' ? [] : JSON.stringify(value)))
      .sort()
  return a.length === b.length && equalPlain(leavesOf(a), leavesOf(b))
}
