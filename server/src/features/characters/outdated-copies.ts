/**
 * Refuses a deploy that would part a character from a copy that the rules may have made by hand. They would write the old
 * copy over the converted character, or lose what only the copy has. The old version can still write it back.
 */
import { type SchemaConversion, UpgradeRefusal, type World } from '@tickmesh/shared/internal'
import { functionsOf } from '../../room/api/check-rules.ts'
import { CHARACTER_COPIES } from '../../room/state/character-copies-state.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import type { SavedFieldNames } from '../../room/state/save-session-state.ts'
import type { Values } from './character-data.ts'
import type { SavingGame } from './saved-fields.ts'

type Fields = SchemaConversion['from']['entities'][number]['fields']

export class OutdatedCopies {
  readonly #rules: SavingGame['rules']
  readonly #rows: Rows
  readonly #savedBefore: readonly string[]
  /** The seats whose characters may have a copy. */
  readonly #seats: number[] = []

  constructor({ rules }: SavingGame, rows: Rows, savedBefore: SavedFieldNames) {
    this.#rules = rules
    this.#rows = rows
    this.#savedBefore = namesIn(savedBefore)
  }

  /** Pass a seated player's character as the match has it. Throws UpgradeRefusal. */
  checkCharacter(seat: number, version: number, data: Values): void {
    const { character, savedFields = {} } = this.#rules
    // Earlier releases recorded nothing. Their manual tells a game with saved fields to make no copies.
    const mayExist = this.#rows.of(CHARACTER_COPIES).get(seat)?.mayExist ?? this.#savedBefore.length === 0
    if (!mayExist || functionsOf(this.#rules).keepCopies === true) return
    this.#seats.push(seat)
    if (version < (character?.definition.migrations?.length ?? 0)) refuse('migrates the character')
    const added = namesIn(savedFields).find((name) => !this.#savedBefore.includes(name) && Object.hasOwn(data, name))
    if (added !== undefined) refuse(`replaces the field ${added} by the character's value`)
  }

  /** Without saved fields, any field of a player's entity may be its copy, or become one. Throws UpgradeRefusal. */
  checkEntities(old: World, { from, described, renames }: SchemaConversion): void {
    if (this.#savedBefore.length > 0) return
    for (const { name, fields } of from.entities) {
      if (!this.#seats.some((seat) => old.byName[name]?.ownedBy(seat) !== undefined)) continue
      const newName = renames.name(name)
      const before = pathsOf(renames.fields(fields, name, newName))
      const after = pathsOf(described.entities.find((type) => type.name === newName)?.fields ?? [])
      const removed = before.find((path) => !after.includes(path))
      if (removed !== undefined) refuse(`removes ${name}.${removed}`)
      const added = after.find((path) => !before.includes(path))
      if (added !== undefined) refuse(`adds ${newName}.${added}`)
    }
  }
}

function namesIn(savedFields: SavedFieldNames): string[] {
  return Object.values(savedFields).flatMap((names = []) => names)
}

/** The names of the fields, and of their parts and flags, such as `bag.count`. */
function pathsOf(fields: Fields): string[] {
  return fields.flatMap(({ name, field }) => {
    const inner = field.kind === 'flags' ? field.names : pathsOf(field.parts ?? [])
    return [name, ...inner.map((path) => (name === '' ? path : `${name}.${path}`))]
  })
}

function refuse(change: string): never {
  throw new UpgradeRefusal(
    `this version ${change}, but the rules may have copied a character into a field or attribute by hand, and would write the old copy back. If they write no copy back, set rules.upgrade.keepCopies to true. If they do, use rules.savedFields instead`,
  )
}
