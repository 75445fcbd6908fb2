/** Predicts the new value of a cell from its neighbours. Encoder and decoder must make the same predictions. */
import { GUESSES } from '../../blocks/block-entropy-models.ts'

/** In a picture of changes: the cell keeps its value. */
export const UNCHANGED = -1

interface Cells {
  readonly shift: number
  readonly cells: number
  read(words: Int32Array, index: number): number
}

export class GridCellPredictor {
  /** The picture of a chunk's changes: for each cell its new value, or UNCHANGED. */
  readonly changes: Int32Array
  /** The first `count` are the predictions for one cell, the best first. */
  readonly values = new Int32Array(GUESSES)
  count = 0
  /** The value that was last written out in this chunk, because no guess was right. */
  last = UNCHANGED
  readonly #chunk: Cells
  readonly #side: number
  /** The value that the cell is known not to get. */
  #wrong = 0

  constructor(chunk: Cells) {
    this.#chunk = chunk
    this.#side = 1 << chunk.shift
    this.changes = new Int32Array(chunk.cells)
  }

  /** Predicts a cell of the picture from the cells before it. Inside a rectangle, and along its edges, that is right. */
  predict(index: number): number {
    const { changes } = this
    const side = this.#side
    const hasLeft = (index & (side - 1)) > 0
    const above = index < side ? UNCHANGED : (changes[index - side] ?? 0)
    const corner = index < side || !hasLeft ? UNCHANGED : (changes[index - side - 1] ?? 0)
    if (above !== corner) return above
    return hasLeft ? (changes[index - 1] ?? 0) : UNCHANGED
  }

  /** Makes the predictions for a cell of the picture that `predict` has missed. */
  forMiss(index: number): void {
    const { changes } = this
    const side = this.#side
    const x = index & (side - 1)
    this.#begin(this.predict(index))
    if (x > 0) this.#add(changes[index - 1] ?? 0)
    if (index >= side) this.#add(changes[index - side] ?? 0)
    if (index >= side && x < side - 1) this.#add(changes[index - side + 1] ?? 0)
    this.#add(UNCHANGED)
    this.#add(this.last)
  }

  /** Makes the predictions for a single changed cell. The cells before it are read from `done`, the others from `old`. */
  forCell(done: Int32Array, old: Int32Array, index: number): void {
    const chunk = this.#chunk
    const side = this.#side
    const x = index & (side - 1)
    this.#begin(chunk.read(old, index))
    if (x > 0) this.#add(chunk.read(done, index - 1))
    if (index >= side) this.#add(chunk.read(done, index - side))
    if (x < side - 1) this.#add(chunk.read(old, index + 1))
    if (index + side < chunk.cells) this.#add(chunk.read(old, index + side))
    if (this.last !== UNCHANGED) this.#add(this.last)
  }

  #begin(wrong: number): void {
    this.#wrong = wrong
    this.count = 0
  }

  #add(value: number): void {
    if (value === this.#wrong) return
    for (let n = 0; n < this.count; n++) if (this.values[n] === value) return
    this.values[this.count++] = value
  }
}
