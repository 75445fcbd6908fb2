/**
 * Where other code has seen an entity in its open ticks. If a late tick ends within its own movement of such a position, a
 * look of the position checks is enough. Further away, the entity waits for their real run. So an entity that leaves the guessed
 * path catches up at twice its speed.
 */
import type { CompiledEntity, CompiledField, View, World } from '@tickmesh/shared/internal'

/** What an entity needs before it goes on from a position: nothing, a look of the position checks, or the room's next tick. */
export const [GO_ON, LOOK, WAIT] = [0, 1, 2]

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
  private readonly type: CompiledEntity
  private readonly view: View
  private readonly fields: readonly CompiledField[]
  readonly ticks: number
  /** Two rings of `ticks` entries: the positions that real runs have seen, and those that have passed a look. */
  private readonly ints: Int32Array
  /** Two further entries: the position before the running late tick, and the baseline position. */
  private readonly before: number
  private readonly baseline: number
  /** The squares of that tick's movement, and of the distance to a seen position. As results, they would allocate. */
  private readonly squares = new Float64Array(2)

  constructor(type: CompiledEntity, view: View, ticks: number) {
    this.type = type
    this.view = view
    this.fields = pathFieldsOf(type)
    this.ticks = ticks
    this.before = 2 * ticks
    this.baseline = this.before + 1
    this.ints = new Int32Array((this.baseline + 1) * ENTRY_INTS).fill(-1)
  }

  /** Other code sees the entity where it is, after `tick`. */
  show(tick: number): void {
    this.store(tick % this.ticks, tick)
  }

  /** The entity runs late ticks from where it is, after `tick`. */
  start(tick: number): void {
    this.show(tick)
    this.store(this.before, tick)
  }

  /** Call this after each late tick. Returns `GO_ON`, `LOOK` or `WAIT`. */
  advance(tick: number): number {
    this.measure(this.before, 0)
    this.store(this.before, tick)
    const need = Math.min(this.needBeside(tick, 0), this.needBeside(tick - 1, 0))
    if (need === WAIT) return WAIT
    // A late tick that is still open runs again, and must not get a second look.
    if (need === LOOK && this.needBeside(tick, this.ticks) !== GO_ON) return LOOK
    if (this.squares[0] === 0) this.show(tick)
    this.setBaseline()
    return GO_ON
  }

  /** What the entity needs, judged by the position after `tick` in the ring that begins with entry `ring`. */
  private needBeside(tick: number, ring: number): number {
    const entry = ring + (tick % this.ticks)
    if (this.ints[entry * ENTRY_INTS + AXES] !== tick) return WAIT
    this.measure(entry, 1)
    if (this.squares[1] === 0) return GO_ON
    return (this.squares[1] as number) <= (this.squares[0] as number) ? LOOK : WAIT
  }

  /**
   * From now on, dry runs are compared with one at this position. It stays while the position checks react, so that they see each
   * position in a wide hazard, and not only the first.
   */
  setBaseline(): void {
    this.store(this.baseline, 0)
  }

  /** The entity may go on from where it is, after `tick`. */
  pass(tick: number): void {
    this.store(this.ticks + (tick % this.ticks), tick)
    this.setBaseline()
  }

  /** The entity is new, so its baseline is a world without it. */
  clearBaseline(): void {
    this.ints[this.baseline * ENTRY_INTS + AXES] = -1
  }

  /** Call this in a transaction that will be undone. */
  moveToBaseline(world: World): void {
    const { fields, ints, view } = this
    const at = this.baseline * ENTRY_INTS
    if (ints[at + AXES] === -1) return world.despawn(view)
    for (let axis = 0; axis < fields.length; axis++)
      world.ints[(fields[axis] as CompiledField).offset + view.row] = ints[at + axis] as number
    world.table(this.type.index).places?.moved(view.row)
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
