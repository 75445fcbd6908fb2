/**
 * Code that is left out after a throw misses the ticks in which `timer` fields run out. This records what it has missed,
 * so that `ranOut` is true in the tick in which that code runs again. A *reader* is an entity's step, the game's `step`,
 * or `onTick`.
 */
import { ticksUntilTimerEnds } from '@tickmesh/shared/internal'
import type { MissedTimers } from '../late-inputs/missed-timers.ts'
import type { Match } from '../match/match.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { COUNT } from '../state/state-change-validators.ts'

/** Stands for `onTick` in place of an entity's id, as `GAME_STEP` does for the game's `step`. */
export const ON_TICK = -2
const MAX_ROWS = 16_384
/** Late inputs can repeat or postpone a reader's first step, so its row stays this long after it is back. */
const KEPT_SECONDS = 60

export interface LeftOutReader {
  /** The reader's id, shifted so that it is never negative. */
  readonly key: number
  /** The first end of a timer that it has missed. */
  readonly fromTick: number
  /** The first tick in which it was no longer left out, or 0. */
  readonly backTick: number
}

export const LEFT_OUT_READERS = table<LeftOutReader>({
  kind: 'left-out-reader',
  lasts: 'world',
  fields: { key: COUNT, fromTick: COUNT, backTick: COUNT },
  max: MAX_ROWS,
  forgetsOldest: true,
})

export class LeftOutTimerReaders implements StateOwner {
  readonly state = LEFT_OUT_READERS
  readonly #match: Match
  readonly #late: MissedTimers | undefined
  readonly #rows = new ReplicatedTable(LEFT_OUT_READERS)
  /** The keys of the rows whose readers the running tick has left out. */
  readonly #leftOut = new Set<number>()
  /** No row needs an update before this tick. */
  #nextUpdateTick = 0
  /** Caches whether a timer runs out in this tick of the world. */
  #scannedTick = -1
  #hasEnd = false

  constructor(match: Match, late: MissedTimers | undefined) {
    this.#match = match
    this.#late = late
    if (late !== undefined) late.backTickOf = (id) => this.#rows.get(id - ON_TICK)?.backTick
  }

  get revision(): number {
    return this.#rows.revision
  }

  /** Call this in place of the reader. */
  noteLeftOut(reader: number): void {
    const { world } = this.#match.sim
    // `onTick` sees the world of the tick before. A step with an earlier tick is a late one, which was noted at its time.
    if (reader !== ON_TICK && world.tick !== this.#match.tick) return
    const key = reader - ON_TICK
    const row = this.#rows.get(key)
    if (row?.backTick !== 0) {
      // Guesses may have skipped the step just before, and even since it was last left out.
      const firstTick = this.#late?.firstSkippedTickOf(reader, world.tick) ?? world.tick
      if (world.tick !== this.#scannedTick) this.#hasEnd = ticksUntilTimerEnds(world, world.tick - 1) === 1
      this.#scannedTick = world.tick
      // The scan misses an end that late ticks add later. A row for each frozen entity would cost too much to cover that.
      if (reader > 0 && !this.#hasEnd && firstTick === world.tick) return
      this.#rows.set({ key, fromTick: row?.backTick === firstTick ? row.fromTick : firstTick, backTick: 0 })
    }
    this.#leftOut.add(key)
    this.#nextUpdateTick = 0
  }

  /** True if the running reader has just come back, and has missed `endTick`, which is before its `readerTick`. */
  hasMissed(reader: number, endTick: number, readerTick: number): boolean {
    const row = this.#rows.size > 0 ? this.#rows.get(reader - ON_TICK) : undefined
    if (row === undefined || endTick < row.fromTick) return false
    const { sim, tick } = this.#match
    const firstNewTick = reader === ON_TICK ? tick : (this.#late?.firstSkippedTickOf(reader, readerTick) ?? tick)
    if (firstNewTick !== (row.backTick || tick)) return false
    // Journals do not say what was left out, so standbys and recordings get the result of this tick.
    sim.inputs.isRepeatable = false
    return true
  }

  endTick(): void {
    const { game, tick } = this.#match
    if (this.#rows.size === 0 || tick < this.#nextUpdateTick) return
    const keptTicks = KEPT_SECONDS * game.tickRate
    this.#nextUpdateTick = tick + (this.#leftOut.size > 0 ? 1 : keptTicks)
    for (const row of this.#rows.values()) {
      if (row.backTick === 0 && !this.#leftOut.has(row.key)) this.#rows.set({ ...row, backTick: tick })
      else if (row.backTick > 0 && tick >= row.backTick + keptTicks) this.#rows.delete(row.key)
    }
    this.#leftOut.clear()
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#rows.note(notes, which)
  }

  adopt({ stateTables, match }: ResumeContext): void {
    // A world that has used up its ticks counts from the start again.
    for (const row of stateTables.rowsOf(LEFT_OUT_READERS))
      if (Math.max(row.fromTick, row.backTick) <= match.tick) this.#rows.set(row)
  }
}
