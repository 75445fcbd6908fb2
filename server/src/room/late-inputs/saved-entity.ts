/** One of a seat's entities in its open and late ticks. */
import { COLUMN_OWNER, type CompiledEntity, type CompiledField, hashStep, type View } from '@tickmesh/shared/internal'
import { SavedRow } from './saved-row.ts'
import type { SeenPath } from './seen-path.ts'

export class SavedEntity {
  readonly type: CompiledEntity
  readonly view: View
  readonly row: SavedRow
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
  /** Only in a room where other code can look at the entity. */
  seen: SeenPath | undefined = undefined
  /** The columns after the newest late ticks, each followed by its tick. The history has the guesses that rivals saw. */
  private path: Int32Array | undefined = undefined

  constructor(type: CompiledEntity, view: View) {
    this.type = type
    this.view = view
    this.row = new SavedRow(type, view)
  }

  belongsTo(seat: number): boolean {
    const { type, view } = this
    return view.alive && view.ints[type.base + COLUMN_OWNER * type.rows + view.row] === seat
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
