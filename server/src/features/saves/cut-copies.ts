/**
 * Protects characters that the rules copy into fields by hand. In production, a field clamps, cuts or replaces what it
 * cannot hold, and the rules would copy that back. So each such value is looked for in the character of the entity's owner.
 * Values can be equal by chance, so finding one is only a reason to warn. `isCopy` says when the player is refused.
 */
import { toPlain } from '@tickmesh/shared'
import {
  type CompiledGame,
  equalPlain,
  isRecord,
  type View,
  type World,
  type WriteWatch,
} from '@tickmesh/shared/internal'
import type { Values } from './character-data.ts'
import { listTypeOf, type Misfit, misfitOf, misfitOfItem } from './field-values.ts'

interface Part {
  readonly path: readonly string[]
  readonly value: unknown
}

/** A part of a character that a field could not hold. */
export interface Cut extends Part {
  /**
   * - `refuse`: the player must not play with the field's value.
   * - `mend`: the end of a text, or a flag. It is put back if the field is copied back.
   */
  readonly action: 'refuse' | 'mend'
  readonly isFlag: boolean
  readonly cause: string
  /** What the field has now. */
  held(): unknown
}

export interface Copier {
  readonly value: Values
  /** By path. */
  readonly cuts: Map<string, Cut>
  /** True while the player joins, once the rules have read the character. */
  readonly isReadInJoin: boolean
  suspect(cause: string): void
  refuse(cause: string): void
}

/** All parts of a character, found once for each of its states. */
const indexes = new WeakMap<Values, { parts: Part[]; values: Set<unknown>; longest: number }>()

/** Returns the function that a world calls with each write of the rules that may lose something. */
export function watchCopies(game: CompiledGame, copierOf: (seat: number) => Copier | undefined): WriteWatch {
  const all = game.entities
    .filter(({ grid }) => grid === undefined)
    .flatMap((type) => type.fields.map((one) => ({ ...one, place: `${type.name}.${one.name}` })))
  const parts = all.flatMap(({ place, field }) =>
    (listTypeOf(field)?.items.parts ?? []).map((part) => ({ ...part, place: `${place}.${part.name}` })),
  )
  const places = new Map([...all, ...parts].map((one) => [one.place, one]))
  return (row, place, value, how) => {
    const copier = copierOf((row as View).owner)
    const written = places.get(place)
    if (copier === undefined || written === undefined) return
    const { name, field } = written
    const list = listTypeOf(field)
    // Rules may clamp, or push into a full list, in each tick. That must not allocate.
    if (how === 'full') return noteFull(copier, place, list?.max ?? 0)
    if (typeof value !== 'object' && !indexOf(copier.value).values.has(value)) return
    const misfit = how === 'item' && list ? misfitOfItem(list, name, value, true) : misfitOf(field, name, value, true)
    if (misfit !== undefined) noteMisfit(copier, row, place, misfit, value)
  }
}

/** A room that continues a match has not seen the copies. It finds the cut texts and flags of the same name again. */
export function findMendable(world: World, copierOf: (seat: number) => Copier | undefined): void {
  for (const table of world.tables)
    for (const { name, field } of table.type.fields)
      for (const entity of field.kind === 'textField' || field.kind === 'flags' ? table : []) {
        const copier = copierOf(entity.owner)
        const misfit = copier && misfitOf(field, name, copier.value[name], true)
        if (copier && misfit && misfit.kind !== 'value')
          noteMisfit(copier, entity, `${entity.type}.${name}`, misfit, undefined)
      }
}

function noteFull(copier: Copier, place: string, max: number): void {
  const index = indexOf(copier.value)
  if (index.longest <= max) return
  // The warning is logged only once, so later pushes need not build it again.
  index.longest = 0
  for (const part of index.parts)
    if (Array.isArray(part.value) && part.value.length > max)
      copier.suspect(causeOf(part, place, `holds at most ${max} items`))
}

function noteMisfit(copier: Copier, view: object, place: string, misfit: Misfit, written: unknown): void {
  const { name, kind, value, problem } = misfit
  for (const part of indexOf(copier.value).parts) {
    const hasName = part.path.at(-1) === name
    // The rules may have mapped the items of an array.
    const isArray = kind === 'length' && Array.isArray(value) && Array.isArray(part.value)
    const isFound = equalPlain(part.value, value) || (isArray && hasName && Object(part.value).length === value.length)
    const key = part.path.join('.')
    if (!isFound || (!hasName && (kind === 'part' || kind === 'flag')) || copier.cuts.get(key)?.action === 'refuse')
      continue
    const held = () => toPlain(valueAt(view, place.split('.').slice(1)))
    const cut = { ...part, cause: causeOf(part, place, problem), isFlag: kind === 'flag', held }
    if (cut.isFlag || (kind === 'length' && typeof value === 'string')) copier.cuts.set(key, { ...cut, action: 'mend' })
    else if (isCopy(copier, part, misfit, written)) {
      copier.cuts.set(key, { ...cut, action: 'refuse' })
      copier.refuse(cut.cause)
    } else copier.suspect(cut.cause)
  }
}

/**
 * True if the rules have written the character's own array or object. Anything else must have the property's name as
 * well as its value, and must be no result of play: a name that this build lacks, or what `onJoin` has just read.
 */
function isCopy(copier: Copier, { path }: Part, { name, value }: Misfit, written: unknown): boolean {
  if (isRecord(written) || Array.isArray(written))
    for (let depth = 0; depth <= path.length; depth++)
      if (valueAt(copier.value, path.slice(0, depth)) === written) return true
  return path.findLast((key) => !/^\d+$/.test(key)) === name && (typeof value === 'string' || copier.isReadInJoin)
}

function causeOf({ path }: Part, place: string, problem: string): string {
  const remedy = 'Let the field hold that, convert it in a migration, or cut it in the rules'
  return `the rules copy its ${path.join('.')} into ${place}, which ${problem}. ${remedy}`
}

/** Call this with the copy that `change` has edited. Mends it, and returns the cut that it would make final, if any. */
export function mendCopy({ cuts, value: before }: Copier, copy: Values): Cut | undefined {
  for (const [key, cut] of cuts) {
    const { path, value, action, isFlag } = cut
    const [parent, top, name] = [valueAt(copy, path.slice(0, -1)), path[0] ?? '', path.at(-1) ?? '']
    if (action === 'refuse' && !equalPlain(before[top], copy[top])) return cut
    if (!equalPlain(valueAt(before, path), value)) cuts.delete(key)
    else if (action === 'refuse' || !equalPlain(isFlag ? parent : valueAt(copy, path), cut.held())) continue
    else if (isRecord(parent) && (isFlag || isStartOf(value, parent[name]))) Reflect.set(parent, name, value)
  }
  return undefined
}

function isStartOf(text: unknown, start: unknown): boolean {
  return start !== '' && String(text).startsWith(String(start))
}

function indexOf(data: Values) {
  let index = indexes.get(data)
  if (index === undefined) {
    const parts = partsOf(data, [])
    const longest = parts.reduce((most, { value }) => Math.max(most, Array.isArray(value) ? value.length : 0), 0)
    index = { parts, values: new Set(parts.map(({ value }) => value)), longest }
    indexes.set(data, index)
  }
  return index
}

export function partsOf(data: unknown, above: readonly string[]): Part[] {
  if (typeof data !== 'object' || data === null) return []
  return Object.entries(data).flatMap(([key, value]) => [
    { path: [...above, key], value },
    ...partsOf(value, [...above, key]),
  ])
}

export function valueAt(data: unknown, path: readonly string[]): unknown {
  return path.reduce((node, key) => Object(node)[key], data)
}
