/**
 * The client's side of late inputs. While its input is missing, the server guesses the player's entities. It takes that
 * back when the input arrives, so the client must not reconcile with a guess.
 */
import { type CompiledGame, type InputRing, NEUTRAL_HOLD_MS, REPEAT_MS } from '@tickmesh/shared/internal'

/** A change of the input is a turn if the input had stayed the same for this many ticks. */
const CALM_TICKS = 3
/** Turns are sent at once for this many ticks after a guess. On a path without any, they would only cost the server. */
const ALERT_TICKS = 4_000
/** More than a client can be ahead of a snapshot, or behind it. */
const KEPT_TICKS = 256

const rowOf = (tick: number, inputs: InputRing): number => inputs.rowOffset(inputs.find(tick))

export class LateInputTracker {
  /** For how many ticks the server waits for an input. 0: it guesses a late one for good. */
  waitTicks = 0
  /** True while snapshots arrive, but inputs have not for longer than the server waits. They are then not predicted. */
  isCutOff = false
  /** True if the newest snapshot has ended guesses that went on for seconds, and for longer than the server waits. */
  hasWaitedInVain = false
  /** The skipped tick in which the server releases the player's efforts; -1: none. */
  releaseTick = -1
  /** The newest tick in which a step of the player has had an effect, such as an event, without a press. */
  effectTick = Number.NEGATIVE_INFINITY
  readonly #game: CompiledGame
  /** For each tick with an input: the newest input up to it that is sent, rather than left out. */
  readonly #sentTicks = new Int32Array(KEPT_TICKS)
  /** The ticks whose snapshots are guesses, each at its own remainder. */
  readonly #guessedTicks = new Int32Array(KEPT_TICKS).fill(-1)
  /** The first of the snapshots in a row that were guesses. */
  #firstGuessTick = Number.POSITIVE_INFINITY
  /** The longest delay of an input in those. */
  #stallTicks = 0
  #alertUntilTick = -1

  constructor(game: CompiledGame) {
    this.#game = game
  }

  /** An input that is this many ticks late may still run in its own tick, because the one before may hold until the wait begins. */
  get openTicks(): number {
    return this.waitTicks && this.waitTicks + Math.floor((NEUTRAL_HOLD_MS * this.#game.tickRate) / 1000)
  }

  made(tick: number, sentTick: number): void {
    this.#sentTicks[tick % KEPT_TICKS] = sentTick
  }

  /** The client skips ticks after the input of `sentTick`. The server repeats that one for a short time. */
  skipped(sentTick: number): void {
    if (this.waitTicks > 0) this.releaseTick = sentTick + Math.floor((REPEAT_MS * this.#game.tickRate) / 1000) + 1
  }

  /** The server needs no input of an idle player. So a guess before the idle period and one after it are not in a row. */
  idled(): void {
    this.#firstGuessTick = Number.POSITIVE_INFINITY
  }

  /** `inputTick` is the newest input that the snapshot has. */
  onSnapshot(tick: number, inputTick: number, inputs: InputRing): void {
    const { tickRate } = this.#game
    const sentTick = inputs.find(tick) < 0 ? tick : (this.#sentTicks[tick % KEPT_TICKS] ?? 0)
    const lacksInput = this.waitTicks > 0 && inputs.newestTick >= 0 && inputTick >= 0 && inputTick < sentTick
    const maxTicks = this.openTicks
    // After an outage in both directions, the client has only just begun to make inputs again.
    const hasPlayed = this.isCutOff || inputs.find(tick - (tickRate >> 1)) >= 0
    this.isCutOff = lacksInput && tick - inputTick > maxTicks && hasPlayed
    // If all inputs are late for long, the player must still learn what others have done to it. Catching up can take as
    // long as the stall.
    this.#stallTicks = tick > this.#firstGuessTick ? Math.max(this.#stallTicks, tick - inputTick) : 0
    const isGuess = lacksInput && tick - Math.min(inputTick, this.#firstGuessTick + this.#stallTicks) <= maxTicks
    const guessedTicks = tick - this.#firstGuessTick + this.#game.ticksPerSnapshot
    // Short stalls in a row, with slow catch-ups between them, have lost no input.
    const hasLostInputs = lacksInput || this.#stallTicks > this.waitTicks
    this.hasWaitedInVain = !isGuess && hasLostInputs && guessedTicks >= Math.max(tickRate, this.waitTicks)
    this.#firstGuessTick = isGuess ? Math.min(tick, this.#firstGuessTick) : Number.POSITIVE_INFINITY
    this.#guessedTicks[tick % KEPT_TICKS] = isGuess ? tick : -1
    if (isGuess) this.#alertUntilTick = tick + ALERT_TICKS
  }

  /** True if the server will take back what this tick's snapshot has of the player's entities. */
  isGuess(tick: number): boolean {
    return this.#guessedTicks[tick % KEPT_TICKS] === tick
  }

  confirm(tick: number): void {
    this.#guessedTicks[tick % KEPT_TICKS] = -1
  }

  /** The server cannot take back an effect of a held input. So one does not hold while it may cause any, as in automatic fire. */
  mayCauseEffect(tick: number, inputs: InputRing): boolean {
    const { levels, tickRate } = this.#game
    const row = rowOf(tick, inputs)
    for (let i = 0; i < levels.length && tick - this.effectTick < tickRate; i++)
      if (inputs.rows[row + i] !== levels[i]?.field.initial) return true
    return false
  }

  /** True if an input that a motion reads has just changed. Rivals would see a guess without it as a jump. */
  isTurn(tick: number, inputs: InputRing): boolean {
    const { rows } = inputs
    const now = rowOf(tick, inputs)
    const before = rowOf(tick - 1, inputs)
    const calm = rowOf(tick - CALM_TICKS, inputs)
    for (let i = 0; i < inputs.levels && tick < this.#alertUntilTick; i++)
      if (this.#game.levels[i]?.shared && rows[now + i] !== rows[before + i] && rows[before + i] === rows[calm + i])
        return true
    return false
  }
}
