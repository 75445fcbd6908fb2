/**
 * The spatial index of one table: its rows, in linked lists by the hash of their cell. It only says which rows a query can
 * skip. The query tests all others as a scan does, so the index is no state, and changes no result.
 *
 * Queries scan the table until that has cost as much as building the lists. Setters, motions and spawns then call
 * `moved`. Code that writes positions to the world's memory in another way must call `discard`. The size of the cells
 * follows the queries by the same rule: it changes when a wrong size has cost as much as new lists.
 */

import type { Candidates, SpatialIndex } from '../collision/spatial-index.ts'
import type { Up } from '../fields/up-axis.ts'
import { type CompiledEntity, HEADER_COUNTS } from '../game/compiled-game.ts'
import { positionFieldsOf } from '../game/position.ts'
import type { ViewClass } from './entity-view.ts'
import type { Memory } from './entity-view-cache.ts'
import { type Axis, axisField, axisOf, CIRCLE } from './radius-query.ts'
import { RowSet } from './row-set.ts'

const NONE = -1
/** The callback of a query may start another query. Queries that are nested deeper than this scan the whole table. */
const MAX_DEPTH = 256
/** Cells beyond this number, in any direction, are found by a scan. */
const LAST_CELL = 2 ** 29
/** A query looks further by this part of its numbers, so that rounding never loses an entity on its edge. */
const SPARE = 1e-9
/** Building the lists costs about as much as this many scans. */
const SCANS_A_BUILD = 4
/** Cells grow or shrink by this factor. So a few huge queries cannot spoil the size for many small ones. */
const RESIZE = 2
/** A query that looks at this many cells and rows for each entity that it finds, and for three more, wastes nothing. */
const FAIR_WORK = 6

/** Doubly linked lists of rows, one for each bucket. */
class SpatialHashBuckets {
  readonly first: Int32Array
  readonly next: Int32Array
  readonly previous: Int32Array
  readonly bucketOf: Int32Array
  /** The number of buckets in use, minus 1. */
  mask = 0

  constructor(rows: number) {
    this.first = new Int32Array(2 ** (33 - Math.clz32(rows)))
    this.next = new Int32Array(rows)
    this.previous = new Int32Array(rows)
    this.bucketOf = new Int32Array(rows)
  }

  /** Empties the lists, and uses as many buckets as `count` rows need. */
  clear(count: number): void {
    this.mask = -1 >>> (Math.clz32(count) - 1)
    this.first.fill(NONE, 0, this.mask + 1)
  }

  /** Cells that are neighbours along x get neighbouring buckets. */
  bucket(cellX: number, cellY: number): number {
    return ((Math.imul(cellY, 0x9e3779b1) >> 15) + cellX) & this.mask
  }

  add(row: number, bucket: number): void {
    const second = this.first[bucket] ?? NONE
    this.first[bucket] = row
    this.next[row] = second
    this.previous[row] = NONE
    this.bucketOf[row] = bucket
    if (second !== NONE) this.previous[second] = row
  }

  remove(row: number): void {
    const before = this.previous[row] ?? NONE
    const after = this.next[row] ?? NONE
    if (before === NONE) this.first[this.bucketOf[row] ?? 0] = after
    else this.next[before] = after
    if (after !== NONE) this.previous[after] = before
  }
}

/** Returns undefined if the type has no position. */
export function spatialHashOf(type: CompiledEntity, world: Memory, up: Up, views: ViewClass): SpatialIndex | undefined {
  const [x, y] = positionFieldsOf(type, up)
  return axisField(type, x) && axisField(type, y) && new SpatialHash(type, world, x, y, views)
}

class SpatialHash implements SpatialIndex, Candidates {
  readonly #type: CompiledEntity
  readonly #ints: Int32Array
  readonly #x: Axis
  readonly #y: Axis
  readonly #views: ViewClass
  #cellsPerUnit = 0.5
  /** The rows and cells that queries have looked at needlessly since the lists were built or discarded. */
  #waste = 0
  /** Which axes of the hitbox the two fields are: 0 to 2, or -1 for none. */
  readonly #hitboxX: number
  readonly #hitboxY: number
  /** Undefined until scans have cost enough. A world that gets only a query or two in a tick never has lists. */
  #lists: SpatialHashBuckets | undefined
  /** The rows below this row are in the lists. NONE while the lists are outdated. */
  #linked = NONE
  /** For each query that is running, the rows that it must test. The sets from `#depth` on are empty. */
  readonly #candidates: RowSet[] = []
  #depth = 0
  /** The rows whose entities have moved since the lists were updated: as a flag for each row, and as a list. */
  readonly #hasMoved: Uint8Array
  readonly #movedRows: Uint16Array
  #movedCount = 0

  constructor(type: CompiledEntity, world: Memory, x: string, y: string, views: ViewClass) {
    this.#views = views
    this.#type = type
    this.#ints = world.ints
    this.#hasMoved = new Uint8Array(type.rows)
    this.#movedRows = new Uint16Array(type.rows)
    this.#x = axisOf(type, world, x)
    this.#y = axisOf(type, world, y)
    const { hitbox } = type
    const axes = [hitbox?.x, hitbox?.y, hitbox?.dimensions === 3 ? hitbox.z : undefined]
    this.#hitboxX = axes.indexOf(x)
    this.#hitboxY = axes.indexOf(y)
  }

  /** Call this after an entity has moved, or was spawned. The next query updates the lists. */
  moved(row: number): void {
    // The row of an entity that is gone may be outside of the table.
    if (this.#hasMoved[row] !== 0) return
    this.#hasMoved[row] = 1
    this.#movedRows[this.#movedCount++] = row
  }

  /** Call this if any entity may have moved, or changed its row. Running queries go on as scans. */
  discard(): void {
    this.#linked = NONE
    this.#waste = 0
    for (let depth = 0; depth < this.#depth; depth++)
      for (let row = 0; row < this.#type.max; row++) this.#candidates[depth]?.add(row)
  }

  /**
   * Starts a query for the circle with this x, y and radius. The result gives at least the rows whose centres are in
   * the circle, now or at any time before `close`. Returns undefined if the caller must test all rows, because that is
   * quicker, or because the circle's numbers are unusual. Call `close` only if there is a result.
   */
  open(circle: Float64Array): Candidates | undefined {
    const x = circle[0] as number
    const y = circle[1] as number
    const radius = circle[2] as number
    const reach = radius + (radius + Math.abs(x) + Math.abs(y) + SPARE) * SPARE
    const count = this.#count()
    if (!(radius >= 0 && reach < Infinity) || this.#depth === MAX_DEPTH) return
    const scale = this.#cellsPerUnit
    const left = Math.floor((x - reach) * scale)
    const right = Math.floor((x + reach) * scale)
    const top = Math.floor((y - reach) * scale)
    const bottom = Math.floor((y + reach) * scale)
    const cells = (right - left + 1) * (bottom - top + 1)
    if (this.#linked === NONE || !(cells <= count && Math.max(-left, right, -top, bottom) < LAST_CELL)) {
      this.#noteWaste(count, circle)
      return
    }
    let work = (cells | 0) - 3 * FAIR_WORK
    const lists = this.#currentLists()
    const { first, next } = lists
    const { values: xs, step: stepX } = this.#x
    const { values: ys, step: stepY } = this.#y
    if (this.#depth === this.#candidates.length) this.#candidates.push(new RowSet(this.#type.rows))
    const candidates = this.#candidates[this.#depth++] as RowSet
    for (let cellY = top | 0; cellY <= bottom; cellY++) {
      for (let cellX = left | 0; cellX <= right; cellX++) {
        for (let row = first[lists.bucket(cellX, cellY)] ?? NONE; row !== NONE; row = next[row] ?? NONE) {
          const dx = (xs[row] as number) * stepX - x
          const dy = (ys[row] as number) * stepY - y
          work++
          if (!(dx * dx + dy * dy <= reach * reach)) continue
          candidates.add(row)
          work -= FAIR_WORK
        }
      }
    }
    // Cells of about the query's radius are the best that it can get.
    if (work > 0 && (radius * scale > RESIZE || radius * scale < 1 / RESIZE)) this.#noteWaste(work, circle)
    return this
  }

  /** Builds the lists once that pays. Cells begin with the size that suits this circle, and later take a step towards it. */
  #noteWaste(work: number, circle: Float64Array): void {
    this.#waste += work
    if (this.#waste < SCANS_A_BUILD * this.#count()) return
    const distance = Math.abs(circle[0] as number) + Math.abs(circle[1] as number)
    // Even for a radius of 0, the cell's number must stay below LAST_CELL.
    const wanted = 1 / ((circle[2] as number) + (distance + 1) / 2 ** 20)
    const scale = this.#cellsPerUnit
    if (this.#lists === undefined) {
      this.#views.watchMoves()
      this.#cellsPerUnit = wanted
    } else if (this.#linked !== NONE) this.#cellsPerUnit = Math.min(Math.max(wanted, scale / RESIZE), scale * RESIZE)
    this.#linked = NONE
    this.#waste = 0
    this.#currentLists()
  }

  /**
   * Like `open`, for a sphere with this x, y, z and radius in the axes of the type's hitbox. The index helps only if its
   * two fields are among those that place the hitbox.
   */
  openForHitbox(sphere: Float64Array): Candidates | undefined {
    if (this.#hitboxX < 0 || this.#hitboxY < 0) return undefined
    CIRCLE[0] = sphere[this.#hitboxX] as number
    CIRCLE[1] = sphere[this.#hitboxY] as number
    CIRCLE[2] = sphere[3] as number
    return this.open(CIRCLE)
  }

  /** The next row that the query which was opened last must test. */
  next(from: number): number {
    if (this.#movedCount > 0) this.#currentLists()
    return (this.#candidates[this.#depth - 1] as RowSet).next(from)
  }

  /** Ends the query that was opened last. */
  close(): void {
    this.#candidates[--this.#depth]?.clear()
  }

  #count(): number {
    return this.#ints[HEADER_COUNTS + this.#type.index] ?? 0
  }

  /** Brings the lists up to date. */
  #currentLists(): SpatialHashBuckets {
    this.#lists ??= new SpatialHashBuckets(this.#type.rows)
    const lists = this.#lists
    const count = this.#count()
    if (this.#linked === NONE || count < this.#linked || count > lists.mask) {
      lists.clear(count)
      this.#linked = 0
    }
    for (let row = this.#linked; row < count; row++) lists.add(row, this.#bucketOf(lists, row))
    this.#linked = count
    while (this.#movedCount > 0) {
      const row = this.#movedRows[--this.#movedCount] ?? 0
      this.#hasMoved[row] = 0
      if (row >= count) continue
      // A visitor may have moved the entity into the circle of a running query.
      for (let depth = 0; depth < this.#depth; depth++) this.#candidates[depth]?.add(row)
      const bucket = this.#bucketOf(lists, row)
      if (bucket === lists.bucketOf[row]) continue
      lists.remove(row)
      lists.add(row, bucket)
    }
    return lists
  }

  #bucketOf(lists: SpatialHashBuckets, row: number): number {
    const cellX = Math.floor((this.#x.values[row] as number) * this.#x.step * this.#cellsPerUnit)
    const cellY = Math.floor((this.#y.values[row] as number) * this.#y.step * this.#cellsPerUnit)
    return lists.bucket(cellX | 0, cellY | 0)
  }
}
