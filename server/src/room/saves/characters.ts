/** The characters of a room's players: loads each before `onJoin`, lets the rules change it, and frees it after `onLeave`. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { CHARACTERS, type CharacterAccess } from '@tickmesh/shared/internal'
import { isThenable } from '../../log/call-guarded.ts'
import type { Log } from '../../log/log-line.ts'
import { accountOf, isStorableName } from '../../store/account.ts'
import type { Content } from '../../store/store-api.ts'
import type { ServerPlayer } from '../players/player.ts'
import { LateCallError } from '../rules/late-call.ts'
import { type CharacterData, type Definition, nameOf, packCharacter, unpackCharacter } from './character-data.ts'
import type { RowLoads } from './row-loads.ts'
import type { Run } from './run.ts'
import type { SavedRow } from './run-state.ts'

export interface CharacterParts {
  readonly run: Run
  readonly loads: RowLoads
  readonly log: Log
  /** Removes a player for good. */
  dismiss(player: ServerPlayer, reason: CloseReason): void
}

interface Slot {
  readonly player: ServerPlayer
  /** Undefined for a bot, whose character is not saved. */
  readonly key: string | undefined
  data: CharacterData
  isLeft: boolean
}

const REPLACED: CloseReason = {
  code: 'REPLACED',
  message: 'You play with this account somewhere else now, perhaps in another tab. Continue there.',
}
const NO_ACCOUNT: CloseReason = {
  code: 'UNAUTHENTICATED',
  message:
    'This game saves its players, but you have no account. The identity, or its `id`, must be a number, or a text of 1 to 200 letters.',
}
const NOT_LOADED: CloseReason = { code: 'ROOM_LOST', message: 'The game saves its players from now on. Join again.' }

export class Characters implements CharacterAccess {
  readonly definition: Definition
  readonly #parts: CharacterParts
  /** By the `player` of the rules. A slot outlasts the stay, so that an `async` `onLeave` can still read it. */
  readonly #slots = new WeakMap<object, Slot>()
  /** By key: the players who have their character, and those who wait for it. */
  readonly #holders = new Map<string, ServerPlayer>()
  readonly #waiting = new Map<string, ServerPlayer>()
  #isEditing = false

  constructor(definition: Definition, parts: CharacterParts) {
    this.definition = definition
    this.#parts = parts
  }

  /** Undefined if the identity has no account. */
  keyOf(identity: unknown): string | undefined {
    const account = accountOf(identity) ?? ''
    return isStorableName(account) ? `player:${nameOf(this.definition)}:${account}` : undefined
  }

  /** Throws UNAUTHENTICATED if a person cannot have a character. */
  checkAccount(identity: unknown): void {
    if (this.keyOf(identity) === undefined) throw new NetError(NO_ACCOUNT.code, NO_ACCOUNT.message, '')
  }

  /** Removes the players of this account. Returns whether there was one. */
  replace(key: string | undefined): boolean {
    const earlier = [this.#holders, this.#waiting].flatMap((players) => players.get(key ?? '') ?? [])
    for (const player of earlier) this.#parts.dismiss(player, REPLACED)
    return earlier.length > 0
  }

  load(player: ServerPlayer): void {
    const { run, loads, log, dismiss } = this.#parts
    const { identity, isBot } = player.who
    const key = isBot ? undefined : this.keyOf(identity)
    if (key === undefined) return this.#give(player, undefined, null)
    this.replace(key)
    this.#waiting.set(key, player)
    const failed = ({ reason }: NetError) => dismiss(player, reason)
    loads.start({
      key,
      account: accountOf(identity),
      failed,
      taken: ({ hold, version, data }) => {
        try {
          const loaded = unpackCharacter(this.definition, version, data)
          run.add({ key, hold }, loaded.content)
          if (loaded.content.data !== data || loaded.content.version !== version) run.write(key, loaded.content)
          this.#waiting.delete(key)
          this.#give(player, key, loaded)
        } catch (error) {
          const refusal = error instanceof NetError ? error : new NetError('INTERNAL', 'the game has an error.', '')
          run.add({ key, hold })
          log({
            level: 'error',
            event: 'character-refused',
            message: `the row "${key}" was refused: ${error}`,
            player: player.id,
          })
          failed(refusal)
        }
      },
    })
  }

  isLoaded({ forRules }: ServerPlayer): boolean {
    return this.#slots.has(forRules)
  }

  #give(player: ServerPlayer, key: string | undefined, data: CharacterData | null): void {
    const { forRules } = player
    this.#slots.set(forRules, { player, key, data: data ?? unpackCharacter(this.definition, 0, null), isLeft: false })
    Object.defineProperty(forRules, CHARACTERS, { value: this })
    if (key !== undefined) this.#holders.set(key, player)
  }

  /** Call this after `onLeave`, and for a player who did not get in. */
  release(player: ServerPlayer): void {
    const key = this.keyOf(player.who.identity) ?? ''
    const slot = this.#slots.get(player.forRules)
    if (slot !== undefined) slot.isLeft = true
    if (this.#waiting.get(key) === player && this.#waiting.delete(key)) this.#parts.loads.cancel(key)
    if (this.#holders.get(key) === player && this.#holders.delete(key)) this.#parts.run.release(key)
  }

  /** Migrates a row of another shard. Throws if this server cannot read it. */
  contentOf({ version, data }: Content): Content {
    return unpackCharacter(this.definition, version, data).content
  }

  /** Gives the players of another shard their characters, and frees those whose players were still joining. */
  restore(players: readonly ServerPlayer[], rows: ReadonlyMap<unknown, SavedRow>): void {
    for (const player of players) {
      const key = player.who.isBot ? undefined : this.keyOf(player.who.identity)
      const row = rows.get(key ?? '')
      if (row?.isLeft === false) this.#give(player, key, unpackCharacter(this.definition, row.version, row.data))
      else {
        this.#give(player, undefined, null)
        if (!player.who.isBot) this.#parts.dismiss(player, NOT_LOADED)
      }
    }
    for (const { key } of rows.values())
      if (key.startsWith('player:') && !this.#holders.has(key)) this.#parts.run.release(key)
  }

  read(player: object): object {
    return this.#slotOf(player).data.value
  }

  change(players: readonly object[], edit: (...data: never[]) => unknown): unknown {
    const slots = players.map((player) => this.#slotOf(player))
    const { state } = this.#parts.run
    if (slots.some(({ isLeft }) => isLeft) || state === 'ending' || state === 'over') throw new LateCallError('change')
    // Two copies of one character would let a player trade with itself, and keep both sides.
    if (new Set(slots).size < slots.length) wrong('change got the same player twice.', 'Check that the players differ.')
    if (this.#isEditing) wrong('change was called within change.', 'Pass all players to one call.')
    const copies: object[] = slots.map(({ data }) => JSON.parse(data.content.data))
    this.#isEditing = true
    try {
      const result = edit(...(copies as never[]))
      if (isThenable(result)) {
        result.then(undefined, () => {})
        wrong('the function of change is async.', 'Wait first, and then call change.')
      }
      const changed = slots.map((slot, at) => ({ slot, data: packCharacter(this.definition, copies[at] ?? {}) }))
      for (const { slot, data } of changed) {
        if (data.content.data === slot.data.content.data) continue
        slot.data = data
        if (slot.key !== undefined) this.#parts.run.write(slot.key, data.content)
      }
      return result
    } finally {
      this.#isEditing = false
    }
  }

  #slotOf(player: object): Slot {
    return (
      this.#slots.get(player) ??
      wrong('change got something that is no player of this room.', 'Pass only players of one room.')
    )
  }
}

function wrong(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}
