/**
 * Follows what a room's game code asks of `timer` fields. All steps share one mark for an end (seen-timer.ts), but a step
 * that runs late, or that the server has left out, must also see the end that the others have seen without it. Only the
 * server knows of those steps, so this keeps their facts outside the world.
 */
import {
  isUnseenBySteps,
  type LateTimerClock,
  phase,
  type RowView,
  type Simulation,
  type TimerColumn,
  type TimerReads,
  type View,
} from '@tickmesh/shared/internal'

/** No input is this late, and a step that keeps throwing is tried again sooner. Older facts are forgotten. */
const KEPT_SECONDS = 60

interface TickRange {
  from: number
  to: number
}

export class RoomTimerReads implements TimerReads {
  hasReadTimeLeft = false
  late: LateTimerClock | undefined = undefined
  commandSender = 0
  readonly #sim: Simulation
  readonly #isInCommands: () => boolean
  /** For each timer, by the id of its entity: the tick in which the steps have first seen its newest end. */
  readonly #seenTicks = new Map<TimerColumn, Map<number, number>>()
  /** By the id of an entity, or `GAME_STEP`: the newest ticks in a row in which its step has not run. */
  readonly #missed = new Map<number, TickRange>()
  #forgotAtTick = 0

  constructor(sim: Simulation, isInCommands: () => boolean) {
    this.#sim = sim
    this.#isInCommands = isInCommands
  }

  isInRules(): boolean {
    return !phase.isInSteps && !this.#isInCommands()
  }

  seenBySteps(entity: RowView, column: TimerColumn, tick: number): void {
    // A late step has marked its copy of the past. It will run again on the present.
    if (entity.world !== this.#sim.world) return
    this.#forgetOld(tick)
    const ticks = this.#seenTicks.get(column) ?? new Map<number, number>()
    this.#seenTicks.set(column, ticks.set((entity as View).id, tick))
  }

  wasSeenWithout(entity: RowView, column: TimerColumn, tick: number): boolean {
    const { world, inputs } = this.#sim
    const { id, type } = entity as View
    const seenTick = this.#seenTicks.get(column)?.get(id)
    if (seenTick === undefined || (seenTick !== tick && !this.#isBackFrom(seenTick, tick))) return false
    // The step that saw the end was undone, or a newer end waits.
    const row = world.byName[type]?.rowOf(id) ?? -1
    if (row >= 0 && isUnseenBySteps(world.ints[column.offset + row] ?? 0, world.tick)) return false
    // Journals lack these facts, so standbys and recordings get the result of this tick.
    inputs.isRepeatable = false
    return true
  }

  /** True if the running step has missed `missedTick`, and `tick` is its first one since. */
  #isBackFrom(missedTick: number, tick: number): boolean {
    const missed = this.#missed.get(this.commandSender || this.#sim.context.stepping)
    return missed !== undefined && missed.to === tick - 1 && missed.from <= missedTick && missedTick <= missed.to
  }

  stepMissed(id: number, tick: number): void {
    this.#forgetOld(tick)
    const missed = this.#missed.get(id)
    if (missed === undefined) return void this.#missed.set(id, { from: tick, to: tick })
    if (tick < missed.from || tick > missed.to + 1) missed.from = tick
    missed.to = tick
  }

  stepGoesBack(id: number, tick: number): void {
    const missed = this.#missed.get(id)
    if (missed !== undefined) missed.to = Math.min(missed.to, tick - 1)
  }

  #forgetOld(tick: number): void {
    const oldestTick = tick - KEPT_SECONDS * this.#sim.game.tickRate
    if (this.#forgotAtTick > oldestTick) return
    this.#forgotAtTick = tick
    for (const [id, { to }] of this.#missed) if (to < oldestTick) this.#missed.delete(id)
    for (const ticks of this.#seenTicks.values())
      for (const [id, seenTick] of ticks) if (seenTick < oldestTick) ticks.delete(id)
  }
}
