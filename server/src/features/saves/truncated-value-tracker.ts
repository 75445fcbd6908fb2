/**
 * Notes which parts of a character may have been copied into a field that could not hold them. In production, a field
 * clamps, cuts or replaces such a value. That does no harm until the rules copy it back: see `save-truncation-guard.ts`.
 */
import { toPlain } from '@tickmesh/shared'
import {
  type AnyField,
  type CompiledGame,
  equalPlain,
  isRecord,
  type View,
  WATCHED,
  type World,
  type WriteObserver,
} from '@tickmesh/shared/internal'
import type { Values } from './character-data.ts'
import { isTruncationOf, listTypeOf, type Misfit, misfitOf, misfitOfItem } from './check-field-value.ts'
import { type Part, partsOf, valueAt } from './traverse-character-data.ts'

/** A field, or a part of a record field. */
export interface Place {
  /** Such as `knight.home.x`. */
  readonly id: string
  readonly type: string
  /** Leads from the entity to the value. */
  readonly path: readonly string[]
  readonly field: AnyField
}

/** A part of a character, and the field that could not hold it. */
export interface TruncatedCopy {
  readonly path: readonly string[]
  readonly place: Place
  /** True if the field lacks one of its enumeration values. */
  readonly hasUnknownName: boolean
  /** True if no room has recorded the write, and `findTruncations` only suspects one. */
  readonly isGuess?: boolean | undefined
}

export class TruncatedValueTracker {
  /** By place and path. A cut stays when the character changes, because the field may still have the cut value. */
  readonly all = new Map<string, TruncatedCopy>()
  /** By type: the entity that last got such a value. The rules can still read it after a despawn. */
  readonly entities = new Map<string, View>()
  onChange: (() => void) | undefined
  /** By the name of a write: the last number or string that was looked for in `#data`, or `FULL`. */
  readonly #searched = new Map<string, unknown>()
  #data: Values | undefined

  add(path: readonly string[], place: Place, misfit?: Misfit, isGuess = false): void {
    const hasUnknownName =
      misfit?.kind === 'value' && typeof misfit.value === 'string' && place.field.kind !== 'textField'
    if (path.length > 0) this.set({ path, place, hasUnknownName, isGuess })
  }

  set(cut: TruncatedCopy): void {
    const key = [cut.place.id, ...cut.path].join(' ')
    const known = this.all.get(key)
    const hasUnknownName = cut.hasUnknownName || known?.hasUnknownName === true
    const isGuess = cut.isGuess === true && known?.isGuess !== false
    if (known?.hasUnknownName === hasUnknownName && known.isGuess === isGuess) return
    this.all.set(key, { ...cut, hasUnknownName, isGuess })
    this.onChange?.()
  }

  delete(key: string): void {
    if (this.all.delete(key)) this.onChange?.()
  }

  /** False if the last search for this write was the same. */
  isNewSearch(data: Values, id: string, sought: unknown): boolean {
    if (data !== this.#data) this.#searched.clear()
    this.#data = data
    if (this.#searched.get(id) === sought) return false
    this.#searched.set(id, sought)
    return true
  }
}

export interface Copier {
  readonly value: Values
  readonly cuts: TruncatedValueTracker
}

interface Index {
  readonly parts: readonly Part[]
  readonly values: ReadonlySet<unknown>
}

const FULL = Symbol()
/** All parts of a character, found once for each of its states. */
const indexes = new WeakMap<Values, Index>()

/** By the name that a world gives to a write. A write to a part of a list's item leads to the list. */
export function placesOf(game: CompiledGame): Map<string, Place> {
  const places = new Map<string, Place>()
  for (const { name: type, fields, grid } of game.entities)
    for (const { name, field } of grid === undefined ? fields : []) {
      const whole = { id: `${type}.${name}`, type, path: [name], field }
      places.set(whole.id, whole)
      for (const part of listTypeOf(field)?.items.parts ?? []) {
        const id = `${whole.id}.${part.name}`
        places.set(id, field.kind === 'record' ? { id, type, path: [name, part.name], field: part.field } : whole)
      }
    }
  return places
}

function hasNameOf(place: Place, path: readonly string[]): boolean {
  return path.findLast((key) => !/^\d+$/.test(key)) === place.path.at(-1)
}

function isList(field: AnyField): boolean {
  return listTypeOf(field) !== undefined && field.kind !== 'record' && field.kind !== 'textField'
}

/** Returns the function that a world calls with each write of the rules that may lose something. */
export function trackCopies(game: CompiledGame, copierOf: (seat: number) => Copier | undefined): WriteObserver {
  const places = placesOf(game)
  const watch: WriteObserver = (row, id, value, how) => {
    const copier = copierOf((row as View).owner)
    const place = places.get(id)
    if (copier === undefined || place === undefined) return
    const { parts, values } = indexOf(copier.value)
    const { field } = place
    const list = listTypeOf(field)
    const sought = how === 'full' ? FULL : value
    if (typeof value !== 'object' && !values.has(value)) return
    // A watched entity also reports the numbers that fit.
    if (row.locked === WATCHED && typeof value === 'number' && !how && !misfitOf(field, '', value, true)) return
    copier.cuts.entities.set(place.type, row as View)
    // Rules may clamp, or push into a full list, in each tick. That must not allocate.
    if (typeof sought !== 'object' && !copier.cuts.isNewSearch(copier.value, id, sought)) return
    if (how === 'full') {
      for (const { path, value: saved } of parts)
        if (Array.isArray(saved) && saved.length > (list?.max ?? 0) && hasNameOf(place, path))
          copier.cuts.add(path, place)
    } else if (list !== undefined && (how === 'item' || id !== place.id)) {
      const item = how === 'item' ? value : { [id.slice(place.id.length + 1)]: value }
      note(copier, place, misfitOfItem(list, '', item, true))
    } else if (field.kind === 'record' && isRecord(value)) {
      for (const key in value)
        if (places.has(`${id}.${key}`)) watch(row, `${id}.${key}`, value[key])
        else note(copier, place, misfitOf(field, '', { [key]: value[key] }, true))
    } else note(copier, place, misfitOf(field, '', value, true))
  }
  return watch
}

/** Adds each part of the character that has the value that did not fit. */
function note(copier: Copier, place: Place, misfit: Misfit | undefined): void {
  if (misfit === undefined) return
  const { name, kind, value } = misfit
  const isKey = kind === 'part' || kind === 'flag'
  const { field } = place
  for (const { path, value: saved } of indexOf(copier.value).parts) {
    // The rules may have mapped the items of an array.
    const isAsLong = kind === 'length' && Array.isArray(saved) && Array.isArray(value) && saved.length === value.length
    if (!((isAsLong && hasNameOf(place, path)) || equalPlain(saved, value)) || (isKey && path.at(-1) !== name)) continue
    if (!isList(field)) copier.cuts.add(isKey ? path.slice(0, -1) : path, place, misfit)
    else {
      const depth = path.findLastIndex((_, at) => Array.isArray(valueAt(copier.value, path.slice(0, at + 1))))
      if (depth >= 0) copier.cuts.add(path.slice(0, depth + 1), place, misfit)
    }
  }
}

/** For a match that resumes without a record of its cuts: pairs a field with the parts of its name, and with arrays that it shows. */
export function findTruncations(world: World, seat: number, copier: Copier): void {
  for (const place of new Set(placesOf(world.game).values())) {
    const { type, path: inEntity, field } = place
    const entity = world.byName[type]?.ownedBy(seat)
    if (entity === undefined) continue
    const stored = toPlain(valueAt(entity, inEntity))
    for (const { path, value } of indexOf(copier.value).parts) {
      const isAlike =
        path.at(-1) === inEntity.at(-1) ||
        (isList(field) && Array.isArray(value) && isTruncationOf(value, stored, field))
      const misfit = isAlike ? misfitOf(field, '', value, true) : undefined
      if (misfit !== undefined) copier.cuts.add(path, place, misfit, true)
    }
  }
}

function indexOf(data: Values): Index {
  let index = indexes.get(data)
  if (index === undefined) {
    const parts = partsOf(data, [])
    index = { parts, values: new Set(parts.map(({ value }) => value)) }
    indexes.set(data, index)
  }
  return index
}
