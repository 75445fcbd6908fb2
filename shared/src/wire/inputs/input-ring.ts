/**
 * Keeps the inputs of one player in the newest ticks. All memory is allocated at the start. When the ring is full, a
 * new tick overwrites the oldest one.
 */
import { FULL_TEXTS } from '#texts'
import { assert } from '../../errors/error.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import type { PressLog } from '../../presses/compiled-press.ts'
import type { ShotOrigin } from '../../sim/lag-compensation/shot-origin.ts'

/**
 * A view stamp says which moment the player's screen showed, in three integers: [older tick, newer tick, fraction].
 * - Usually, the screen was `fraction`/256 of the way between the snapshots of these ticks.
 * - If both ticks are equal, it was `fraction` ticks after that snapshot.
 * - If the older tick is -1, there is no stamp.
 */
export const STAMP_INTS = 3
/** Index of the view stamp for the whole tick. After it, there is one view stamp for each kind of press. */
export const TICK_STAMP = 0

export class InputRing {
  readonly capacity: number
  /**
   * Number of integers in `rows` for each tick: first the state of each button and direction, then for each kind of
   * press how often it has happened so far.
   */
  readonly width: number
  /** How many of them are buttons and directions that players hold (`game.levels`), and how many are kinds of presses. */
  readonly levels: number
  readonly presses: number
  /** Number of integers in `stamps` for each tick. */
  readonly stampWidth: number
  /** For each place in the ring, the tick that is stored there, or -1. */
  readonly ticks: Int32Array
  /** The inputs of all stored ticks, with `width` integers for each. */
  readonly rows: Int32Array
  readonly stamps: Int32Array
  /** For each place in the ring, where the screen drew the player. Only inputs that may shoot have that. */
  readonly origins: (ShotOrigin | undefined)[]
  newestTick = -1
  /** The press counters of the first stored tick are at least this high. 0 for a new player. */
  readonly baseCounters: Int32Array
  /** Undefined if no press of the game has values. */
  readonly pressLog: PressLog | undefined
  readonly #mask: number

  /** `capacity` must be a power of two, and at least 16. */
  constructor(game: CompiledGame, capacity = 128) {
    assert(
      capacity >= 16 && (capacity & (capacity - 1)) === 0,
      FULL_TEXTS && 'the capacity of an input ring must be a power of two, and at least 16',
    )
    this.capacity = capacity
    this.#mask = capacity - 1
    this.levels = game.levels.length
    this.presses = game.presses.length
    this.width = game.inputWidth
    this.stampWidth = STAMP_INTS * (1 + this.presses)
    this.ticks = new Int32Array(capacity).fill(-1)
    this.rows = new Int32Array(capacity * this.width)
    this.stamps = new Int32Array(capacity * this.stampWidth).fill(-1)
    this.origins = Array(capacity)
    this.baseCounters = new Int32Array(this.presses)
    this.pressLog = game.pressValues?.log(game.presses, capacity)
  }

  find(tick: number): number {
    const slot = tick & this.#mask
    return tick >= 0 && this.ticks[slot] === tick ? slot : -1
  }

  /**
   * Returns the place of `tick` in the ring. If the tick is new, its inputs are cleared first. Returns -1 if the tick
   * is too old.
   */
  slotFor(tick: number): number {
    const slot = tick & this.#mask
    if (tick >= 0 && this.ticks[slot] === tick) return slot
    if (tick < 0 || tick <= this.newestTick - this.capacity) return -1
    this.ticks[slot] = tick
    if (tick > this.newestTick) this.newestTick = tick
    // For so few values, a loop is faster than fill().
    for (let at = slot * this.width, end = at + this.width; at < end; at++) this.rows[at] = 0
    for (let at = slot * this.stampWidth, end = at + this.stampWidth; at < end; at++) this.stamps[at] = -1
    this.origins[slot] = undefined
    return slot
  }

  rowOffset(slot: number): number {
    return slot * this.width
  }

  /**
   * Returns where a view stamp starts in `stamps`. `which` is TICK_STAMP, or 1 + the index of the press in the game's
   * `presses`.
   */
  stampOffset(slot: number, which: number): number {
    return slot * this.stampWidth + which * STAMP_INTS
  }

  setStamp(slot: number, which: number, olderTick: number, newerTick: number, fraction: number): void {
    const at = this.stampOffset(slot, which)
    this.stamps[at] = olderTick
    this.stamps[at + 1] = newerTick
    this.stamps[at + 2] = fraction
  }

  newestCounter(index: number): number {
    const slot = this.find(this.newestTick)
    if (slot < 0) return this.baseCounters[index] ?? 0
    return this.rows[slot * this.width + this.levels + index] ?? 0
  }

  /** Removes all ticks, but keeps the base counters. */
  clear(): void {
    this.ticks.fill(-1)
    this.newestTick = -1
  }
}
