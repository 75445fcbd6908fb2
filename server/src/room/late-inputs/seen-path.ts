/**
 * Where other code has seen an entity in its open ticks. A late tick may stay unseen if it ends within its own movement of
 * such a position. So an entity that leaves the guessed path catches up at twice its speed. Queries still test the positions
 * that it has *skipped* in this tick of the room (swept-queries.ts).
 */
import { type CompiledEntity, type CompiledField, teleportsOf, type View } from '@tickmesh/shared/internal'

const AXES = 3
/** Each entry has the raw position, then its tick. */
const ENTRY_INTS = AXES + 1
/** Reads two `float32` fields. `fromRaw` would allocate its result. */
const floats = new Float32Array(2)
const floatBits = new Int32Array(floats.buffer)
const pathFields = new WeakMap<CompiledEntity, readonly CompiledField[]>()

/** The fields of the type's position. Without one, those that clients draw as movement. */
export function pathFieldsOf(type: CompiledEntity): readonly CompiledField[] {
  let fields = pathFields.get(type)
  if (fields !== undefined) return fields
  const position = type.position.filter((field) => field !== undefined)
  fields = position.length > 0 ? position : type.sliding.slice(0, AXES)
  pathFields.set(type, fields)
  return fields
}

export class SeenPath {
  readonly type: CompiledEntity
  readonly view: View
  private readonly fields: readonly CompiledField[]
  readonly ticks: number
  private skips = 0
  private teleports = 0
  /** True if no code has seen the position after the running late tick. */
  private isUnseen = false
  /**
   * Three parts of `ticks` entries: a ring of the seen positions, a ring of those that were ever skipped, and a list of those
   * of this tick. A last entry has the position before the running late tick.
   */
  private readonly ints: Int32Array
  /** The squares of that tick's movement, and of the distance to a seen position. As results, they would allocate. */
  private readonly squares = new Float64Array(2)

  constructor(type: CompiledEntity, view: View, ticks: number) {
    this.type = type
    this.view = view
    this.fields = pathFieldsOf(type)
    this.ticks = ticks
    this.ints = new Int32Array((3 * ticks + 1) * ENTRY_INTS).fill(-1)
  }

  /** Other code sees the entity where it is, after `tick`. */
  show(tick: number): void {
    this.store(tick % this.ticks, tick)
  }

  /** The entity runs late ticks from where it is, after `tick`. */
  start(tick: number): void {
    this.show(tick)
    this.store(3 * this.ticks, tick)
    this.isUnseen = false
  }

  /** The running late tick has spawned the entity. */
  begin(tick: number): void {
    this.start(tick)
    this.isUnseen = true
  }

  /** Call this after each late tick. Returns false if the entity must wait here until other code has seen it. */
  advance(tick: number): boolean {
    const { ticks, squares } = this
    this.measure(3 * ticks, 0)
    this.store(3 * ticks, tick)
    const isSeen = this.isAt(0, tick) || this.isAt(0, tick - 1)
    // Without movement, other code sees each place at which the entity has stood.
    if (isSeen && squares[0] === 0) this.show(tick)
    // A late tick that is still open runs again, and queries must not meet it twice.
    this.isUnseen = !isSeen && !this.isAt(ticks, tick)
    return isSeen || ((this.isNear(tick) || this.isNear(tick - 1)) && this.skips < ticks)
  }

  /** The entity goes on from where `advance` has found it. Returns true if that is its first skip in this tick. */
  leave(tick: number): boolean {
    if (!this.isUnseen) return false
    this.store(this.ticks + (tick % this.ticks), tick)
    this.store(2 * this.ticks + this.skips, tick)
    return ++this.skips === 1
  }

  /** The late ticks of this tick have run. */
  endCatchUp(): void {
    this.teleports = teleportsOf(this.type, this.view.ints, this.view.row)
  }

  /** The number of skipped positions that queries test. A respawn leaves the path behind, so that no hazard kills twice. */
  get skipped(): number {
    const { type, view } = this
    return view.alive && teleportsOf(type, view.ints, view.row) === this.teleports ? this.skips : 0
  }

  forgetSkipped(): void {
    this.skips = 0
  }

  /** Puts the entity at a skipped position. The same call takes it back, and must come before anything else changes. */
  swap(skip: number): void {
    const { fields, ints, view } = this
    const at = (2 * this.ticks + skip) * ENTRY_INTS
    for (let axis = 0; axis < fields.length; axis++) {
      const cell = (fields[axis] as CompiledField).offset + view.row
      const present = view.ints[cell] as number
      view.ints[cell] = ints[at + axis] as number
      ints[at + axis] = present
    }
  }

  private isAt(ring: number, tick: number): boolean {
    return this.measureTo(ring, tick) && this.squares[1] === 0
  }

  private isNear(tick: number): boolean {
    return this.measureTo(0, tick) && (this.squares[1] as number) <= (this.squares[0] as number)
  }

  /** Returns false if the ring that begins with entry `ring` has no position for `tick`. */
  private measureTo(ring: number, tick: number): boolean {
    const entry = ring + (tick % this.ticks)
    if (this.ints[entry * ENTRY_INTS + AXES] !== tick) return false
    this.measure(entry, 1)
    return true
  }

  private store(entry: number, tick: number): void {
    const { fields, ints, view } = this
    const at = entry * ENTRY_INTS
    for (let axis = 0; axis < fields.length; axis++)
      ints[at + axis] = view.ints[(fields[axis] as CompiledField).offset + view.row] as number
    ints[at + AXES] = tick
  }

  private measure(entry: number, to: number): void {
    const { fields, ints, view } = this
    let square = 0
    for (let axis = 0; axis < fields.length; axis++) {
      const { field, offset } = fields[axis] as CompiledField
      const now = view.ints[offset + view.row] as number
      const then = ints[entry * ENTRY_INTS + axis] as number
      floatBits[0] = now
      floatBits[1] = then
      const distance =
        field.kind === 'float32' ? (floats[0] as number) - (floats[1] as number) : (now - then) * field.step
      square += distance * distance
    }
    this.squares[to] = square
  }
}
