/** Tells a client which cells of a grid have changed since it last drew them. */
import { checkOptions } from '#check-options'
import type { CollectionBlock } from '../blocks/collection-block.ts'
import type { ReadonlyGrid } from '../blocks/collection-types.ts'
import { NetError } from '../errors/error.ts'
import { fromRaw } from '../fields/quantize.ts'
import { GridView } from './grid-view.ts'

export interface WatchCellsOptions<Cell> {
  /** Called for each cell when the client first receives it, and whenever its value has changed. */
  cell(x: number, y: number, value: Cell): void
  /**
   * Called after `cell`, with a rectangle around a group of such cells. Use it for `putImageData`.
   *
   * For a large grid, write pixels into an `ImageData` in `cell`, and put them on the canvas here.
   */
  area?(x: number, y: number, width: number, height: number): void
}

export interface CellWatch<Cell> {
  /** Reports what has changed since the last call. Call it in each display frame, or less often. */
  show(grid: ReadonlyGrid<Cell>): void
  /** Makes the next `show` report all cells again, for example after the canvas was cleared. */
  clear(): void
}

/**
 * Lets a client redraw only the cells that the server, a prediction or a rollback has changed. Cells that interest
 * management hides again stay as they were drawn. After a change of room, all cells are reported again: a cell that was
 * drawn in the old room, and is hidden in the new one, gets the grid's initial value.
 *
 *     const ground = watchCells<number>({ cell: (x, y, owner) => paint(x, y, COLOURS[owner]) })
 *     room.onFrame((view) => ground.show(view.ground))
 */
export function watchCells<Cell>(options: WatchCellsOptions<Cell>): CellWatch<Cell> {
  checkOptions('watchCells', options)
  return new CellChangeTracker(options)
}

/** A chunk as it was last reported. The words are a copy, because a hidden tab may not draw for a long time. */
interface Drawn {
  handle: number
  hash: number
  readonly words: Int32Array
}

class CellChangeTracker<Cell> implements CellWatch<Cell> {
  readonly #options: WatchCellsOptions<Cell>
  #grid: GridView | undefined
  #drawn: (Drawn | undefined)[] = []

  constructor(options: WatchCellsOptions<Cell>) {
    this.#options = options
  }

  clear(): void {
    this.#drawn = []
  }

  show(grid: ReadonlyGrid<Cell>): void {
    if (!(grid instanceof GridView))
      throw new NetError('BAD_ARGUMENT', 'show() got no grid.', 'Pass one such as view.ground.')
    if (grid !== this.#grid) this.#begin(grid)
    for (let index = 0; index < grid.chunks; index++) {
      const block = grid.chunkAt(index)
      const drawn = this.#drawn[index]
      if (block === undefined) continue
      // The rules on a server can have a draft, whose contents change under the same handle.
      if (drawn?.handle === block.handle && drawn.hash === block.hash && block.home === undefined) continue
      this.#report(grid, index, block, drawn?.words)
      const now = drawn ?? { handle: 0, hash: 0, words: new Int32Array(block.length) }
      now.handle = block.handle
      now.hash = block.hash
      now.words.set(block.words)
      this.#drawn[index] = now
    }
  }

  #begin(grid: GridView): void {
    const { blank } = grid.chunk
    const old = this.#drawn
    this.#grid = grid
    this.#drawn = []
    for (let index = 0; index < grid.chunks; index++)
      if (old[index] !== undefined && grid.chunkAt(index) === undefined) this.#report(grid, index, blank, undefined)
  }

  #report(
    { definition, chunk }: GridView,
    index: number,
    { words, length }: CollectionBlock,
    before: Int32Array | undefined,
  ): void {
    const { across, width, height } = definition
    const { shift, wordShift, cell } = chunk
    let left = width
    let right = 0
    let top = height
    let bottom = 0
    for (let at = 0; at < length; at++) {
      if (before?.[at] === words[at]) continue
      for (let n = at << wordShift; n < (at + 1) << wordShift; n++) {
        const x = ((index % across) << shift) + (n & ((1 << shift) - 1))
        const y = (Math.floor(index / across) << shift) + (n >> shift)
        const stored = chunk.read(words, n)
        if (x >= width || y >= height || (before !== undefined && chunk.read(before, n) === stored)) continue
        this.#options.cell(x, y, fromRaw(cell, stored + cell.rawMin) as Cell)
        left = Math.min(left, x)
        right = Math.max(right, x + 1)
        top = Math.min(top, y)
        bottom = y + 1
      }
    }
    if (right > 0) this.#options.area?.(left, top, right - left, bottom - top)
  }
}
