/**
 * The new button presses of all players in one tick, and what their screens showed at that time. Buttons and directions
 * that players hold are in the world instead.
 */

import type { CompiledGame } from '../game/compiled-game.ts'
import { clearSlots } from '../platform/clear-slots.ts'
import type { View } from '../world/entity-view.ts'
import type { Lifetimes } from '../world/lifetimes.ts'
import type { ShotOrigin } from './lag-compensation/shot-origin.ts'

/** Number of integers that describe what a player's screen showed. STAMP_INTS in input-ring.ts explains them. */
export const STAMP_WIDTH = 3

export class TickInputs {
  /**
   * How often each button was pressed in this tick, at index `seat * game.presses.length + press`. Then follow the values
   * of these presses. They are not in the world, so no snapshot can show them to other players.
   */
  readonly pressed: Int32Array
  /** For each seat, how often its player has pressed buttons since it took the seat, including this tick. */
  readonly pressTotals: Int32Array
  /** For each seat with a press: how many ticks after the tick of its input the press is applied. */
  readonly lateTicks: Int32Array
  /** False if this tick's steps have used something that journals lack. Standbys and recordings then get its result. */
  isRepeatable = true
  /** True if these inputs come from a journal. */
  isReplayed = false
  readonly stamps: Int32Array
  /**
   * @internal For each seat, how long before the tick of its input the screen drew predicted entities, in 256ths of a tick.
   * It is -1 unless a press has reported it.
   */
  readonly frameLags: Int32Array
  /**
   * On a server: 1 for each seat with a direct bot. It sees riders of platforms and joined bodies in the past, and knows
   * no `lifetimes`. Journals lack this: a replay judges all seats that way, and has the result of each tick in which a
   * seat was judged otherwise.
   */
  readonly isDirectBot: Uint8Array
  /** Only on a server: what each seat knows of spawns and despawns. */
  lifetimes: readonly Lifetimes[] | undefined
  /** Where screens drew their own players. On a server, `onOrigin` adds what it believes of each entity that shoots. */
  origins: ShotOrigin | undefined
  /** @internal By seat: its origin, if the screen has blended rivals or was between two extrapolated ticks. Journals lack it. */
  readonly blends: (ShotOrigin | undefined)[] = []
  /** Called before a step gets an entity as its screen drew it. */
  onOrigin: ((entity: View) => void) | undefined
  readonly #presses: number

  constructor(game: CompiledGame) {
    this.#presses = game.presses.length
    const values = game.presses.reduce((sum, { values = [], perTick = 1 }) => sum + values.length * perTick, 0)
    this.pressed = new Int32Array(game.seatRows * (this.#presses + values))
    this.pressTotals = new Int32Array(game.seatRows)
    this.lateTicks = new Int32Array(game.seatRows)
    this.isDirectBot = new Uint8Array(game.seatRows)
    this.frameLags = new Int32Array(game.seatRows).fill(-1)
    this.stamps = new Int32Array(game.seatRows * STAMP_WIDTH).fill(-1)
  }

  clear(): void {
    this.pressed.fill(0)
    this.stamps.fill(-1)
    this.frameLags.fill(-1)
    clearSlots(this.blends)
  }

  setStamp(seat: number, older: number, newer: number, fraction: number): void {
    const at = seat * STAMP_WIDTH
    this.stamps[at] = older
    this.stamps[at + 1] = newer
    this.stamps[at + 2] = fraction
  }

  /** @internal Returns `lateTicks` of a seat that has a press. Journals lack it, so they need the result of this tick. */
  useLateTicks(seat: number): number {
    const lateTicks = this.lateTicks[seat] ?? 0
    if (lateTicks > 0) this.isRepeatable = false
    return lateTicks
  }

  lifetimesOf(seat: number): Lifetimes | undefined {
    return seat === 0 || this.isDirectBot[seat] === 1 ? undefined : this.lifetimes?.[seat]
  }

  hasPress(seat: number): boolean {
    for (let press = 0; press < this.#presses; press++)
      if ((this.pressed[seat * this.#presses + press] ?? 0) !== 0) return true
    return false
  }
}
