/** The character of one player, from its load until the player has left. */

import type { CloseReason } from '@tickmesh/shared'
import { describeThrown } from '@tickmesh/shared/internal'
import type { Log, LogLine } from '../../log/log-line.ts'
import type { Transaction } from '../../room/match/transaction.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { Hold } from '../../store/store-api.ts'
import type { SaveSession } from '../saves/save-session.ts'
import { type CharacterData, type Definition, packCharacter, type Values } from './character-data.ts'
import type { Owner } from './saved-field-sync.ts'

export interface SlotParts {
  readonly definition: Definition
  readonly run: SaveSession
  readonly match: { readonly transaction: Transaction }
  readonly log: Log
  warn(event: string, message: string): void
  /** Removes a player for good. */
  dismiss(player: ServerPlayer, reason: CloseReason): void
}

/** The characters for which the log has explained that scores stay. */
const explained = new WeakSet<Definition>()

export class LoadedCharacter implements Owner {
  readonly player: ServerPlayer
  data: CharacterData
  isLeft = false
  /** Set until the player is in, or the character changes. Before that, even a migrated row is not written. */
  loaded: (Hold & { readonly isChanged: boolean }) | undefined
  /** Undefined for a bot, whose character is not saved. */
  readonly key: string | undefined
  readonly #parts: SlotParts
  /** The serial number of the last transaction that has changed the character. */
  #changedIn = -1

  constructor(player: ServerPlayer, key: string | undefined, data: CharacterData, parts: SlotParts) {
    this.player = player
    this.data = data
    this.key = key
    this.#parts = parts
  }

  /** The running call has changed the character, by `change` or in a saved field. */
  noteChange(): void {
    const { transaction } = this.#parts.match
    this.#changedIn = transaction.serial
    transaction.madeDurableChange()
  }

  get isChangedInCall(): boolean {
    return this.#changedIn === this.#parts.match.transaction.serial
  }

  get value(): Values {
    return this.data.value
  }

  /** The save session gets the data when the running call commits. Returns false if the data is the same. */
  set(data: CharacterData): boolean {
    const before = this.data
    if (data === before) return false
    const { transaction } = this.#parts.match
    this.data = data
    transaction.onUndo(() => {
      this.data = before
    })
    transaction.onCommit(() => {
      this.checkBoards(Object.keys(before.content.boards?.scores ?? {}), data)
      this.#write(data)
    })
    return true
  }

  /** Makes a save of the character due at once, even if its data is the same. */
  saveNow(): void {
    this.#write(this.data, 0)
  }

  #write({ content } = this.data, withinMs?: number): void {
    this.loaded = undefined
    if (this.key !== undefined) this.#parts.run.write(this.key, content, withinMs)
  }

  /** `before` names the leaderboards in which the character had a score. */
  checkBoards(before: readonly string[], { boardProblem, content } = this.data): void {
    if (this.key === undefined) return
    if (boardProblem !== undefined)
      return this.#parts.warn('score-left-out', `the row "${this.key}" is saved without a score: ${boardProblem}`)
    const { scores = {}, deleted } = content.boards ?? {}
    const kept = before.find((board) => !Object.hasOwn(scores, board) && deleted?.includes(board) === false)
    if (kept === undefined || explained.has(this.#parts.definition)) return
    explained.add(this.#parts.definition)
    const message = `\`boards\` no longer returns a player's score in "${kept}", so the entry stays. To delete it, return null as the score.`
    this.#parts.log({ level: 'warn', event: 'score-kept', message })
  }

  take(values: Values): void {
    this.set(packCharacter(this.#parts.definition, { ...this.value, ...values }, this.data.removed, this.data))
  }

  /** Another shard reads the fields of the players who are in the room, but not of those who are still joining. */
  mayWait(): boolean {
    if (this.key !== undefined) this.#parts.run.write(this.key)
    return this.player.seated
  }

  joined(): void {
    if (this.loaded?.isChanged === true) this.#write()
    this.loaded = undefined
  }

  leave(): void {
    this.isLeft = true
    if (this.loaded !== undefined) this.#parts.run.add(this.loaded)
    this.loaded = undefined
  }
}

export function refusedLine(key: string, { id }: ServerPlayer, error: unknown): LogLine {
  return {
    level: 'error',
    event: 'character-refused',
    message: `the row "${key}" was refused: ${describeThrown(error)}`,
    player: id,
  }
}
