/**
 * Catches the game's code where no tick does. Snapshots run `interest` and `motion`, and leave whenever a journal or a
 * standby answers, a timer fires, or the room migrates or closes. So the guard stands around the code that makes them,
 * and around the features, rather than at each of these entries.
 *
 * The caller may be in the middle of a protocol, so the room does not fail at once. Its next tick throws the error.
 */
import { failureLine } from '../../log/game-error-log-line.ts'
import type { TickHandle } from '../../tick/tick-loop.ts'
import type { Match } from './match.ts'
import type { RoomOptions } from './room-options.ts'

export class RoomGuard {
  readonly #match: Pick<Match, 'inTick' | 'isOver'>
  readonly #handle: Pick<TickHandle, 'wake'>
  readonly #options: Pick<RoomOptions, 'id' | 'log'>
  #failure: { readonly error: unknown } | undefined

  constructor(match: Pick<Match, 'inTick' | 'isOver'>, handle: Pick<TickHandle, 'wake'>, options: RoomOptions) {
    this.#match = match
    this.#handle = handle
    this.#options = options
  }

  /** The room must make no more snapshots, because it does not know what the interrupted one has sent. */
  get hasFailed(): boolean {
    return this.#failure !== undefined
  }

  /** Call this in a `catch`. While a tick changes the world, it throws the error again, so that the tick is undone. */
  caught(error: unknown): void {
    if (this.#match.inTick && !this.#match.isOver) throw error
    this.failLater(error)
  }

  /** For a caller that must not throw, even in a tick. That tick fails before its copies get it. */
  failLater(error: unknown): void {
    if (this.#match.isOver) return this.#log(error)
    if (this.#failure !== undefined) return
    this.#failure = { error }
    this.#handle.wake()
  }

  /** Only the tick may call this. */
  throwIfFailed(): void {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure.error
  }

  /** Call this when no more ticks will run. */
  end(): void {
    if (this.#failure !== undefined) this.#log(this.#failure.error)
  }

  #log(error: unknown): void {
    const { id, log } = this.#options
    const problem = `the code of the room "${id}" threw an error after its last tick, so clients may lack its last snapshot. The cause`
    log(failureLine('room-failed', problem, error, { room: id }))
  }
}
