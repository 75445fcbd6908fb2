/**
 * The client's side of late inputs. While its input is missing, the server guesses the player's entities. It takes that
 * back when the input arrives, so the client must not reconcile with a guess.
 */
import { type CompiledGame, type InputRing, NEUTRAL_HOLD_MS } from '@tickmesh/shared/internal'

/** A change of the input is a turn if the input had stayed the same for this many ticks. */
const CALM_TICKS = 3

export class LateInputTracker {
  /** For how many ticks the server waits for an input. 0: it guesses a late one for good. */
  waitTicks = 0
  /** True while snapshots arrive, but inputs have not for longer than the server waits. */
  isCutOff = false
  readonly #game: CompiledGame
  readonly #inputs: InputRing
  /** For each input's slot in the ring: the newest input up to it that is sent, rather than left out. */
  readonly #sentTicks: Int32Array
  /** The first of the snapshots in a row that were guesses. */
  #firstGuessTick = Number.POSITIVE_INFINITY

  constructor(game: CompiledGame, inputs: InputRing) {
    this.#game = game
    this.#inputs = inputs
    this.#sentTicks = new Int32Array(inputs.capacity)
  }

  made(tick: number, sentTick: number): void {
    this.#sentTicks[this.#inputs.find(tick)] = sentTick
  }

  /** Call this for each snapshot. `inputTick` is the newest input that it has. */
  isGuess(tick: number, inputTick: number): boolean {
    const slot = this.#inputs.find(tick)
    const lacksInput = inputTick >= 0 && inputTick < (slot < 0 ? tick : (this.#sentTicks[slot] ?? 0))
    const maxTicks = this.waitTicks + (NEUTRAL_HOLD_MS * this.#game.tickRate) / 1000
    // After an outage in both directions, the client has only just begun to make inputs again.
    const hasPlayed = this.isCutOff || this.#inputs.find(tick - (this.#game.tickRate >> 1)) >= 0
    this.isCutOff = this.waitTicks > 0 && lacksInput && tick - inputTick > maxTicks && hasPlayed
    // If all inputs are late for long, the player must still learn what others have done to it.
    const isAwaited = this.waitTicks > 0 && tick - Math.min(inputTick, this.#firstGuessTick) <= maxTicks
    const isGuess = lacksInput && isAwaited && this.#inputs.newestTick >= 0
    this.#firstGuessTick = isGuess ? Math.min(tick, this.#firstGuessTick) : Number.POSITIVE_INFINITY
    return isGuess
  }

  /** True if an input that a motion reads has just changed. Rivals would see a guess without it as a jump. */
  isTurn(tick: number): boolean {
    const inputs = this.#inputs
    const { rows } = inputs
    const now = inputs.rowOffset(inputs.find(tick))
    const before = inputs.rowOffset(inputs.find(tick - 1))
    const calm = inputs.rowOffset(inputs.find(tick - CALM_TICKS))
    for (let i = 0; i < inputs.levels; i++)
      if (this.#game.levels[i]?.shared && rows[now + i] !== rows[before + i] && rows[before + i] === rows[calm + i])
        return true
    return false
  }

  /** Returns the first tick from `tick` on that has an input. If there is none, it is later than the newest input. */
  inputFrom(tick: number): number {
    const inputs = this.#inputs
    let from = Math.max(tick, inputs.newestTick - inputs.capacity + 1)
    while (from <= inputs.newestTick && inputs.find(from) < 0) from++
    return from
  }
}
