/** The entities of one type in a world, in the order of their ids. */
import { FULL_TEXTS } from '#texts'
import type { SpatialIndex } from '../collision/spatial-index.ts'
import { usageError } from '../errors/usage-error.ts'
import { addHidden } from '../fields/enumerable-fields.ts'
import { actAsArray, NOT_PLAIN } from '../fields/to-plain.ts'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  FLAG_DEAD,
  HEADER_COUNTS,
} from '../game/compiled-game.ts'
import { findRow } from './entity-rows.ts'
import type { View, ViewClass } from './entity-view.ts'
import { EntityViewCache } from './entity-view-cache.ts'
import { CIRCLE, type QueryHost, RadiusQuery } from './radius-query.ts'
import { spatialHashOf } from './spatial-hash.ts'

/** A scan of fewer entities is as quick as an index. */
const MIN_INDEXED_ROWS = 48

export interface TableHost extends QueryHost {
  readonly game: Pick<CompiledGame, 'up'>
  readonly tables: readonly Table[]
  /** Number of entities of a type that are sorted by id. Entities that were spawned in this tick come after them. */
  settledCount(typeIndex: number): number
}

/** Iterating skips despawned entities, and those that are spawned during the loop. */
export class Table implements Iterable<View> {
  declare readonly type: CompiledEntity
  declare readonly objects: EntityViewCache
  /** By row. Undefined where no object was asked for yet. */
  declare readonly views: (View | undefined)[]
  /** Rows of despawned entities that new ones have taken in this tick, in this order. */
  declare readonly reusedRows: number[]
  /** Set by the first query that finds the table large. */
  declare places: SpatialIndex | undefined
  readonly notPlain = NOT_PLAIN
  readonly #world: TableHost
  readonly #viewClass: ViewClass
  #radiusQuery: RadiusQuery | undefined
  #hasSoughtIndex = false

  constructor(world: TableHost, type: CompiledEntity, viewClass: ViewClass) {
    const objects = new EntityViewCache(world, type, viewClass)
    addHidden(this, { type, objects, views: objects.views, reusedRows: [], places: undefined })
    this.#world = world
    this.#viewClass = viewClass
  }

  /** Number of entities, including those that were spawned or despawned in this tick. */
  get count(): number {
    return this.#world.ints[HEADER_COUNTS + this.type.index] ?? 0
  }

  /** Returns the entity at this index. It may have been despawned in this tick: check `alive`. */
  at(index: number): View {
    if (!(Number.isInteger(index) && index >= 0 && index < this.count)) {
      const place = `${this.type.name}.at(${index})`
      throw usageError(
        'BAD_ARGUMENT',
        place,
        FULL_TEXTS && [
          `${place} does not exist: there are ${this.count}.`,
          `Use a whole number from 0 to \`count\` - 1.${this.#world.hidesServerFields ? ' If the rules have `interest`, a page has only the entities that it sees.' : ''}`,
        ],
      )
    }
    return this.viewAt(index)
  }

  /** Returns the object for a row, even if no entity is in that row. */
  viewAt(row: number): View {
    return this.views[row] ?? this.objects.make(row)
  }

  /** Call this before a new entity takes the row of a despawned entity. */
  reuseRow(row: number): void {
    this.objects.release(row, this.#world.ints)
    this.reusedRows.push(row)
  }

  get(id: number): View | undefined {
    const row = this.rowOf(id)
    return row >= 0 && this.livesAt(row) ? this.viewAt(row) : undefined
  }

  ownedBy(seat: number): View | undefined {
    const owners = this.type.base + COLUMN_OWNER * this.type.rows
    const { count } = this
    for (let row = 0; row < count; row++)
      if (this.#world.ints[owners + row] === seat && this.livesAt(row)) return this.viewAt(row)
    return undefined
  }

  /** This method is small, so that V8 inlines it, and allocates nothing for its numbers. */
  within(x: number, y: number, radius: number, visit: (entity: View) => void): void {
    CIRCLE[0] = x
    CIRCLE[1] = y
    CIRCLE[2] = radius
    this.#query().visit(visit)
  }

  around(entity: View, radius: number, visit: (entity: View) => void): void {
    const centres = this.#world.tables[entity?._type?.index ?? -1]
    if (centres === undefined) throw noEntity(this.type)
    centres.#query().centreOn(entity)
    CIRCLE[2] = radius
    this.#query().visit(visit, entity)
  }

  #query(): RadiusQuery {
    this.#radiusQuery ??= new RadiusQuery(this, this.#world, this.#world.game.up)
    return this.#radiusQuery
  }

  /** The index that a query should ask. Undefined if the table is small, or its entities have no position. */
  spatialIndex(): SpatialIndex | undefined {
    if (this.count < MIN_INDEXED_ROWS) return undefined
    if (!this.#hasSoughtIndex) this.places = spatialHashOf(this.type, this.#world, this.#world.game.up, this.#viewClass)
    this.#hasSoughtIndex = true
    return this.places
  }

  /**
   * True if a loop over the table visits this row: its entity is not despawned, and has not taken the row during the
   * loop. `reused` is the length that `reusedRows` had when the loop began.
   */
  isListed(row: number, reused: number): boolean {
    const { reusedRows } = this
    return this.livesAt(row) && !(reusedRows.length > reused && reusedRows.includes(row, reused))
  }

  /** False if the entity in this row was despawned in this tick. */
  livesAt(row: number): boolean {
    return ((this.#world.ints[this.type.base + COLUMN_FLAGS * this.type.rows + row] ?? 0) & FLAG_DEAD) === 0
  }

  rowOf(id: number): number {
    const { type } = this
    const world = this.#world
    const settled = world.settledCount(type.index)
    const found = findRow(type, world.ints, settled, id)
    if (found >= 0) return found
    const ids = type.base + COLUMN_ID * type.rows
    const { count } = this
    for (let row = settled; row < count; row++) if (world.ints[ids + row] === id) return row
    return -1
  }

  toJSON(): View[] {
    return [...this]
  }

  [Symbol.iterator](): Iterator<View> {
    return new TableIterator(this, this.#world.ints)
  }
}
if (FULL_TEXTS) actAsArray(Table.prototype)

/** Returns a row whose entity was despawned in this tick, or -1. */
export function despawnedRow(table: Table): number {
  let row = table.count - 1
  while (row >= 0 && table.livesAt(row)) row--
  return row
}

function noEntity({ name }: CompiledEntity): Error {
  return usageError(
    'BAD_ARGUMENT',
    `${name}.around`,
    FULL_TEXTS && [
      `the first argument of ${name}.around is no entity.`,
      `To search around a point, call ${name}.within(x, y, radius, visit).`,
    ],
  )
}

/** The iterator returns itself as the result of each step, so that a loop allocates only one object. */
class TableIterator implements Iterator<View> {
  done = false
  value: View | undefined
  #row = 0
  readonly #table: Table
  readonly #count: number
  readonly #reused: number
  readonly #ints: Int32Array
  readonly #flags: number

  constructor(table: Table, ints: Int32Array) {
    const { type } = table
    this.#table = table
    this.#count = table.count
    this.#reused = table.reusedRows.length
    this.#ints = ints
    this.#flags = type.base + COLUMN_FLAGS * type.rows
  }

  next(): IteratorResult<View> {
    const table = this.#table
    while (this.#row < this.#count) {
      const row = this.#row++
      if (((this.#ints[this.#flags + row] as number) & FLAG_DEAD) !== 0) continue
      if (table.reusedRows.length > this.#reused && !table.isListed(row, this.#reused)) continue
      this.value = table.viewAt(row)
      return this as IteratorResult<View>
    }
    this.done = true
    return this as IteratorResult<View>
  }
}
