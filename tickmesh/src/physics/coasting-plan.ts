/**
 * With `predict: 'near'`, distant bodies are drawn in the past, so their newest predicted ticks are never shown. In those
 * ticks, a body may coast: it skips the solver (docs/decisions/029). This plan holds each body's first coasting tick.
 * The plan changes only at a rollback, so simulating a tick twice between rollbacks gives the same result.
 */
import type { PartialPrediction, World } from '@tickmesh/shared/internal'
import { IntList } from './int-list.ts'

/** With fewer moving bodies, a tick is cheap, and stays exact. */
const MANY_BODIES = 12
const NEVER = 2 ** 30 - 1
const NOT_PLANNED = -1

interface DrawnBody {
  readonly id: number
  readonly lagTicks: number
  readonly wantedLagTicks: number
}

/** What the last display frame has drawn. */
interface DrawnBodies {
  readonly tables: readonly {
    /** Sorted by id. */
    readonly bodies: readonly DrawnBody[]
    readonly count: number
  }[]
}

export const coastingPlans = new WeakMap<World, CoastingPlan>()

export class CoastingPlan implements PartialPrediction {
  /** The newest simulated tick at the last display frame. */
  drawnTick = -NEVER
  /** In development, the tick of the next snapshot stays exact, so that diagnostics can compare the two. */
  isDiagnosed = false
  readonly #drawn: DrawnBodies
  readonly #snapshotTicks: number
  /** An older frame says nothing about what the next one needs. */
  readonly #staleTicks: number
  /** The entries of each table are sorted by id, and end at its place in `#ends`. */
  readonly #ids = new IntList()
  readonly #ends = new IntList()
  readonly #solvedUntil = new IntList()
  /** For each entry, the first tick in which it has coasted. */
  readonly #coastedFrom = new IntList()
  #inexactFrom = NEVER
  #rollbackEnd = -1

  constructor({ ticksPerSnapshot, tickRate }: World['game'], drawn: DrawnBodies) {
    this.#drawn = drawn
    this.#snapshotTicks = ticksPerSnapshot
    this.#staleTicks = Math.ceil(tickRate / 4)
  }

  beginRollback(from: number, to: number): void {
    this.#inexactFrom = NEVER
    this.#rollbackEnd = to
    this.#ids.length = this.#ends.length = this.#solvedUntil.length = this.#coastedFrom.length = 0
    if (Math.abs(to - this.drawnTick) > this.#staleTicks) return
    const leastTick = this.isDiagnosed ? from : 0
    const { tables } = this.#drawn
    for (let n = 0; n < tables.length; n++) {
      const { bodies, count } = tables[n] as DrawnBodies['tables'][number]
      for (let at = 0; at < count; at++) {
        const { id, lagTicks, wantedLagTicks } = bodies[at] as DrawnBody
        // The result must last until the next snapshot. A frame interpolates towards the tick after its moment.
        const until = Math.max(leastTick, to - Math.min(lagTicks, wantedLagTicks) + 1) + this.#snapshotTicks
        if (until >= to) continue
        this.#ids.push(id)
        this.#solvedUntil.push(until)
        this.#coastedFrom.push(NEVER)
      }
      this.#ends.push(this.#ids.length)
    }
  }

  isInexact(tick: number): boolean {
    return tick >= this.#inexactFrom
  }

  runsOutAt(tick: number): boolean {
    const { tables } = this.#drawn
    for (let n = 0; this.isInexact(tick) && n < tables.length; n++) {
      const { bodies, count } = tables[n] as DrawnBodies['tables'][number]
      for (let at = 0; at < count; at++) {
        const entry = this.entryOf(bodies[at]?.id ?? 0)
        // Up to two coasted ticks may show. Otherwise ordinary jitter would often cost a second rollback.
        const drawn = tick - (bodies[at]?.lagTicks ?? 0)
        if (entry !== NOT_PLANNED && drawn > (this.#coastedFrom.ints[entry] ?? NEVER)) return true
      }
    }
    return false
  }

  /** Only a rollback begins to coast, so a prediction that snapshots keep confirming stays exact. */
  appliesTo(tick: number, movingBodies: number): boolean {
    return this.isInexact(tick) || (tick <= this.#rollbackEnd && movingBodies >= MANY_BODIES)
  }

  entryOf(id: number): number {
    const ids = this.#ids.ints
    const ends = this.#ends
    for (let n = 0; n < ends.length; n++) {
      for (let low = n === 0 ? 0 : (ends.ints[n - 1] ?? 0), high = ends.ints[n] ?? 0; low < high;) {
        const middle = (low + high) >> 1
        if (ids[middle] === id) return middle
        if ((ids[middle] ?? 0) < id) low = middle + 1
        else high = middle
      }
    }
    return NOT_PLANNED
  }

  mayCoast(entry: number, tick: number): boolean {
    return entry !== NOT_PLANNED && tick > (this.#solvedUntil.ints[entry] ?? NEVER)
  }

  noteCoasting(entry: number, tick: number): void {
    this.#coastedFrom.ints[entry] = Math.min(this.#coastedFrom.ints[entry] ?? NEVER, tick)
    this.#inexactFrom = Math.min(this.#inexactFrom, tick)
  }
}
