/**
 * Drops the presses that have made a step or its command throw, and then lets that player's button wait as `BackOff` says.
 * A dropped press stays counted in the world, so its client is corrected, and does not repeat it.
 */
import type { Simulation } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../players/player.ts'
import { BackOff } from './back-off.ts'
import type { Culprit } from './culprit.ts'

/** The presses of one seat that the running tick does without. */
interface Dropped {
  /** By button. */
  readonly counts: Int32Array
  /** The keys of the culprits that have thrown with these presses, and not without them. */
  readonly culprits: Set<Culprit['key']>
}

export class PressFilter {
  readonly #sim: Simulation
  readonly #players: readonly ServerPlayer[]
  readonly #buttons: BackOff<string>
  readonly #dropped = new Map<number, Dropped>()
  /** By seat: the entity whose step was last left out, and in which tick. */
  readonly #frozen: Int32Array
  readonly #frozenTicks: Int32Array
  #lastFrozenTick = -1

  constructor(sim: Simulation, players: readonly ServerPlayer[]) {
    this.#sim = sim
    this.#players = players
    this.#buttons = new BackOff(sim.game.tickRate)
    this.#frozen = new Int32Array(sim.game.seatRows)
    this.#frozenTicks = new Int32Array(sim.game.seatRows).fill(-1)
  }

  /** Call this when a player's input for a tick is resolved. */
  filter(player: ServerPlayer, tick: number): void {
    if (this.#buttons.size === 0 || !this.#sim.inputs.hasPress(player.seat)) return
    const counts = this.#countsOf(player.seat)
    for (const [button, count] of counts.entries()) {
      if (count === 0 || !this.#buttons.waits(keyOf(player, button), tick)) continue
      counts[button] = 0
      countRefused(player, count)
    }
  }

  /** Takes the player's presses out of a tick that does not run. */
  refuse(player: ServerPlayer): void {
    const counts = this.#countsOf(player.seat)
    for (const count of counts) countRefused(player, count)
    counts.fill(0)
  }

  /** The next run does without the seat's presses. */
  drop(seat: number, { key }: Culprit): void {
    const counts = this.#countsOf(seat)
    const dropped = this.#dropped.get(seat) ?? { counts: counts.slice(), culprits: new Set() }
    this.#dropped.set(seat, dropped)
    dropped.culprits.add(key)
    counts.fill(0)
  }

  /** Call this when the culprit itself is left out. The player's other entities get a press that was not at fault. */
  giveBack({ key }: Culprit): void {
    for (const [seat, { counts, culprits }] of this.#dropped) {
      if (!culprits.delete(key) || culprits.size > 0) continue
      this.#countsOf(seat).set(counts)
      this.#dropped.delete(seat)
    }
  }

  noteFrozen(entity: number, seat: number, tick: number): void {
    if (seat === 0) return
    this.#frozen[seat] = entity
    this.#frozenTicks[seat] = Math.max(tick, this.#frozenTicks[seat] ?? 0)
    this.#lastFrozenTick = Math.max(tick, this.#lastFrozenTick)
  }

  /** Call this after the run that has not thrown. `hasRun` tells whether an entity has stepped in a late tick. */
  endTick(tick: number, hasRun?: (entity: number) => boolean): void {
    if (this.#buttons.size + this.#dropped.size === 0 && this.#lastFrozenTick < tick) return
    for (let i = 0; i < this.#players.length; i++) {
      const player = this.#players[i] as ServerPlayer
      const { seat, seated } = player
      if (!seated || !(this.#sim.inputs.hasPress(seat) || this.#dropped.has(seat))) continue
      // The presses stay in the tick, because a frozen bullet must not disarm its player's other entities.
      const isMissed = (this.#frozenTicks[seat] ?? -1) >= tick && hasRun?.(this.#frozen[seat] ?? 0) !== true
      this.#judge(player, tick, isMissed)
    }
    this.#dropped.clear()
    this.#buttons.forgetOld(tick)
  }

  #judge(player: ServerPlayer, tick: number, isMissed: boolean): void {
    const dropped = this.#dropped.get(player.seat)
    for (const [button, count] of (dropped?.counts ?? this.#countsOf(player.seat)).entries()) {
      if (count === 0) continue
      if (dropped !== undefined) this.#buttons.threw(keyOf(player, button), tick)
      else this.#buttons.forget(keyOf(player, button))
      if (dropped !== undefined || isMissed) countRefused(player, count)
    }
  }

  /** A view of the tick's inputs, with the number of presses of each button. */
  #countsOf(seat: number): Int32Array {
    const { length } = this.#sim.game.presses
    return this.#sim.inputs.pressed.subarray(seat * length, (seat + 1) * length)
  }
}

function keyOf({ id }: ServerPlayer, button: number): string {
  return `${button} ${id}`
}

function countRefused({ input: { buffer } }: ServerPlayer, presses: number): void {
  buffer.refusedPresses += presses
  buffer.sinceSnapshot.refused += presses
}
