/** An entity as it was before its owner's open ticks, with what other code has written to it since. */
import {
  BUILT_IN_COLUMNS,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  hashStep,
  isMark,
  type View,
  type World,
} from '@tickmesh/shared/internal'
import { pathFieldsOf, type SeenPath } from './seen-path.ts'
import { WriteLog } from './write-log.ts'

export class SavedEntity {
  readonly type: CompiledEntity
  readonly view: View
  /** The first tick that the entity runs if its seat goes back. Before it, the entity did not exist, or did not wait. */
  fromTick = 0
  /** True while the entity is among those of its seat's `OpenTicks`. */
  isListed = false
  /** False while the entity has run no open tick. */
  isSaved = false
  /** True for an entity that does not wait, such as a bullet, while it has late ticks left. It never goes back. */
  isBehind = false
  /** True if a step of the running tick has already merged what other code has written. */
  isMerged = false
  /** The room's tick in which it last ran late ticks; -1: that was long ago. */
  caughtUpTick = -1
  /** A late tick in which the entity was gone; -1: none. The history may show it for longer, because it was behind. */
  goneTick = -1
  readonly writes = new WriteLog()
  /** Only in a room where other code can look at the entity. */
  seen: SeenPath | undefined = undefined
  /** The entity's columns before its first open tick, then as its own steps last left them. */
  private readonly saved: Int32Array
  private readonly last: Int32Array
  /** 1 for each column that an open tick has changed. */
  private readonly changed: Int32Array
  /** Holds those three, so that `OpenTicksBackup` copies them at once. */
  readonly columns: Int32Array
  /** The columns after the newest late ticks, each followed by its tick. The history has the guesses that rivals saw. */
  private path: Int32Array | undefined = undefined

  constructor(type: CompiledEntity, view: View) {
    this.type = type
    this.view = view
    this.columns = new Int32Array(3 * type.columns)
    this.saved = this.columns.subarray(0, type.columns)
    this.last = this.columns.subarray(type.columns, 2 * type.columns)
    this.changed = this.columns.subarray(2 * type.columns)
  }

  belongsTo(seat: number): boolean {
    const { type, view } = this
    return view.alive && view.ints[type.base + COLUMN_OWNER * type.rows + view.row] === seat
  }

  read(column: number): number {
    const { base, rows } = this.type
    return this.view.ints[base + column * rows + this.view.row] ?? 0
  }

  /** Sets a column in a way that counts as nobody's write. */
  replace(column: number, value: number, world: World): void {
    const { base, rows, index } = this.type
    const { row } = this.view
    world.ints[base + column * rows + row] = this.last[column] = value
    world.table(index).places?.moved(row)
  }

  save(): void {
    const { base, rows, columns } = this.type
    const { ints, row } = this.view
    for (let column = 0; column < columns; column++) {
      this.saved[column] = this.last[column] = ints[base + column * rows + row] ?? 0
      this.changed[column] = 0
    }
    this.isSaved = true
  }

  /**
   * Takes over what other code has written since the entity's last step, such as damage. It acts from `tick` on, also when
   * the ticks from `oldestTick` run again. Returns false if the new value may be computed from what an open tick changed.
   */
  mergeWrites(tick: number, oldestTick: number): boolean {
    const { base, rows, columns } = this.type
    const { ints, row } = this.view
    let isMerged = true
    for (let column = 0; column < columns; column++) {
      const value = ints[base + column * rows + row] ?? 0
      if (value === this.last[column]) continue
      // After a teleport, such as a respawn, earlier inputs must not run from the new place.
      if (this.changed[column] === 1 || column < BUILT_IN_COLUMNS) isMerged = false
      // Code that has seen a timer's end builds on the ticks that led to it.
      if (isMark(value) && this.type.timers?.offsets.includes(base + column * rows)) isMerged = false
      this.writes.add(tick, column, this.last[column] ?? 0, oldestTick)
      this.saved[column] = this.last[column] = value
    }
    return isMerged
  }

  /** Call this after an open tick has stepped the entity. Returns true if it has changed. */
  noteStep(): boolean {
    const { base, rows, columns } = this.type
    const { ints, row } = this.view
    let hasChanged = false
    for (let column = 0; column < columns; column++) {
      const value = ints[base + column * rows + row] ?? 0
      if (value === this.last[column]) continue
      this.last[column] = value
      this.changed[column] = 1
      hasChanged = true
    }
    return hasChanged
  }

  /** Call this when the sync test has put the world back to before a tick. That is no write of other code. */
  noteUndoneTick(): void {
    const { base, rows, columns } = this.type
    const { ints, row } = this.view
    for (let column = 0; column < columns; column++) {
      this.last[column] = ints[base + column * rows + row] ?? 0
      if (this.changed[column] === 0) this.saved[column] = this.last[column] ?? 0
    }
  }

  /** Call this in each tick, or the store may recycle the saved lists and strings. */
  keepBlocks({ blocks }: World, oldestTick: number): void {
    const { writes } = this
    const { base, rows, fields } = this.type
    for (let i = 0; blocks !== undefined && i < fields.length; i++) {
      const { field, offset } = fields[i] as CompiledField
      if (field.block === undefined) continue
      const column = (offset - base) / rows
      blocks.keep(this.saved[column] ?? 0)
      for (let entry = writes.count - 1; entry >= 0 && writes.tickOf(entry) > oldestTick; entry--)
        if (writes.columnOf(entry) === column) blocks.keep(writes.valueBefore(entry))
    }
  }

  /** A hash of the entity's public fields, without lists and strings. */
  hashShown(): number {
    const { fields } = this.type
    const { ints, row, id } = this.view
    let hash = id
    for (let i = 0; i < fields.length; i++) {
      const { field, offset } = fields[i] as CompiledField
      if (field.visibility === 'public' && field.block === undefined) hash = hashStep(hash, ints[offset + row] ?? 0)
    }
    return hash
  }

  /** Takes back the step that is running. */
  undoStep(world: World): void {
    this.load(this.last, world)
  }

  /** Takes back the motion that has just run, and sets `moved` to 1 for the position and each column that it has changed. */
  undoMotion(world: World, moved: Uint8Array): void {
    const { base, rows, columns } = this.type
    const fields = pathFieldsOf(this.type)
    for (let column = 0; column < columns; column++) moved[column] = Number(this.read(column) !== this.last[column])
    for (let i = 0; i < fields.length; i++) moved[((fields[i] as CompiledField).offset - base) / rows] = 1
    this.undoStep(world)
  }

  /** Takes back the step that is running, except in the columns of `kept`. */
  undoStepExcept(kept: Uint8Array, world: World): void {
    for (let column = 0; column < this.type.columns; column++)
      if (kept[column] === 0) this.replace(column, this.last[column] ?? 0, world)
  }

  /** Takes back all open ticks. */
  restore(world: World): void {
    this.load(this.saved, world)
  }

  private load(values: Int32Array, world: World): void {
    const { base, rows, columns, index } = this.type
    const { row } = this.view
    for (let column = 0; column < columns; column++) world.ints[base + column * rows + row] = values[column] ?? 0
    world.table(index).places?.moved(row)
  }

  /** Remembers the entity as it is after a late tick, and as it was in the `keptTicks` - 1 before. */
  extendPath(tick: number, keptTicks: number): void {
    const { base, rows, columns } = this.type
    const { ints, row } = this.view
    this.path ??= new Int32Array(keptTicks * (columns + 1)).fill(-1)
    const at = (tick * (columns + 1)) % this.path.length
    for (let column = 0; column < columns; column++) this.path[at + column] = ints[base + column * rows + row] ?? 0
    this.path[at + columns] = tick
    if (!this.view.alive) this.goneTick = tick
  }

  /** Writes the entity as it was before its open ticks to row 0 of `out`. */
  readSaved(out: Int32Array): void {
    const { base, rows, columns } = this.type
    for (let column = 0; column < columns; column++) out[base + column * rows] = this.saved[column] ?? 0
  }

  /** Writes the entity as it was after a late tick to row 0 of `out`. Returns false if that tick did not run late. */
  readPath(tick: number, out: Int32Array): boolean {
    const { path } = this
    const { base, rows, columns } = this.type
    if (path === undefined || tick < 0) return false
    const at = (tick * (columns + 1)) % path.length
    if (path[at + columns] !== tick) return false
    for (let column = 0; column < columns; column++) out[base + column * rows] = path[at + column] ?? 0
    return true
  }
}
