/**
 * Declares a grid. It becomes a hidden entity type, with an entity for each square chunk. So snapshots, rollback, interest
 * management and journals treat a grid as they treat all entities.
 */
import { checkOptions, keepUnknownOptions } from '#check-options'
import { CHECKS_DEFINITIONS } from '#texts'
import { checkField, checkWhole, definitionError, refuseTimer } from '../fields/definition-assertions.ts'
import type { AnyField, Field } from '../fields/field.ts'
import { COLUMN_ID, HEADER_COUNTS } from '../game/compiled-game.ts'
import type { UntypedGrid } from '../game/untyped-definition.ts'
import { GridChunkType } from '../wire/blocks/grid-chunk-type.ts'
import type { Table } from '../world/table.ts'
import { FIRST_KEYED_ID, type World } from '../world/world.ts'
import { blockField } from './collection-fields.ts'
import { GridView } from './grid-view.ts'

export interface GridOptions {
  /** The side of a cell in the units of the entities' positions; 1 by default. Interest management needs it. */
  readonly cellSize?: number
  /**
   * True by default: clients predict the grid, so writes by their own steps appear immediately. With false, only the
   * server writes cells, and clients show them after the interpolation delay, like remote players.
   */
  readonly predict?: boolean
  /** With true, `set` and `fill` ignore cells beyond the edge, as for a brush or a blast. By default, such a write throws. */
  readonly clips?: boolean
}

/** What `grid` returns. */
export interface GridDefinition<Cell = unknown> extends UntypedGrid {
  /** @internal Never set at run time. TypeScript reads the type of the cells from it. */
  readonly cellType?: Cell
}

/** Every snapshot has a handle for each chunk of a grid. */
const MAX_SIDE = 2_048
const MAX_CELL_VALUES = 65_536
/** Chunks have 32 × 32 cells, or 64 × 64 if there would be more than this many. */
const MAX_CHUNKS = 1_024

function checkGrid(width: number, height: number, cell: AnyField, cellSize: number): void {
  const place = `grid(${width}, ${height}, …)`
  checkWhole(`the width of ${place}`, width, 1, MAX_SIDE)
  checkWhole(`the height of ${place}`, height, 1, MAX_SIDE)
  checkField(`the cell of ${place}`, cell)
  refuseTimer(`the cell of ${place}`, cell)
  if (cell.block !== undefined || cell.rawMax - cell.rawMin >= MAX_CELL_VALUES) {
    throw definitionError([
      `a cell of ${place} is one value with at most ${MAX_CELL_VALUES} steps, but this ${cell.kind} is more.`,
      'Use int, bool, enumeration or fixed with a smaller range, and a second grid for a second value.',
    ])
  }
  if (cell.visibility !== 'public' && cell.visibility !== 'server') {
    throw definitionError([
      `the cells of ${place} have no owner and no team.`,
      'Make them public or serverOnly. To hide distant cells, use `interest` in the rules.',
    ])
  }
  if (!(Number.isFinite(cellSize) && cellSize > 0))
    throw definitionError([`the cellSize of ${place} is ${cellSize}.`, 'Give a number above 0.'])
}

/**
 * A grid of up to 2,048 × 2,048 cells that steps and rules change. Each cell begins with the field's initial value.
 *
 *     grids: { ground: grid(600, 600, int(0, 100)) }
 *     ctx.world.ground.set(hero.x, hero.y, hero.owner)
 *
 * With `interest`, clients receive chunks of 32 × 32 cells, or of 64 × 64 in grids of over a million cells. A player
 * who joins gets all cells that it may see in its first snapshot. Uniform areas compress well, and noise does not
 * compress.
 *
 * A grid of `serverOnly(cell)` is not sent. To send a whole grid, as for a minimap, list it in `interest.always`.
 */
export function grid<Cell>(
  width: number,
  height: number,
  cell: Field<Cell, 'public' | 'server'>,
  options: GridOptions = {},
): GridDefinition<Cell> {
  checkOptions('grid', options)
  const { cellSize = 1, predict = true, clips = false } = options
  if (CHECKS_DEFINITIONS) checkGrid(width, height, cell, cellSize)
  const shift = Math.ceil(width / 32) * Math.ceil(height / 32) > MAX_CHUNKS ? 6 : 5
  const across = ((width - 1) >> shift) + 1
  const max = across * (((height - 1) >> shift) + 1)
  const chunk = new GridChunkType(cell, shift, [width, height])
  const cells = { ...blockField('cells', chunk), visibility: cell.visibility }
  const definition: GridDefinition<Cell> = {
    ...{ kind: 'grid', width, height, cellSize, predict, clips, cell, shift, across },
    entity: () => ({ fields: { cells }, max, grid: definition }),
    view: (world: World, table: Table) => new GridView(world, table, definition, chunk, firstId(table)),
    create({ ints }: World, table: Table) {
      const { base, rows, index } = table.type
      for (let row = 0; row < max; row++) ints[base + COLUMN_ID * rows + row] = firstId(table) + row
      ints[HEADER_COUNTS + index] = max
    },
  }
  keepUnknownOptions('grid', options, definition)
  return definition
}

/** Chunks have fixed ids just below FIRST_KEYED_ID. `World.takeId` skips them, as it skips all ids in use. */
function firstId({ type }: Table): number {
  return FIRST_KEYED_ID - (type.index + 1) * MAX_CHUNKS
}
