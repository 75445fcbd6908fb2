/** Logs what each run of a step changes, undoes it, and at the end applies the changes on which all runs agree. */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  EVENT_INDEX,
  EVENT_KEY,
  FLAG_DEAD,
  HEADER_COUNTS,
  phase,
  type RowView,
  type Simulation,
  type Table,
  type View,
  type World,
  type WorldUndo,
} from '@tickmesh/shared/internal'
import type { RefutedChanges } from './refuted-changes.ts'
import { SPAWN, TrialValues, traitsOf } from './trial-values.ts'

export class TrialOutcomes implements WorldUndo {
  readonly #sim: Simulation
  readonly #refuted: RefutedChanges
  readonly #values = new TrialValues()
  /** The logged rows, and where the values of each begin in `#values`. */
  readonly #tables: Table[] = []
  readonly #rows: number[] = []
  readonly #starts: number[] = []
  #rowCount = 0
  /** 1 for each logged row, at the offset of its id. */
  readonly #isLogged: Uint8Array
  #runs = 0
  /** The events that every run has emitted. One that a run has left out gets the index -1. */
  readonly #events: number[] = []
  #eventsEnd = 0
  /** For each type, the object of a spawn that was undone. The next run uses it again. */
  readonly #spareViews: (View | undefined)[] = []
  // What the simulation had before the first run.
  #eventCount = 0
  #draws = 0
  #spawned = 0
  readonly #emitted: Uint8Array
  #onDespawn: World['onDespawn']

  constructor(sim: Simulation, refuted: RefutedChanges) {
    this.#refuted = refuted
    this.#sim = sim
    this.#isLogged = new Uint8Array(sim.game.worldInts)
    this.#emitted = sim.context.emitted.slice()
  }

  begin(): void {
    const { world, context, events, game } = this.#sim
    this.#runs = this.#rowCount = this.#eventsEnd = this.#values.count = 0
    // A write changes the draft of a list in place, and only a sealed list stays as it is.
    world.seal()
    for (let at = 0; at < game.seatBase; at++) this.#values.add(world, at, SPAWN)
    this.#eventCount = events.count(world.tick)
    this.#draws = context.draws
    this.#spawned = context.spawned[context.seat] as number
    this.#emitted.set(context.emitted)
    this.#onDespawn = world.onDespawn
    world.onDespawn = undefined
    // Only writes outside of steps are reported, because a server undoes its steps by a copy of the whole world.
    world.undo = this
    phase.isInSteps = false
  }

  writing(view: RowView): void {
    if (view._type && view.ints === view.world.ints) this.writingRow(view._type.index, view.row)
  }

  writingRow(index: number, row: number): void {
    const { world } = this.#sim
    const table = world.table(index)
    const { type } = table
    if (this.#isLogged[type.base + row] === 1) return
    this.#isLogged[type.base + row] = 1
    this.#tables[this.#rowCount] = table
    this.#rows[this.#rowCount] = row
    this.#starts[this.#rowCount++] = this.#values.count
    const isNew = row >= (this.#values.raws[HEADER_COUNTS + index] as number)
    for (let column = 0; column < type.columns; column++)
      this.#values.add(world, type.base + column * type.rows + row, isNew ? SPAWN : traitsOf(type, column))
  }

  spawning(index: number, row: number): void {
    this.writingRow(index, row)
    const spare = this.#spareViews[index]
    this.#spareViews[index] = undefined
    if (spare) this.#sim.world.table(index).objects.putBack(spare, row)
  }

  /** `begin` has logged the whole header. */
  takingId(): void {}

  /** Counts the run that has just ended. */
  add(): void {
    const { world, events } = this.#sim
    world.seal()
    this.#values.measure(world, this.#runs === 0)
    const from = events.at(world.tick, this.#eventCount)
    const to = events.at(world.tick, events.count(world.tick))
    if (this.#runs++ === 0)
      for (let at = from; at < to; at++) this.#events[this.#eventsEnd++] = events.ints[at] as number
    for (let at = 0; at < this.#eventsEnd; at += events.stride)
      if (!this.#isAmong(at, from, to)) this.#events[at + EVENT_INDEX] = -1
  }

  #isAmong(kept: number, from: number, to: number): boolean {
    const { ints, stride } = this.#sim.events
    for (let at = from; at < to; at += stride) {
      let equal = 0
      while (equal < stride && ints[at + equal] === this.#events[kept + equal]) equal++
      if (equal === stride) return true
    }
    return false
  }

  undo(): void {
    const { world, context, events } = this.#sim
    const { offsets, raws, count } = this.#values
    for (let n = 0; n < count; n++) world.ints[offsets[n] as number] = raws[n] as number
    for (let n = 0; n < this.#rowCount; n++) {
      const table = this.#tables[n] as Table
      const row = this.#rows[n] as number
      if (row < table.count) table.places?.moved(row)
      else if (table.views[row]) {
        this.#spareViews[table.type.index] = table.views[row]
        table.views[row] = undefined
        table.places?.discard()
      }
    }
    events.begin(world.tick, this.#eventCount)
    context.draws = this.#draws
    context.spawned[context.seat] = this.#spawned
    context.emitted.set(this.#emitted)
  }

  /** Leaves out the changes that the server has refuted. Returns true if there was one. */
  #dropRefuted(): boolean {
    const values = this.#values
    let hasDropped = false
    for (let n = 0; n < this.#rowCount; n++) {
      const { index, columns } = (this.#tables[n] as Table).type
      const start = this.#starts[n] as number
      const id = values.raws[start + COLUMN_ID] as number
      for (let value = start; value < start + columns; value++) {
        const direction = values.agreedDirection(value)
        if (direction === 0) continue
        const columnAt = (values.offsets[value] as number) - (this.#rows[n] as number)
        this.#refuted.note(this.#sim.world.tick, index, id, columnAt, values.raws[value] as number, direction)
        if (!this.#refuted.has(id, columnAt)) continue
        values.keep(value)
        hasDropped = true
      }
    }
    return hasDropped
  }

  /** Applies what the runs agree on, and returns false if there was no run. `isComplete` is false if they were samples. */
  apply(isComplete: boolean): boolean {
    const { world, context, events, game } = this.#sim
    if (this.#runs === 0) return false
    // Samples that have missed the player's input say nothing about its events and spawns.
    const hasEffects = isComplete || !this.#dropRefuted()
    this.#values.apply(world, isComplete, hasEffects && this.#values.agreesOnSpawns())
    for (let n = 0; n < this.#rowCount; n++) {
      const table = this.#tables[n] as Table
      const row = this.#rows[n] as number
      if (row >= table.count) continue
      table.places?.moved(row)
      if (this.#values.traits[this.#starts[n] as number] === SPAWN) (context.spawned[context.seat] as number)++
    }
    for (let kept = 0; hasEffects && kept < this.#eventsEnd; kept += events.stride) {
      const index = this.#events[kept + EVENT_INDEX] as number
      if (index < 0) continue
      const at = events.add(world.tick, index, this.#events[kept + EVENT_KEY] as number)
      for (let n = 0; n < events.stride; n++) events.ints[at + n] = this.#events[kept + n] as number
      ;(context.emitted[index * game.seatRows + context.seat] as number)++
    }
    return true
  }

  /** Leaves the world as it is, and reports the despawns that have stayed. */
  end(): void {
    const { world } = this.#sim
    phase.isInSteps = true
    world.undo = undefined
    world.onDespawn = this.#onDespawn
    for (let n = 0; n < this.#rowCount; n++) {
      const table = this.#tables[n] as Table
      const row = this.#rows[n] as number
      this.#isLogged[table.type.base + row] = 0
      const flagsBefore = this.#values.raws[(this.#starts[n] as number) + COLUMN_FLAGS] as number
      if ((flagsBefore & FLAG_DEAD) === 0 && !table.livesAt(row)) world.onDespawn?.(table.type.index, row)
    }
  }
}
