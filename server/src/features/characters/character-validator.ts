/** Loads a stored character for an operator, and checks what the operator makes of it, with the code of joins and of `change`. */

import { NetError } from '@tickmesh/shared'
import type { Content, Written } from '../../store/store-api.ts'
import { type CharacterChange, differences, withChanges } from '../deliveries/admin-character-edits.ts'
import { unusualValuesOf } from '../deliveries/unusual-values.ts'
import {
  type CharacterData,
  CharacterRefusal,
  type Definition,
  nameOf,
  packChange,
  unpackCharacter,
} from './character-data.ts'
import { dryRunCharacter } from './character-load-dry-run.ts'
import { type SavedField, type SavingGame, savedFieldsOf } from './saved-fields.ts'
import { readStored } from './stored-character.ts'

export interface Edited {
  readonly content: Content
  readonly differences: readonly CharacterChange[]
}

/** One kind of character. Its data must fit all games that share it. */
export class CharacterValidator {
  readonly definition: Definition
  readonly #games: readonly SavingGame[]
  readonly fields: readonly SavedField[]

  /** Without a name, the games must have only one kind. Throws BAD_ARGUMENT. */
  constructor(games: readonly SavingGame[], name: string | undefined) {
    const all = games.flatMap((game) => (game.rules.character ? { game, ...game.rules.character } : []))
    const names = [...new Set(all.map(({ definition }) => nameOf(definition)))]
    const own = all.filter(({ definition }) => nameOf(definition) === (name ?? (names.length === 1 && names[0])))
    if (own[0] === undefined)
      throw new NetError(
        'BAD_ARGUMENT',
        name === undefined
          ? `the game has ${names.length} kinds of characters.`
          : `the game has no character "${name}".`,
        names.length === 0 ? 'Give its rules a `character`.' : `Name one of: ${names.join(', ')}.`,
      )
    this.definition = own[0].definition
    this.#games = own.map(({ game }) => game)
    this.fields = this.#games.flatMap(savedFieldsOf)
  }

  get version(): number {
    return this.definition.migrations?.length ?? 0
  }

  /** A row without data is a new player's. `initial` fills all that its character lacks. */
  contentOf({ version, data }: Written): Content {
    return data === null ? { version: this.version, data: '{}' } : { version, data }
  }

  /** The data in today's format. What the game cannot load is given as it is stored, with the cause. */
  read(stored: Content): { readonly data: unknown; readonly problem?: string } {
    const loaded = this.#load(stored, this.fields)
    if (!(loaded instanceof CharacterRefusal)) return { data: loaded.value }
    const data = this.#mendable(stored)?.value ?? readStored(stored.data)?.data ?? stored.data
    return { data, problem: loaded.why }
  }

  change(stored: Content, changes: readonly CharacterChange[]): Edited {
    const loaded = this.#load(stored, this.fields)
    const before = loaded instanceof CharacterRefusal ? (this.#mendable(stored) ?? refuse(loaded)) : loaded
    const after = packChange(this.definition, this.fields, before, withChanges(before.value, changes))
    return this.replace(stored, after.content)
  }

  /** Why the game may not cope with an edit, although it would load the data. `earlier` saves show the items of a list that is empty now. */
  warningsOf(stored: Content, edited: Edited, earlier: readonly Content[]): string[] {
    const saves = [stored, ...earlier].map((save) => this.read(save).data)
    const unusual = edited.differences.flatMap((one) => unusualValuesOf(one, saves, this.definition.initial))
    const cutsOf = (content: Content) => this.#games.flatMap((game) => dryRunCharacter(game, content).cuts)
    const known = cutsOf(stored)
    return [...new Set([...unusual, ...cutsOf(edited.content).filter((cut) => !known.includes(cut))])]
  }

  replace(stored: Content, next: Content): Edited {
    const after = this.#load(next, this.fields)
    if (after instanceof CharacterRefusal) return refuse(after)
    return { content: after.content, differences: differences(this.read(stored).data, after.value) }
  }

  /** An operator may mend a value that its field cannot hold. But a renamed field needs a migration, for all players. */
  #mendable(stored: Content): CharacterData | undefined {
    const loaded = this.#load(stored, [])
    if (loaded instanceof CharacterRefusal) return undefined
    const earlierNames = this.fields.flatMap((field) => field.earlierNames)
    return earlierNames.some((name) => Object.hasOwn(loaded.value, name)) ? undefined : loaded
  }

  #load({ version, data }: Content, fields: readonly SavedField[]): CharacterData | CharacterRefusal {
    try {
      return unpackCharacter(this.definition, version, data, fields)
    } catch (error) {
      if (error instanceof CharacterRefusal) return error
      throw error
    }
  }
}

function refuse({ why }: CharacterRefusal): never {
  throw new NetError('BAD_STATE', `the game cannot load this data: ${why}.`, 'Go back to a save that it can load.')
}
