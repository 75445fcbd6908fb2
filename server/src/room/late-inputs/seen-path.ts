/**
 * Where other code has seen an entity in its open ticks. A late tick may stay unseen if it ends within its own movement of
 * such a position. So an entity that leaves the guessed path catches up at twice its speed.
 */
import type { CompiledEntity, CompiledField, View } from '@tickmesh/shared/internal'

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
  private readonly view: View
  private readonly fields: readonly CompiledField[]
  readonly ticks: number
  /** A ring of `ticks` entries, then the position before the running late tick. */
  private readonly ints: Int32Array
  /** The squares of that tick's movement, and of the distance to a seen position. As results, they would allocate. */
  private readonly squares = new Float64Array(2)

  constructor(type: CompiledEntity, view: View, ticks: number) {
    this.view = view
    this.fields = pathFieldsOf(type)
    this.ticks = ticks
    this.ints = new Int32Array((ticks + 1) * ENTRY_INTS).fill(-1)
  }

  /** Other code sees the entity where it is, after `tick`. */
  show(tick: number): void {
    this.store(tick % this.ticks, tick)
  }

  /** The entity runs late ticks from where it is, after `tick`. */
  start(tick: number): void {
    this.show(tick)
    this.store(this.ticks, tick)
  }

  /** Call this after each late tick. Returns false if the entity must wait here until other code has seen it. */
  advance(tick: number): boolean {
    this.measure(this.ticks, 0)
    this.store(this.ticks, tick)
    const isNear = this.isNear(tick) || this.isNear(tick - 1)
    // Without movement, that is the very same position. So other code sees each place at which the entity has stood.
    if (isNear && this.squares[0] === 0) this.show(tick)
    return isNear
  }

  private isNear(tick: number): boolean {
    const entry = tick % this.ticks
    if (this.ints[entry * ENTRY_INTS + AXES] !== tick) return false
    this.measure(entry, 1)
    return (this.squares[1] as number) <= (this.squares[0] as number)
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
