/** `defineCharacter`. This file is small, because pages may import it. The server does the work, in features/characters. */
import { checkOptions } from '#check-options'
import { NetError } from '../errors/error.ts'
import type { DeepReadonly } from './deep-readonly.ts'

export interface CharacterDefinition<Data extends object> {
  /** Tells several kinds of characters on one server apart; `main` by default. A new name begins with new data. */
  readonly name?: string
  /** The data of a new player, as JSON of at most 64 kB. It gives the type, and fills fields that saved data lacks. */
  readonly initial: Data
  /**
   * Each function gets the data of the version before, and returns that of the next. Their number is the version, so only
   * add to the end: `[({ coins, ...rest }: { coins: number }) => ({ ...rest, gold: coins })]`.
   *
   * They also convert saved fields, which `upgrade.entities` cannot set. A property that the running version does not
   * know stays in the save.
   */
  readonly migrations?: readonly ((old: never) => object)[]
  /**
   * The character's entries in leaderboards: `({ name, gold }) => ({ name, scores: { richest: gold } })`. A score of `null`
   * deletes the entry. Entries in other leaderboards stay.
   *
   * It may name 16 leaderboards. If it stops returning a score, the entry stays, so you can use a new name each week. A
   * banned account is hidden until its ban ends.
   */
  boards?(data: DeepReadonly<Data>): { readonly name: string; readonly scores: Readonly<Record<string, number | null>> }
}

/** A `player` of the rules. */
interface Seated {
  readonly seat: number
  readonly identity: unknown
}

/** What a game saves for each account. */
export interface Character<Data extends object> {
  /** @internal */
  readonly definition: CharacterDefinition<Data>
  /** The player's data, from `onJoin` on. It is read-only, and a change replaces it. */
  of(player: Seated): DeepReadonly<Data>
  /**
   * Changes the data of a player, or of several in one room. `edit` gets drafts, and must not be `async`. If it throws,
   * nothing changes. A change is saved atomically.
   * What `edit` puts into a character is copied when it returns.
   *
   *     hero.change([ann, bob], (a, b) => { a.gold -= 5; b.gold += 5 })
   *
   * It throws `BAD_ARGUMENT` for the same player twice, an `async` function, a `change` within `edit`, a value
   * such as `NaN` or a `Map`, and a change that makes a score of `boards` invalid. It throws `OUT_OF_RANGE` for a value
   * that its saved field cannot hold, and `TOO_LARGE` above the size limit.
   */
  change<Result>(player: Seated, edit: (data: Data) => Result): Result
  change<const Players extends readonly Seated[], Result>(
    players: Players,
    edit: (...data: { -readonly [At in keyof Players]: Data }) => Result,
  ): Result
}

/** What the server puts on each `player` under the symbol `CHARACTERS`. */
export interface CharacterAccess {
  readonly definition: object
  read(player: object): object
  change(players: readonly object[], edit: (...data: never[]) => unknown): unknown
}

export const CHARACTERS = /* @__PURE__ */ Symbol.for('tickmesh.characters')

/**
 * Declares what your game saves for each player. Give the result to the rules as `character`.
 *
 *     const hero = defineCharacter({ initial: { gold: 0, items: [] as string[] } })
 *     const rules = defineRules(game, {
 *       character: hero,
 *       onJoin: (room, player) => hero.change(player, (data) => { data.gold += 1 }),
 *     })
 *
 * @__NO_SIDE_EFFECTS__
 */
export function defineCharacter<Data extends object>(definition: CharacterDefinition<Data>): Character<Data> {
  checkOptions('defineCharacter', definition)
  const accessOf = (player: object | undefined): CharacterAccess => {
    const access: CharacterAccess | undefined = player && Reflect.get(player, CHARACTERS)
    if (access?.definition === definition) return access
    throw new NetError(
      'BAD_ARGUMENT',
      'this is no player with this character.',
      'Pass a `player` of rules that have it as `character`.',
    )
  }
  return {
    definition,
    of: (player) => accessOf(player).read(player) as DeepReadonly<Data>,
    change(given: Seated | readonly Seated[], edit: (...data: never[]) => unknown) {
      const players = [given].flat()
      return players.length === 0 ? edit() : accessOf(players[0]).change(players, edit)
    },
  } as Character<Data>
}
