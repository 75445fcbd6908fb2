/**
 * The characters of a match that goes on under these rules, after a migration, a failover or an upgrade. Each takes the way of a
 * player who was offline: from the fields that the match saved into its data, through the migrations, into the new fields.
 */
import { toPlain } from '@tickmesh/shared'
import { type Replica, type SchemaConversion, UpgradeRefusal } from '@tickmesh/shared/internal'
import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { SESSIONS } from '../../room/players/session-state.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import { NEWER_FIELDS, RUN, SAVED_ROWS } from '../../room/state/save-session-state.ts'
import { splitKey } from '../../store/row-key.ts'
import {
  type CharacterData,
  CharacterRefusal,
  characterKey,
  type Definition,
  unpackCharacter,
} from './character-data.ts'
import { storedValueOf } from './check-field-value.ts'
import { savedValuesOf } from './saved-field-sync.ts'
import { type SavedField, type SavingGame, savedFieldsOf } from './saved-fields.ts'
import { readStored, storedText } from './stored-character.ts'

export class ArrivingCharacters {
  /** The players' characters, by key. A character stays here after its player has left, until a save frees it. */
  readonly characters = new Map<string, CharacterData>()
  readonly #bySeat = new Map<number, CharacterData>()
  readonly #next: SavingGame
  readonly #fields: readonly SavedField[]
  /** The fields that the match has saved so far. */
  readonly #saved: NonNullable<SavingGame['rules']['savedFields']>

  /** Only reads the copy. Throws UpgradeRefusal. */
  constructor(
    next: SavingGame,
    { match, stateTables }: { readonly match: Pick<Replica, 'sim'>; readonly stateTables: Rows },
  ) {
    this.#next = next
    this.#fields = savedFieldsOf(next)
    this.#saved = stateTables.rowsOf(RUN)[0]?.savedFields ?? {}
    const definition = next.rules.character?.definition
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
      const before = { ...stored.data, ...savedValuesOf(match.sim, this.#saved, seat) }
      const after = migrated(definition, version, storedText(before, stored.removed), this.#fields)
      this.characters.set(key, after)
      this.#bySeat.set(seat, after)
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
        const data = this.#bySeat.get(Number(old.owner))?.value ?? initial
        const values = () =>
          Object.fromEntries(fields.map(({ name, field }) => [name, storedValueOf(field, Object(data)[name])]))
        const result = convert?.(old, Object.assign(next, values()), ...rest)
        Object.assign(next, values())
        return result
      }
    }
    conversion.functions = { ...functions, entities }
    return this
  }

  /** Puts the converted characters into the copy, whose fields are converted, too. */
  keep(replicaStateTables: ReplicaStateTables): void {
    for (const row of replicaStateTables.rowsOf(SAVED_ROWS)) {
      const next = { ...row, ...this.characters.get(row.key)?.content }
      replicaStateTables.apply([SAVED_ROWS.noteOf(next.data === row.data ? next : { ...next, firstSave: undefined })])
    }
    // The rows now have the newest values of all saved fields.
    replicaStateTables.of(NEWER_FIELDS).clear()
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
