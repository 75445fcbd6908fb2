/** An entity's row as it was before its owner's open ticks, with what other code has written to it since. */
import {
  BUILT_IN_COLUMNS,
  type CompiledEntity,
  type CompiledField,
  isMark,
  type View,
  type World,
} from '@tickmesh/shared/internal'
import { pathFieldsOf } from './seen-path.ts'
import { WriteLog } from './write-log.ts'

export class SavedRow {
  readonly writes = new WriteLog()
  private readonly type: CompiledEntity
  private readonly view: View
  /** The entity's columns before its first open tick, then as its own steps last left them. */
  private readonly saved: Int32Array
  private readonly last: Int32Array
  /** 1 for each column that an open tick has changed. */
  private readonly changed: Int32Array
  /** Holds those three, so that `OpenTicksBackup` copies them at once. */
  readonly columns: Int32Array

  constructor(type: CompiledEntity, view: View) {
    this.type = type
    this.view = view
    this.columns = new Int32Array(3 * type.columns)
    this.saved = this.columns.subarray(0, type.columns)
    this.last = this.columns.subarray(type.columns, 2 * type.columns)
    this.changed = this.columns.subarray(2 * type.columns)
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

  /** Writes the entity as it was before its open ticks to row 0 of `out`. */
  readSaved(out: Int32Array): void {
    const { base, rows, columns } = this.type
    for (let column = 0; column < columns; column++) out[base + column * rows] = this.saved[column] ?? 0
  }
}
