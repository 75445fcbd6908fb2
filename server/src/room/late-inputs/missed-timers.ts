/**
 * Makes `ranOut` true once for each reader of a `timer` field, although late inputs move ticks around.
 *
 * - A guessed tick may skip an entity's step. If the guess becomes final, the next step sees the timers that ran out in it.
 * - A late tick may start a timer that has run out by the present. Code that did not run those ticks sees that now.
 */
import type { Simulation, View } from '@tickmesh/shared/internal'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { COUNT } from '../state/state-change-validators.ts'
import type { OpenTicks } from './open-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'

const MAX_ROWS = 16_384

/** The entities whose steps are skipped since `fromTick`, and have missed the end of a timer. */
export const MISSED_TIMERS = table<{ readonly id: number; readonly fromTick: number }>({
  kind: 'missed-timer',
  lasts: 'session',
  fields: { id: COUNT, fromTick: COUNT },
  max: MAX_ROWS,
  forgetsOldest: true,
})

export class MissedTimers implements StateOwner {
  readonly state = MISSED_TIMERS
  /** The newest tick of the room in which a step was skipped, or a late tick has run. */
  lastIrregularTick = -2
  /** The tick in which an entity came back from a freeze in which it missed an end. `LeftOutTimerReaders` sets this. */
  backTickOf: ((id: number) => number | undefined) | undefined = undefined
  private readonly sim: Simulation
  private readonly seats: readonly (OpenTicks | undefined)[]
  private readonly rows = new ReplicatedTable(MISSED_TIMERS)
  /** Each entity's `fromTick` before the room resumed, which it did after `resumedTick`. */
  private readonly inherited = new Map<number, number>()
  private resumedTick = -2

  constructor(sim: Simulation, seats: readonly (OpenTicks | undefined)[]) {
    this.sim = sim
    this.seats = seats
  }

  /** `readerId` is the entity whose step or command runs in `tick`. `endTick` is before that. */
  has(readerId: number, entity: View, offset: number, endTick: number, tick: number): boolean {
    const { world, inputs } = this.sim
    if (tick > this.lastIrregularTick + 1) return false
    const reader = readerId > 0 ? this.recordOf(world.find(readerId)) : undefined
    const wasSkipped = endTick >= this.firstSkippedTick(readerId, reader, tick)
    const hasRunLate = reader !== undefined && reader.caughtUpTick >= tick
    const record = hasRunLate ? undefined : this.recordOf(entity)
    const isMissed = wasSkipped || (record?.caughtUpTick === tick && record.steps.hasEndedLate(offset, endTick))
    // Journals have neither guesses nor late ticks, so standbys and recordings get the result of this tick.
    if (isMissed) inputs.isRepeatable = false
    return isMissed
  }

  /** The first tick since the entity's last step that guesses have skipped, or else `tick`. */
  firstSkippedTickOf(id: number, tick: number): number {
    return this.firstSkippedTick(id, id > 0 ? this.recordOf(this.sim.world.find(id)) : undefined, tick)
  }

  private recordOf(view: View | undefined): SavedEntity | undefined {
    return view && this.seats[view.owner]?.find(view)
  }

  /** Returns `tick` if the entity has stepped in the tick before it. */
  private firstSkippedTick(id: number, entity: SavedEntity | undefined, tick: number): number {
    const fromTick = entity?.steps.skippedTo === tick - 1 ? entity.steps.skippedFrom : tick
    return fromTick === this.resumedTick + 1 ? (this.inherited.get(id) ?? fromTick) : fromTick
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    const { rows, seats, sim } = this
    const { tick } = sim.world
    if (rows.size > 0 && tick !== this.resumedTick)
      // Late ticks may have run the step, although guesses skip it again since then.
      for (const { id, fromTick } of rows.values())
        if (this.firstSkippedTickOf(id, tick + 1) !== fromTick) rows.delete(id)
    for (let seat = 1; this.lastIrregularTick === tick && seat < seats.length; seat++)
      for (let i = 0; i < (seats[seat]?.count ?? 0); i++) this.noteEntity(seats[seat]?.entities[i] as SavedEntity, tick)
    rows.note(notes, which)
  }

  private noteEntity(entity: SavedEntity, tick: number): void {
    const { id, ints, row } = entity.view
    const offsets = entity.type.timers?.offsets
    if (entity.steps.skippedTo !== tick) return
    const fromTick = this.firstSkippedTick(id, entity, tick + 1)
    if (this.backTickOf?.(id) === fromTick && this.rows.get(id)?.fromTick !== fromTick) this.rows.set({ id, fromTick })
    if (offsets === undefined) return
    for (let n = 0; n < offsets.length && this.rows.get(id)?.fromTick !== fromTick; n++) {
      const endTick = ints[(offsets[n] as number) + row] as number
      if (endTick >= fromTick && endTick <= tick) this.rows.set({ id, fromTick })
    }
  }

  adopt({ stateTables, match }: ResumeContext): void {
    this.resumedTick = this.lastIrregularTick = match.tick
    for (const row of stateTables.rowsOf(MISSED_TIMERS)) {
      this.rows.set(row)
      this.inherited.set(row.id, row.fromTick)
    }
  }
}
