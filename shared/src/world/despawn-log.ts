/** Keeps the rows of recently despawned entities. No snapshot has the place at which a bullet ended, so this does. */
import { COLUMN_ID, type CompiledEntity } from '../game/compiled-game.ts'

/** A record is a tick, followed by the entity's columns. */
const COLUMNS = 1

export class DespawnLog {
  /** The records are sorted by tick and id. The array doubles when those of the kept ticks fill half of it. */
  ints = new Int32Array(0)
  readonly #type: CompiledEntity
  readonly #keptTicks: number
  readonly #width: number
  #end = 0

  constructor(type: CompiledEntity, keptTicks: number) {
    this.#type = type
    this.#keptTicks = keptTicks
    this.#width = COLUMNS + type.columns
  }

  /** A second record of an entity in one tick replaces the first, whose despawn was undone. */
  add(tick: number, world: Int32Array, row: number): void {
    const { base, rows, columns } = this.#type
    const id = world[base + COLUMN_ID * rows + row] as number
    const isNew = this.find(tick, id) < 0
    if (isNew && this.#end === this.ints.length) this.#makeRoom(tick)
    const { ints } = this
    const at = this.#firstFrom(tick, id)
    if (isNew && at < this.#end) ints.copyWithin(at + this.#width, at, this.#end)
    if (isNew) this.#end += this.#width
    ints[at] = tick
    for (let column = 0; column < columns; column++)
      ints[at + COLUMNS + column] = world[base + column * rows + row] as number
  }

  /** Returns where the entity's columns begin in `ints`, or -1. */
  find(tick: number, id: number): number {
    const at = this.#firstFrom(tick, id)
    return at < this.#end && this.ints[at] === tick && this.ints[at + COLUMNS + COLUMN_ID] === id ? at + COLUMNS : -1
  }

  #firstFrom(tick: number, id: number): number {
    let low = 0
    for (let high = this.#end / this.#width; low < high;) {
      const middle = (low + high) >> 1
      const at = middle * this.#width
      const order = (this.ints[at] as number) - tick || (this.ints[at + COLUMNS + COLUMN_ID] as number) - id
      if (order < 0) low = middle + 1
      else high = middle
    }
    return low * this.#width
  }

  #makeRoom(tick: number): void {
    const first = this.#firstFrom(tick - this.#keptTicks, 0)
    this.ints.copyWithin(0, first)
    this.#end -= first
    if (2 * this.#end < this.ints.length) return
    const larger = new Int32Array(Math.max(16 * this.#width, 2 * this.ints.length))
    larger.set(this.ints)
    this.ints = larger
  }
}
