/**
 * Loads the characters of a match that began before its game had any. Its players must join anew, and their `onLeave` needs
 * the real characters. So the room runs no rule until the loads are done, however long the database is away.
 */
import { NetError } from '@tickmesh/shared'
import type { ServerPlayer } from '../../room/players/player.ts'

interface FirstCharactersParts {
  /** Gives the player its character, and calls `done`, with the error if that has failed. */
  load(player: ServerPlayer, key: string, done: (error?: NetError) => void): void
  /** False once the room needs a tick to go on with its save session. */
  mayLoad(): boolean
}

export class FirstCharacters {
  readonly #parts: FirstCharactersParts
  /** The players who lack their character, by its key. */
  readonly #lacking: Map<string, ServerPlayer>
  /** Undefined once the loads are done. */
  #waiters: (() => void)[] | undefined = []

  constructor(lacking: Map<string, ServerPlayer>, parts: FirstCharactersParts) {
    this.#lacking = lacking
    this.#parts = parts
    // Two such rooms may need the same characters. If both lock them in one order, they cannot wait for each other.
    this.#load([...lacking.keys()].sort())
  }

  #load(keys: readonly string[]): void {
    const [key = '', ...later] = keys
    const player = this.#lacking.get(key)
    if (player === undefined || !this.#parts.mayLoad()) return this.finish()
    this.#parts.load(player, key, (error) => {
      if (error === undefined) this.#lacking.delete(key)
      this.#load(error?.code === 'NOT_READY' ? keys : later)
    })
  }

  /** Ends the wait, also if the room closes during it. */
  finish(): void {
    const waiters = this.#waiters ?? []
    this.#waiters = undefined
    for (const waiter of waiters) waiter()
  }

  get isLoading(): boolean {
    return this.#waiters !== undefined
  }

  whenLoaded(then: () => void): void {
    if (this.#waiters === undefined) then()
    else this.#waiters.push(then)
  }

  left(player: ServerPlayer, key: string): void {
    if (this.#lacking.get(key) === player) this.#lacking.delete(key)
  }

  /** Throws if the player's character is not loaded. That undoes the call, so the room keeps what it would have paid. */
  throwIfLacking(isPlayer: (player: ServerPlayer) => boolean): void {
    for (const [key, player] of this.#lacking)
      if (isPlayer(player))
        throw new NetError(
          'NOT_READY',
          `this match began before the game had characters, and "${key}" could not be loaded.`,
          'The call has changed nothing. If it owed that player something, edit the character.',
        )
  }
}
