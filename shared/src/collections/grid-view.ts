/** The object that game code gets for a grid. collection-types.ts documents its methods. */
import { FULL_TEXTS } from '#texts'
import type { CollectionBlock } from '../blocks/collection-block.ts'
import type { Grid } from '../blocks/collection-types.ts'
import { usageError } from '../errors/usage-error.ts'
import { addHidden } from '../fields/enumerable-fields.ts'
import { fromRaw, toRaw } from '../fields/quantize.ts'
import { phase, refuse } from '../fields/row-view.ts'
import { refuses } from '../fields/write-policy.ts'
import { type CompiledGrid, HEADER_COUNTS } from '../game/compiled-game.ts'
import type { GridChunkType } from '../wire/blocks/grid-chunk-type.ts'
import { findRow } from '../world/entity-rows.ts'
import type { Table } from '../world/table.ts'
import type { World } from '../world/world.ts'
import { indexProxy } from './array-index-proxy.ts'
import { misuse } from './field-block-lookup.ts'

const NO_INDEXES = /* @__PURE__ */ indexProxy(Object.prototype, { get: refuseIndex, set: refuseIndex })

export class GridView implements Grid<unknown> {
  readonly width: number
  readonly height: number
  readonly cellSize: number
  declare readonly chunk: GridChunkType
  declare readonly definition: CompiledGrid
  /** How many chunks the whole grid has. */
  declare readonly chunks: number
  /** A server rewinds its tables in any order. So motions in its rewound world get the cells from the client's snapshot. */
  declare playback: { snapshot(which: 0): Int32Array } | undefined
  readonly #world: World
  readonly #table: Table
  readonly #firstId: number
  readonly #handles: number
  /** True on a client that does not know the cells. */
  readonly #isHidden: boolean

  constructor(world: World, table: Table, definition: CompiledGrid, chunk: GridChunkType, firstId: number) {
    Object.setPrototypeOf(GridView.prototype, NO_INDEXES)
    this.width = definition.width
    this.height = definition.height
    this.cellSize = definition.cellSize
    addHidden(this, { chunk, definition, chunks: table.type.max, playback: undefined })
    this.#world = world
    this.#table = table
    this.#firstId = firstId
    this.#handles = table.type.fields[0]?.offset ?? 0
    this.#isHidden = world.hidesServerFields && chunk.cell.visibility === 'server'
  }

  has(x: number, y: number): boolean {
    return this.#rowAt(x, y) >= 0
  }

  get(x: number, y: number): unknown {
    const chunk = this.chunk
    if (this.#isHidden && this.#world.strict) throw this.#secret()
    const stored = chunk.read(this.#blockAt(this.#rowAt(x, y)).words, this.#indexOf(x, y))
    return fromRaw(chunk.cell, stored + chunk.cell.rawMin)
  }

  set(x: number, y: number, value: unknown): void {
    if (!this.#mayWrite()) return
    this.#check(x, y, 'set(x, y, value)')
    this.#checkInside(Math.floor(x), Math.floor(y), 1, 1)
    this.#put(x, y, this.#stored(value))
  }

  fill(x: number, y: number, width: number, height: number, value: unknown): void {
    if (!this.#mayWrite()) return
    this.#check(x, y, 'fill(x, y, width, height, value)')
    this.#check(width, height, 'fill(x, y, width, height, value)')
    this.#checkInside(Math.floor(x), Math.floor(y), Math.floor(width), Math.floor(height))
    const stored = this.#stored(value)
    const right = Math.min(this.width, Math.floor(x) + Math.floor(width))
    const bottom = Math.min(this.height, Math.floor(y) + Math.floor(height))
    for (let row = Math.max(0, Math.floor(y)); row < bottom; row++)
      for (let column = Math.max(0, Math.floor(x)); column < right; column++) this.#put(column, row, stored)
  }

  /** The contents of the chunk with this index. Undefined if this world lacks it. */
  chunkAt(index: number): CollectionBlock | undefined {
    const row = this.#rowOf(index)
    return row < 0 ? undefined : this.#blockAt(row)
  }

  /** A cell's raw value minus the lowest one, in this state of the world. Returns -1 if the state lacks the cell. */
  storedIn(ints: Int32Array, x: number, y: number): number {
    const row = this.#world.blocks === undefined ? -1 : this.#rowAt(x, y, ints)
    return row < 0 ? -1 : this.chunk.read(this.#blockAt(row, ints).words, this.#indexOf(x, y))
  }

  #stored(value: unknown): number {
    const { cell } = this.chunk
    return toRaw(cell, value, this.#world, this.#table.type.name) - cell.rawMin
  }

  #mayWrite(): boolean {
    const world = this.#world
    if (world.viewsLocked > 0) refuse(this.#table.viewAt(0), `a cell of ${this.#table.type.name}`)
    return !(world.viewsLocked > 0 || this.#isHidden || (world.hidesServerFields && !this.definition.predict))
  }

  #put(x: number, y: number, stored: number): void {
    const chunk = this.chunk
    const row = this.#rowAt(x, y)
    const index = this.#indexOf(x, y)
    if (row < 0 || chunk.read(this.#blockAt(row).words, index) === stored) return
    this.#world.onEffect?.()
    const { blocks, ints, undo } = this.#world
    if (!phase.isInSteps) undo?.writingRow(this.#table.type.index, row)
    if (blocks !== undefined) chunk.write(blocks.write(ints, this.#handles + row, chunk).words, index, stored)
  }

  #indexOf(x: number, y: number): number {
    const { shift } = this.chunk
    const mask = (1 << shift) - 1
    return ((y & mask) << shift) | (x & mask)
  }

  /** The row of the chunk that has this cell, or -1. */
  #rowAt(x: number, y: number, ints = this.#world.ints): number {
    if (!(x >= 0 && x < this.width && y >= 0 && y < this.height)) {
      if (this.#world.strict) this.#check(x, y, 'get(x, y) or has(x, y)')
      return -1
    }
    const { shift } = this.chunk
    return this.#rowOf((y >> shift) * this.definition.across + (x >> shift), ints)
  }

  #rowOf(index: number, ints = this.#world.ints): number {
    const { type } = this.#table
    const count = ints[HEADER_COUNTS + type.index] ?? 0
    return count === type.max ? index : findRow(type, ints, count, this.#firstId + index)
  }

  #blockAt(row: number, ints = this.#world.ints): CollectionBlock {
    const { blocks } = this.#world
    return row < 0 || blocks === undefined ? this.chunk.blank : blocks.read(ints[this.#handles + row] ?? 0, this.chunk)
  }

  /** A coordinate that is no number throws if the world refuses it. Otherwise its cell is outside of the grid. */
  #check(x: unknown, y: unknown, call: string): void {
    const { name } = this.#table.type
    if ((isNumber(x) && isNumber(y)) || !refuses(this.#world, name)) return
    throw usageError(
      'BAD_ARGUMENT',
      name,
      FULL_TEXTS && [`${name} got ${String(x)} and ${String(y)} instead of two numbers.`, `Call ${call}.`],
    )
  }

  #checkInside(x: number, y: number, width: number, height: number): void {
    if (this.definition.clips || width === 0 || height === 0) return
    if (Math.min(x, y, width, height) >= 0 && x + width <= this.width && y + height <= this.height) return
    const { name } = this.#table.type
    misuse(
      { world: this.#world },
      name,
      FULL_TEXTS && [
        `${name} has ${this.width} × ${this.height} cells, but got a write of ${width} × ${height} at ${x}, ${y}.`,
        'Ask has(x, y) first. Or let the grid ignore what is beyond its edge: grid(…, { clips: true }).',
      ],
    )
  }

  #secret(): Error {
    const { name } = this.#table.type
    return usageError(
      'SERVER_ONLY',
      name,
      FULL_TEXTS && [
        `${name} is a server-only grid, but a client read it.`,
        'Read it in a command, or only if ctx.predicting is false.',
      ],
    )
  }
}

function refuseIndex(): never {
  throw usageError(
    'BAD_ARGUMENT',
    'grid[…]',
    FULL_TEXTS && ['a grid is no array.', 'Call get(x, y) or set(x, y, value).'],
  )
}

function isNumber(value: unknown): boolean {
  return typeof value === 'number' && !Number.isNaN(value)
}
