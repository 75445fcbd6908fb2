/**
 * The characters of a match that goes on under these rules, after a migration, a failover or an upgrade. Each takes the way of a
 * player who was offline: from the fields that the match saved into its data, through the migrations, into the new fields.
 */
import { toPlain } from '@tickmesh/shared'
import { type SchemaConversion, UpgradeRefusal } from '@tickmesh/shared/internal'
import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { SESSIONS } from '../../room/players/session-state.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import { COMPLETE_FIELDS, NEWER_FIELDS, RUN, SAVED_ROWS } from '../../room/state/save-session-state.ts'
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
import { type Arriving, ATTRIBUTES, type CopiedMatch, suspectedCopy } from './suspected-copy.ts'
import { valueAt } from './traverse-character-data.ts'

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
   * Rules that copy by hand would write a field or an attribute over the character. Returns a warning if something looks
   * like such a copy. Pass the converted match.
   */
  checkCopies(match = this.#match): string | undefined {
    const { game } = this.#next
    const wasSaved = new Set(Object.values(this.#saved).flat())
    const isSaved = new Set(this.#fields.map(({ name }) => name))
    const place = suspectedCopy({ game, from: this.#match, to: match, wasSaved, isSaved }, this.#bySeat)
    if (place === undefined) return undefined
    const { type, name } = place
    const remedy =
      type === ATTRIBUTES
        ? 'move it into a field of the same name as the saved property, and declare that in rules.savedFields'
        : `give it the name of the saved property, and declare it in the rules: savedFields: { ${type}: ['${name}'] }`
    return `${type}.${name} looks like a copy of a player's character, and the two differ under the new rules. If the rules copy it back, it overwrites the converted character. In that case, ${remedy}. Otherwise, nothing is wrong.`
  }

  /** Puts the converted characters into the copy, whose fields are converted, too. */
  keep(replicaStateTables: ReplicaStateTables): void {
    for (const row of replicaStateTables.rowsOf(SAVED_ROWS)) {
      const next = { ...row, ...this.characters.get(row.key)?.content }
      replicaStateTables.apply([SAVED_ROWS.noteOf(next.data === row.data ? next : { ...next, firstSave: undefined })])
    }
    // The rows now have the newest values of all saved fields.
    replicaStateTables.of(NEWER_FIELDS).clear()
    replicaStateTables.apply([NEWER_FIELDS.noteOf(COMPLETE_FIELDS)])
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
