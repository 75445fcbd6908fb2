/** The entities of one type in two of the room's snapshots, in strips along x. All queries between the two share it. */
import { HEADER_COUNTS } from '../game/compiled-game.ts'
import { teleportsOf } from '../world/entity-rows.ts'
import type { RowSet } from '../world/row-set.ts'
import { coordinate, type QueryVolume, type TargetType } from './query-volume.ts'

/** Higher than any entity's id. */
export const NO_MORE = 0x7fffffff
const STRIPS = 64
const SPARE_ROWS = 32
const NONE = -1

export class SnapshotBroadphase {
  older = NONE
  newer = NONE
  /** False if the two snapshots have more entities than a table holds, or one without a finite place. */
  isUsable = false
  count = 0
  /** For each entity, in the order of ids: its row in either snapshot, or -1 if that one lacks it. */
  rowsA = new Int32Array(0)
  rowsB = new Int32Array(0)
  readonly #target: TargetType
  #xs = new Float64Array(0)
  readonly #first = new Int32Array(STRIPS)
  #next = new Int32Array(0)
  /** The first of the entities that are in only one snapshot. Their paths are unknown here, so they are in no strip. */
  #firstPartial = NONE
  #minX = 0.5
  #stripsPerUnit = 0.5
  #maxMove = 0.5

  constructor(target: TargetType) {
    this.#target = target
  }

  #resize(length: number): void {
    this.rowsA = new Int32Array(length)
    this.rowsB = new Int32Array(length)
    this.#next = new Int32Array(length)
    this.#xs = new Float64Array(length)
  }

  read(a: Int32Array, b: Int32Array): void {
    const { type, ids, x: column } = this.#target
    const countA = a[HEADER_COUNTS + type.index] as number
    const countB = b[HEADER_COUNTS + type.index] as number
    const needed = Math.min(type.max, countA + countB)
    const length = Math.min(type.max, 2 * needed + SPARE_ROWS)
    if (this.#xs.length < needed || this.#xs.length > 8 * length) this.#resize(length)
    let minX = Infinity
    let maxX = -Infinity
    let maxMove = 0
    let count = 0
    this.isUsable = false
    for (let rowA = 0, rowB = 0; rowA < countA || rowB < countB; count++) {
      if (count === type.max) return
      const idA = rowA < countA ? (a[ids + rowA] as number) : NO_MORE
      const idB = rowB < countB ? (b[ids + rowB] as number) : NO_MORE
      const x = coordinate(column, idA <= idB ? a : b, idA <= idB ? rowA : rowB)
      const moves = idA === idB && teleportsOf(type, a, rowA) === teleportsOf(type, b, rowB)
      if (moves) maxMove = Math.max(maxMove, Math.abs(coordinate(column, b, rowB) - x))
      minX = Math.min(minX, x)
      maxX = Math.max(maxX, x)
      this.#xs[count] = x
      this.rowsA[count] = idA <= idB ? rowA++ : NONE
      this.rowsB[count] = idB <= idA ? rowB++ : NONE
    }
    this.count = count
    this.isUsable = Number.isFinite(maxX - minX + maxMove)
    this.#minX = minX
    this.#maxMove = maxMove * 1.01
    this.#stripsPerUnit = (STRIPS - 1) / (maxX - minX || 1)
    this.#first.fill(NONE)
    this.#firstPartial = NONE
    for (let at = 0; at < count; at++) {
      if (this.rowsA[at] === NONE || this.rowsB[at] === NONE) {
        this.#next[at] = this.#firstPartial
        this.#firstPartial = at
        continue
      }
      const strip = (((this.#xs[at] as number) - minX) * this.#stripsPerUnit) | 0
      this.#next[at] = this.#first[strip] as number
      this.#first[strip] = at
    }
  }

  /** Adds to `found` the entities that the probe may touch. */
  search(queryVolume: QueryVolume, a: Int32Array, b: Int32Array, found: RowSet): void {
    for (let at = this.#firstPartial; at !== NONE; at = this.#next[at] as number) found.add(at)
    const from = Math.max(0, Math.min(STRIPS, (queryVolume.minX - this.#maxMove - this.#minX) * this.#stripsPerUnit))
    const to = Math.min(STRIPS - 1, (queryVolume.maxX + this.#maxMove - this.#minX) * this.#stripsPerUnit)
    for (let strip = from | 0; strip <= to; strip++) {
      for (let at = this.#first[strip] as number; at !== NONE; at = this.#next[at] as number) {
        const rowA = this.rowsA[at] as number
        const rowB = this.rowsB[at] as number
        if (queryVolume.mayTouch(this.#target, a, rowA, b, rowB)) found.add(at)
      }
    }
  }
}
