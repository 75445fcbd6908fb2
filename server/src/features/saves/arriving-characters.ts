/**
 * The characters of a match that goes on under these rules, after a migration, a failover or an upgrade. Each takes the way of a
 * player who was offline: from the fields that the match saved into its data, through the migrations, into the new fields.
 */
import { toPlain } from '@tickmesh/shared'
import {
  type AnyField,
  equalPlain,
  type Replica,
  type SchemaConversion,
  UpgradeRefusal,
} from '@tickmesh/shared/internal'
import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { SESSIONS } from '../../room/players/session-state.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import { RUN, SAVED_ROWS } from '../../room/state/save-session-state.ts'
import { splitKey } from '../../store/row-key.ts'
import {
  type CharacterData,
  CharacterRefusal,
  characterKey,
  type Definition,
  definitionIn,
  unpackCharacter,
  type Values,
} from './character-data.ts'
import { misfitOf, storedValueOf } from './check-field-value.ts'
import { type SavedField, type SavingGame, savedFieldsOf } from './saved-fields.ts'
import { readStored, storedText } from './stored-character.ts'
import { partsOf, valueAt } from './traverse-character-data.ts'

type CopiedMatch = Pick<Replica, 'sim' | 'book'>

/** A field of a player's entity, or one of its attributes. */
interface Place {
  readonly id: number
  readonly type: string
  readonly name: string
  readonly value: unknown
  readonly field?: AnyField
}

interface Arriving {
  readonly before: Values
  readonly isMigrated: boolean
  readonly after: CharacterData
}

export class ArrivingCharacters {
  /** The players' characters, by key. A character stays here after its player has left, until a save frees it. */
  readonly characters = new Map<string, CharacterData>()
  readonly #bySeat = new Map<number, Arriving>()
  readonly #next: SavingGame
  readonly #match: CopiedMatch
  readonly #fields: readonly SavedField[]
  /** The fields that the match has saved so far. */
  readonly #saved: NonNullable<SavingGame['rules']['savedFields']>

  /** Only reads the copy. Throws UpgradeRefusal. */
  constructor(next: SavingGame, { match, stateTables }: { readonly match: CopiedMatch; readonly stateTables: Rows }) {
    this.#next = next
    this.#match = match
    this.#fields = savedFieldsOf(next)
    this.#saved = stateTables.rowsOf(RUN)[0]?.savedFields ?? {}
    const definition = next.rules.character && definitionIn(next.game, next.rules.character.definition)
    if (definition === undefined) return
    const sessions = stateTables.rowsOf(SESSIONS).filter(({ who }) => who.isBot !== true)
    const seats = new Map(sessions.map(({ seat, who }) => [characterKey(definition, who.identity), seat]))
    for (const { key, version, data, isLeft } of stateTables.rowsOf(SAVED_ROWS)) {
      if (characterKey(definition, splitKey(key).id) !== key) continue
      const seat = isLeft ? undefined : seats.get(key)
      const stored = readStored(data)
      if (seat === undefined || stored === undefined) {
        this.characters.set(key, migrated(definition, version, data, []))
        continue
      }
      const before = { ...stored.data }
      for (const [type, names = []] of Object.entries(this.#saved)) {
        const entity = match.sim.world.byName[type]?.ownedBy(seat)
        if (entity !== undefined) for (const name of names) before[name] = toPlain(Reflect.get(entity, name))
      }
      const after = migrated(definition, version, storedText(before, stored.removed), this.#fields)
      const isMigrated = after.content.version !== version
      this.characters.set(key, after)
      this.#bySeat.set(seat, { before, after, isMigrated })
    }
  }

  /** Lets an upgrade set the saved fields, whatever the author's functions do with them. */
  addTo(conversion: SchemaConversion): this {
    const { functions, renames, to } = conversion
    const { initial } = this.#next.rules.character?.definition ?? {}
    const entities = { ...functions.entities }
    for (const { name: type } of to.entities) {
      const fields = this.#fields.filter((field) => field.type.name === type)
      const [, savedBefore = []] = Object.entries(this.#saved).find(([was]) => renames.name(was) === type) ?? []
      if (fields.length + savedBefore.length === 0) continue
      const convert = functions.entities?.[type] ?? functions.otherEntities
      const seats = new Set<unknown>([0])
      entities[type] = (old, next, ...rest) => {
        // Entities come in the order in which `ownedBy` looks at them.
        if (seats.has(old.owner)) return convert?.(old, next, ...rest)
        seats.add(old.owner)
        // A persistent world sets aside only what was not read. These values live on in the character.
        for (const name of savedBefore) toPlain(old[name])
        const data = this.#bySeat.get(Number(old.owner))?.after.value ?? initial
        const values = () =>
          Object.fromEntries(fields.map(({ name, field }) => [name, storedValueOf(field, valueAt(data, [name]))]))
        const result = convert?.(old, Object.assign(next, values()), ...rest)
        Object.assign(next, values())
        return result
      }
    }
    conversion.functions = { ...functions, entities }
    return this
  }

  /**
   * Rules that copy by hand would write a field or an attribute over the character. So what looks like a copy must agree
   * with the character, wherever the release changes one of the two. Pass the converted match. Throws UpgradeRefusal.
   */
  checkCopies(match = this.#match): this {
    const wasSaved = new Set(Object.values(this.#saved).flat())
    const isSaved = new Set(this.#fields.map(({ name }) => name))
    const isChanged = match !== this.#match || [...isSaved].some((name) => !wasSaved.has(name))
    for (const [seat, { before, after, isMigrated }] of this.#bySeat) {
      if (!isChanged && !isMigrated) continue
      const [earlier, now] = [placesOf(this.#match, seat), placesOf(match, seat)]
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
      const unfit = hasLost ? this.#unfitInNewType(after.value) : undefined
      const { type, name } = earlier.find(isAhead) ?? now.find(isBehind) ?? unfit ?? {}
      if (type !== undefined)
        throw new UpgradeRefusal(
          `${type}.${name} looks like a copy of a player's character, and the two would differ under the new rules. The character is converted when the match has ended. To let such matches move, use rules.savedFields in place of copies`,
        )
    }
    return this
  }

  /** A field of an added entity type that cannot hold the property of the same name. */
  #unfitInNewType(data: Values): Pick<Place, 'type' | 'name'> | undefined {
    const { byName } = this.#match.sim.world
    return this.#next.game.entities
      .filter(({ name, grid }) => grid === undefined && byName[name] === undefined)
      .flatMap(({ name: type, fields }) => fields.map(({ name, field }) => ({ type, name, field })))
      .find(({ name, field }) => Object.hasOwn(data, name) && misfitOf(field, name, data[name], true) !== undefined)
  }

  /** Puts the converted characters into the copy, whose fields are converted, too. */
  keep(replicaStateTables: ReplicaStateTables): void {
    for (const row of replicaStateTables.rowsOf(SAVED_ROWS)) {
      const next = { ...row, ...this.characters.get(row.key)?.content }
      replicaStateTables.apply([SAVED_ROWS.noteOf(next.data === row.data ? next : { ...next, firstSave: undefined })])
    }
    for (const run of replicaStateTables.rowsOf(RUN))
      replicaStateTables.apply([RUN.noteOf({ ...run, savedFields: this.#next.rules.savedFields })])
  }
}

function migrated(definition: Definition, version: number, text: string, fields: readonly SavedField[]): CharacterData {
  try {
    return unpackCharacter(definition, version, text, fields)
  } catch (error) {
    throw new UpgradeRefusal(`a character cannot be loaded: ${error instanceof CharacterRefusal ? error.why : error}`)
  }
}

function placesOf({ sim, book }: CopiedMatch, seat: number): Place[] {
  const attributes = Object.entries(book.players.get(seat)?.attributes ?? {})
  const places: Place[] = attributes.map(([name, value]) => ({ id: 0, type: 'player.attributes', name, value }))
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
