/** The characters of a room's players: loads each before `onJoin`, lets the rules change it, and frees it after `onLeave`. */

import { type CloseReason, NetError } from '@tickmesh/shared'
import { CHARACTERS, type CharacterAccess, equalPlain, type View } from '@tickmesh/shared/internal'
import { isThenable } from '../../log/catch-game-errors.ts'
import type { Log } from '../../log/log-line.ts'
import { LateCallError } from '../../room/api/departed-player-guard.ts'
import { draftOf } from '../../room/drafts/draft.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import type { Match } from '../../room/match/match.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { SavedRow } from '../../room/state/save-session-state.ts'
import { accountOf } from '../../store/account.ts'
import { hasScores } from '../../store/leaderboard-cache.ts'
import type { OwnedEffects } from '../deliveries/owned-effects.ts'
import type { SaveRowLoader } from '../saves/save-row-loader.ts'
import {
  type CharacterData,
  CharacterRefusal,
  characterKey,
  type Definition,
  nameAtJoin,
  notLoaded,
  packChange,
  unpackCharacter,
  type Values,
} from './character-data.ts'
import { CharacterDraft } from './character-draft.ts'
import { FirstCharacters } from './first-characters.ts'
import { LoadedCharacter, refusedLine, type SlotParts } from './loaded-character.ts'
import { SavedFieldSync } from './saved-field-sync.ts'
import type { SavedField } from './saved-fields.ts'
import { SeatCharacters } from './seat-characters.ts'

export interface CharacterParts extends Omit<SlotParts, 'definition' | 'warn'> {
  readonly onJoinFailed?: ((identity: unknown) => void) | undefined
  readonly room: string
  readonly development: boolean
  readonly match: Match
  readonly fields: readonly SavedField[]
  readonly loads: SaveRowLoader
  readonly owned: OwnedEffects
}

/** One character within a call of `change`. */
interface Edit {
  readonly slot: LoadedCharacter
  readonly before: Values
  readonly draft: CharacterDraft
}

const REPLACED: CloseReason = {
  code: 'REPLACED',
  message: 'You play with this account somewhere else now, perhaps in another tab. Continue there.',
}
const NO_ACCOUNT: CloseReason = {
  code: 'UNAUTHENTICATED',
  message: 'This game saves its players, but you have no account. Log in, and join again.',
}
const NOT_LOADED: CloseReason = { code: 'ROOM_LOST', message: 'The game saves its players from now on. Join again.' }

export class RoomCharacters implements CharacterAccess, RoomFeature {
  readonly definition: Definition
  /** Undefined if the rules have no saved fields. */
  readonly fieldSync: SavedFieldSync | undefined
  readonly ofSavedSeats: SeatCharacters
  /** Set if the match began before its game had characters. */
  first: FirstCharacters | undefined
  readonly #parts: CharacterParts & SlotParts
  /** Maps the rules' `player` object to its character. An `async` `onLeave` can still read it after the player has left. */
  readonly #slots = new WeakMap<object, LoadedCharacter>()
  readonly #bySeat: (LoadedCharacter | undefined)[] = []
  /** By key: the players who have their character, and those who wait for it. */
  readonly #holders = new Map<string, ServerPlayer>()
  readonly #waiting = new Map<string, ServerPlayer>()
  #isEditing = false

  constructor(definition: Definition, parts: CharacterParts) {
    const { match, fields, log } = parts
    this.definition = definition
    this.#parts = { ...parts, definition, warn: onceInRoom(log) }
    this.fieldSync = fields.length === 0 ? undefined : new SavedFieldSync(match, fields)
    this.ofSavedSeats = new SeatCharacters({ ...parts, characters: this })
    match.sim.world.onFieldWrite = (entity, place) => {
      if (this.first !== undefined) this.#refuseIfLacking(entity as View, place)
      if (this.fieldSync?.writing(entity as View, place) === true) this.#bySeat[(entity as View).owner]?.noteChange()
    }
  }

  #refuseIfLacking({ owner }: View, place: string): void {
    if (this.fieldSync?.saves(place) === true) this.first?.throwIfLacking(({ seat }) => seat === owner)
  }

  /** Undefined if the identity has no account. */
  keyOf(identity: unknown): string | undefined {
    return characterKey(this.definition, identity)
  }

  slotOf(player: object): LoadedCharacter | undefined {
    return this.#slots.get(player)
  }

  /** The character with this key, until its player has left. */
  holderOf(key: string): LoadedCharacter | undefined {
    const player = this.#holders.get(key)
    return player && this.#slots.get(player.forRules)
  }

  /** Throws UNAUTHENTICATED if a person cannot have a character. */
  checkAccount(identity: unknown): void {
    if (this.keyOf(identity) === undefined) throw new NetError(NO_ACCOUNT.code, NO_ACCOUNT.message, '')
  }

  /** Removes the players of this account. */
  replace(key: string, reason = REPLACED): void {
    for (const player of [this.#holders.get(key), this.#waiting.get(key)])
      if (player !== undefined) this.#parts.dismiss(player, reason)
  }

  admitted(player: ServerPlayer): void {
    const key = player.who.isBot ? undefined : this.keyOf(player.who.identity)
    if (key === undefined) return void this.give(player)
    // The newcomer would take the character that the account's earlier seat needs.
    if (this.first?.isLoading === true)
      return this.first.whenLoaded(() => player.leaveReason === undefined && this.admitted(player))
    this.replace(key)
    this.#load(player, key)
  }

  /** `done` is only passed for a first character. */
  #load(player: ServerPlayer, key: string, done?: (error?: NetError) => void): void {
    const { run, loads, log, dismiss, fields, match, owned } = this.#parts
    const { identity } = player.who
    this.#waiting.set(key, player)
    const failed = done ?? (({ reason }: NetError) => dismiss(player, reason))
    loads.start({
      key,
      isFirst: done !== undefined,
      account: accountOf(identity),
      name: nameAtJoin(this.definition, player.who),
      room: this.#parts.room,
      failed,
      taken: ({ hold, version, data, scores = [], effects = [], hasDeliveries }) => {
        try {
          const loaded = unpackCharacter(this.definition, version, data, fields)
          run.add({ key, hold }, loaded.content)
          // Other games may share the character.
          for (const effect of effects) if (effect.game === match.game.id) owned.load(key, effect)
          this.#waiting.delete(key)
          const isChanged =
            loaded.content.data !== data || loaded.content.version !== version || !hasScores(loaded.content, scores)
          const slot = this.give(player, key, loaded)
          slot.loaded = { key, hold, isChanged }
          slot.checkBoards(scores.map(({ board }) => board))
        } catch (error) {
          run.add({ key, hold })
          log(refusedLine(key, player, error))
          this.#parts.onJoinFailed?.(identity)
          if (error instanceof CharacterRefusal && !this.#parts.development) return failed(notLoaded('Your saved data'))
          return failed(error instanceof NetError ? error : new NetError('INTERNAL', 'the game has an error.', ''))
        }
        if (done !== undefined) done()
        else if (hasDeliveries) run.room.deliveries?.look(key)
      },
    })
  }

  delaysJoin({ forRules }: ServerPlayer): boolean {
    return !this.#slots.has(forRules)
  }

  /** Lets the rules read and change the player's character. Without a `key`, that is a new one, which is not saved. */
  give(player: ServerPlayer, key?: string, saved?: CharacterData): LoadedCharacter {
    const data = saved ?? unpackCharacter(this.definition, 0, null, this.#parts.fields)
    const slot = new LoadedCharacter(player, key, data, this.#parts)
    this.#slots.set(player.forRules, slot)
    this.#serve(player)
    this.#bySeat[player.seat] = slot
    if (key !== undefined) this.#holders.set(key, player)
    return slot
  }

  #serve({ forRules }: ServerPlayer): void {
    Object.defineProperty(forRules, CHARACTERS, { value: this })
  }

  beforeJoin({ seat, forRules }: ServerPlayer): void {
    const slot = this.#slots.get(forRules)
    if (slot !== undefined) this.fieldSync?.add(seat, slot)
  }

  joined({ forRules }: ServerPlayer): void {
    this.#slots.get(forRules)?.joined()
  }

  left(player: ServerPlayer): void {
    const key = this.keyOf(player.who.identity) ?? ''
    const slot = this.#slots.get(player.forRules)
    if (slot !== undefined && this.#bySeat[player.seat] === slot) {
      const { match, run } = this.#parts
      // `onDispose` sees the values of the last tick. But a world that is saved afterwards must have no copy of them.
      this.fieldSync?.remove(player.seat, !match.isOver || run.world !== undefined)
      this.#bySeat[player.seat] = undefined
    }
    slot?.leave()
    if (this.#waiting.get(key) === player && this.#waiting.delete(key)) this.#parts.loads.cancel(key)
    this.first?.left(player, key)
    if (this.#holders.get(key) === player && this.#holders.delete(key)) this.#parts.run.release(key)
  }

  ended(): void {
    this.first?.finish()
  }

  /** Gives the players of another shard their characters, and frees the characters whose players were still joining. */
  restore(
    players: readonly ServerPlayer[],
    rows: ReadonlyMap<unknown, SavedRow>,
    characters: ReadonlyMap<string, CharacterData>,
  ): void {
    const lacking = new Map<string, ServerPlayer>()
    for (const player of players) {
      const key = player.who.isBot ? undefined : this.keyOf(player.who.identity)
      if (rows.get(key ?? '')?.isLeft === false) {
        const slot = this.give(player, key, characters.get(key ?? ''))
        this.fieldSync?.add(player.seat, slot)
      } else if (player.who.isBot && player.leaveReason === undefined) {
        // A copy has no characters of bots, so only their saved fields remain.
        const slot = this.give(player)
        this.fieldSync?.adopt(player.seat, slot)
      } else if (key === undefined) {
        this.give(player)
        if (!player.who.isBot) this.#parts.dismiss(player, NOT_LOADED)
      } else lacking.set(key, player)
    }
    for (const key of characters.keys()) if (!this.#holders.has(key)) this.#parts.run.release(key)
    if (lacking.size > 0) this.#loadFirst(lacking)
  }

  #loadFirst(lacking: Map<string, ServerPlayer>): void {
    const { run, match, dismiss } = this.#parts
    const players = [...lacking.values()]
    for (const player of players) this.#serve(player)
    this.first = new FirstCharacters(lacking, {
      mayLoad: () => run.state === 'open' || run.state === 'inherited',
      load: (player, key, done) =>
        this.#load(player, key, (error) => {
          match.transaction.asServer(() => this.beforeJoin(player))
          done(error)
        }),
    })
    this.first.whenLoaded(() => {
      if (!match.isOver) for (const player of players) dismiss(player, NOT_LOADED)
    })
  }

  read(player: object): object {
    return this.#slotFor(player).value
  }

  change(players: readonly object[], edit: (...data: never[]) => unknown): unknown {
    const slots = players.map((player) => this.#slotFor(player))
    const { state } = this.#parts.run
    if (slots.some(({ isLeft }) => isLeft) || state === 'ending' || state === 'over') throw new LateCallError('change')
    // Two copies of one character would let a player trade with itself, and keep both sides.
    if (new Set(slots).size < slots.length) wrong('change got the same player twice.', 'Check that the players differ.')
    this.#parts.match.transaction.beforeWrite()
    if (this.#isEditing) wrong('change was called within change.', 'Pass all players to one call.')
    const { editor } = this.#parts.match.transaction
    const edits = slots.map((slot): Edit => ({ slot, before: slot.value, draft: new CharacterDraft(slot, editor) }))
    this.#isEditing = true
    try {
      const result = edit(...edits.map(({ draft }) => draft.data as never))
      if (isThenable(result)) {
        result.then(undefined, () => {})
        wrong('the function of change is async.', 'Wait first, and then call change.')
      }
      const changed = edits.map((one) => ({ ...one, data: this.#packEdit(one) }))
      const savedFields = this.#parts.fields.map(({ name }) => name)
      for (const { slot, draft, data } of changed) {
        draft.end(data, savedFields)
        this.#commitEdit(slot, data)
      }
      return result
    } finally {
      this.#isEditing = false
      for (const { draft } of edits) draft.fail()
    }
  }

  #commitEdit(slot: LoadedCharacter, data: CharacterData): void {
    if (!slot.set(data)) return
    slot.noteChange()
    this.fieldSync?.write(slot.player.seat)
  }

  #packEdit({ slot, before, draft }: Edit): CharacterData {
    const data: Record<string, unknown> = { ...draft.data }
    // The function may have changed the entity, too.
    const now = this.#refreshed(slot).value
    const changed: SavedField[] = []
    for (const field of this.#parts.fields) {
      const { name, type } = field
      if ((draftOf(data[name])?.unchanged ?? data[name]) === before[name] || equalPlain(data[name], before[name]))
        data[name] = now[name]
      else if (equalPlain(now[name], before[name]) || equalPlain(now[name], data[name])) changed.push(field)
      else
        wrong(
          `the function of change has changed both its ${name} and ${type.name}.${name}.`,
          'Change only one: they are the same.',
        )
    }
    return packChange(this.definition, changed, slot.data, data)
  }

  #slotFor(player: object): LoadedCharacter {
    this.first?.throwIfLacking(({ forRules }) => forRules === player)
    const slot =
      this.#slots.get(player) ??
      wrong('change got something that is no player of this room.', 'Pass only players of one room.')
    return this.#refreshed(slot)
  }

  #refreshed(slot: LoadedCharacter): LoadedCharacter {
    if (!slot.isLeft) this.fieldSync?.refresh(slot.player.seat)
    return slot
  }
}

function onceInRoom(log: Log): SlotParts['warn'] {
  const logged = new Set<string>()
  return (event, message) => {
    if (!logged.has(event)) log({ level: 'warn', event, message: `${message} This is logged once in a room.` })
    logged.add(event)
  }
}

function wrong(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}
