/** Finds the entities of one world's table in another world, and compares them a run of rows at a time. */
import { COLUMN_ID, type CompiledEntity, equalRun, HEADER_COUNTS, rowById } from '@tickmesh/shared/internal'

/** Without a limit, the ids of a table in which all entities move would be compared to its end for each of them. */
const MAX_RUN = 64

export class RowWalk {
  /** The entity's row in the other world, or -1. */
  row = -1
  readonly #type: CompiledEntity
  readonly #from: Int32Array
  readonly #other: Int32Array
  /** How many entities, from the current one on, are the same in both worlds. */
  #equalRows = 0

  constructor(type: CompiledEntity, from: Int32Array, other: Int32Array) {
    this.#type = type
    this.#from = from
    this.#other = other
  }

  get isEqual(): boolean {
    return this.#equalRows > 0
  }

  /** Rows must follow each other. */
  moveTo(row: number): void {
    this.row++
    if (--this.#equalRows <= 0) this.#search(row)
  }

  #search(row: number): void {
    const { base, rows, columns, index } = this.#type
    const from = this.#from
    const other = this.#other
    this.row = rowById(this.#type, other, from[base + COLUMN_ID * rows + row] ?? 0)
    const left = Math.min((from[HEADER_COUNTS + index] ?? 0) - row, (other[HEADER_COUNTS + index] ?? 0) - this.row)
    // `#equalRows` is 0 just after an equal run, and negative after an entity that differs.
    let run = this.row < 0 ? 0 : Math.min(left, this.#equalRows === 0 ? MAX_RUN : 1)
    for (let at = base; run > 0 && at < base + columns * rows; at += rows)
      run = equalRun(from, at + row, other, at + this.row, run)
    this.#equalRows = run
  }
}
