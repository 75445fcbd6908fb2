/**
 * Guesses whether the rules copy a character into a field or an attribute by hand, and a deploy makes the two differ. It
 * goes by equal names and values, so it can take 100 hit points for 100 gold.
 */
import { toPlain } from '@tickmesh/shared'
import { type AnyField, type CompiledGame, equalPlain, type Replica } from '@tickmesh/shared/internal'
import type { CharacterData, Values } from './character-data.ts'
import { misfitOf, storedValueOf } from './check-field-value.ts'
import { partsOf, valueAt } from './traverse-character-data.ts'

export type CopiedMatch = Pick<Replica, 'sim' | 'book'>

/** A player's character, before and after the deploy. */
export interface Arriving {
  readonly before: Values
  readonly isMigrated: boolean
  readonly after: CharacterData
}

interface Deploy {
  readonly game: CompiledGame
  readonly from: CopiedMatch
  /** The same as `from`, unless the match was converted. */
  readonly to: CopiedMatch
  /** The names in `savedFields`, before and after. */
  readonly wasSaved: ReadonlySet<string | undefined>
  readonly isSaved: ReadonlySet<string>
}

/** A field of a player's entity, or one of its attributes. */
interface Place {
  readonly id: number
  readonly type: string
  readonly name: string
  readonly value: unknown
  readonly field?: AnyField
}

type PlaceName = Pick<Place, 'type' | 'name'>

export const ATTRIBUTES = 'player.attributes'

export function suspectedCopy(deploy: Deploy, bySeat: ReadonlyMap<number, Arriving>): PlaceName | undefined {
  const { from, to, wasSaved, isSaved } = deploy
  const isChanged = to !== from || [...isSaved].some((name) => !wasSaved.has(name))
  for (const [seat, { before, after, isMigrated }] of bySeat) {
    if (!isChanged && !isMigrated) continue
    const [earlier, now] = [placesOf(from, seat), placesOf(to, seat)]
    const isTouched = (place: Place, others: readonly Place[]) =>
      isMigrated ||
      !others.some(({ id, name, value }) => id === place.id && name === place.name && equalPlain(value, place.value))
    const changed = (isMigrated ? changedParts(before, after.value) : []).filter(
      ({ path }) => !isSaved.has(path[0] ?? ''),
    )
    // The character may lack what was done in the match, if the rules copy back only in `onLeave`.
    const isAhead = (place: Place) =>
      !wasSaved.has(place.name) && disagrees(place, before) && (isSaved.has(place.name) || isTouched(place, now))
    const isBehind = (place: Place) =>
      !isSaved.has(place.name) &&
      ((disagrees(place, after.value) && isTouched(place, earlier)) ||
        changed.some(({ path, value }) => isCopyOf(place, path.at(-1), value, valueAt(after.value, path))))
    // `onRestore` may make a lost entity anew, with a new type. Its copy would fail when the match has moved.
    const hasLost = earlier.some(({ id, field }) => field !== undefined && !now.some((place) => place.id === id))
    const found =
      earlier.find(isAhead) ?? now.find(isBehind) ?? (hasLost ? unfitInNewType(deploy, after.value) : undefined)
    if (found !== undefined) return found
  }
  return undefined
}

/** A field of an added entity type that cannot hold the property of the same name. */
function unfitInNewType({ game, from }: Deploy, data: Values): PlaceName | undefined {
  return game.entities
    .filter(({ name, grid }) => grid === undefined && from.sim.world.byName[name] === undefined)
    .flatMap(({ name: type, fields }) => fields.map(({ name, field }) => ({ type, name, field })))
    .find(({ name, field }) => Object.hasOwn(data, name) && misfitOf(field, name, data[name], true) !== undefined)
}

function placesOf({ sim, book }: CopiedMatch, seat: number): Place[] {
  const attributes = Object.entries(book.players.get(seat)?.attributes ?? {})
  const places: Place[] = attributes.map(([name, value]) => ({ id: 0, type: ATTRIBUTES, name, value }))
  for (const table of sim.world.tables.filter(({ type }) => type.grid === undefined))
    for (const entity of table)
      if (entity.owner === seat)
        for (const { name, field } of table.type.fields)
          places.push({ id: entity.id, type: entity.type, name, field, value: toPlain(Reflect.get(entity, name)) })
  return places
}

/** Whether the character has a property of this name, with another value. */
function disagrees({ name, value, field }: Place, data: Values): boolean {
  if (!Object.hasOwn(data, name)) return false
  if (field === undefined) return !equalPlain(value, data[name])
  return misfitOf(field, name, data[name], true) !== undefined || !equalPlain(value, storedValueOf(field, data[name]))
}

/** The old values of what a migration has changed. A property that was only renamed does not count. */
function changedParts(before: Values, after: Values) {
  const added = Object.entries(after).flatMap(([name, value]) => (Object.hasOwn(before, name) ? [] : [value]))
  const isRenamed = (name = '') => !Object.hasOwn(after, name) && added.some((value) => equalPlain(value, before[name]))
  return partsOf(before, []).filter(
    ({ path, value }) => !equalPlain(value, valueAt(after, path)) && !isRenamed(path[0]),
  )
}

/** Values such as 0, 1, true or [] are equal by chance too often. */
function isCopyOf({ name, value }: Place, key: string | undefined, old: unknown, now: unknown): boolean {
  const isTelling = typeof old === 'number' ? Math.abs(old) > 1 : old !== null && Object.keys(Object(old)).length > 0
  return (name === key && now !== undefined && !equalPlain(value, now)) || (isTelling && equalPlain(value, old))
}
