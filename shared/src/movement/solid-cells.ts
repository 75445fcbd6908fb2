/**
 * Says which cells of a grid stop a box. A motion gets no world, so the grid is found through the entity. It is thus
 * always the grid of the entity's own moment: predicted, rolled back or rewound.
 *
 * Snapshot compression runs motions in worlds without cells, because encoder and decoder must agree, whichever chunks a
 * client has. There, and in chunks that interest management hides, only `assumedFloor` is solid. The server's own
 * world has all cells, so a wrong assumption never changes the match.
 */
import type { GridView } from '../collections/grid-view.ts'
import { NetError } from '../errors/error.ts'
import { fromRaw } from '../fields/quantize.ts'
import type { World } from '../world/world.ts'
import type { BoxOptions } from './box-types.ts'
import { isEntity } from './copy-box-state.ts'

class SolidCells {
  /** Undefined if the box has no `solidGrid`. */
  grid: GridView | undefined
  ints: Int32Array | undefined
  options: BoxOptions | undefined
  size = 0.5
  /** The numbers of columns and of rows. */
  readonly counts = new Int32Array(2)
  /** A row, or -1. */
  assumedFloor = -1
  values: unknown[] = []
}
export const cells = /* @__PURE__ */ new SolidCells()

/** Decoding flags or a fraction allocates, so each value of a grid is decoded only once. */
const valuesByGrid = /* @__PURE__ */ new WeakMap<object, unknown[]>()

export function useGrid(box: object, name: string, options: BoxOptions): void {
  if (!isEntity(box)) {
    // `defineGame` tries each motion with samples, which have this property and no world.
    if ('_values' in box) return
    throw refusal(name, 'the box is a plain object', 'Pass the entity itself.')
  }
  const world = box.world as World
  const grid = world.byName[name] as unknown as GridView | undefined
  if (grid?.definition === undefined || grid.definition.cell.visibility === 'server') refuseName(name, world)
  cells.grid = grid
  cells.options = options
  cells.size = grid.cellSize
  cells.counts[0] = grid.width
  cells.counts[1] = grid.height
  cells.ints = grid.playback?.snapshot(0) ?? world.ints
  cells.assumedFloor = -1
  if (options.solidCell === undefined) return
  if (!valuesByGrid.has(grid.chunk)) valuesByGrid.set(grid.chunk, Array.from({ length: grid.chunk.values }))
  cells.values = valuesByGrid.get(grid.chunk) as unknown[]
}

/** Call this after each use, so that a closed room can be collected. */
export function releaseGrid(): void {
  cells.grid = cells.ints = cells.options = undefined
}

export function solidityAt(column: number, row: number): boolean | 'oneWay' {
  const grid = cells.grid as GridView
  const { chunk } = grid
  const stored = grid.storedIn(cells.ints as Int32Array, column, row)
  if (stored < 0) return row === cells.assumedFloor
  if (cells.options?.solidCell === undefined) return stored + chunk.cell.rawMin !== 0
  cells.values[stored] ??= fromRaw(chunk.cell, stored + chunk.cell.rawMin)
  return cells.options.solidCell(cells.values[stored])
}

function refuseName(name: unknown, { game }: World): never {
  const names = game.entities.filter(({ grid }) => grid?.cell.visibility === 'public').map(({ name }) => `'${name}'`)
  const remedy = names.length > 0 ? `Use one of: ${names.join(', ')}.` : 'Declare it under `grids` in defineGame.'
  throw refusal(name, 'it must be the name of a public grid', remedy)
}

function refusal(name: unknown, why: string, remedy: string): NetError {
  const given = typeof name === 'string' ? `'${name}'` : `of type ${typeof name}`
  return new NetError('BAD_ARGUMENT', `The option solidGrid is ${given}, but ${why}.`, remedy)
}
