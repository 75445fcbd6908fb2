/** Rewinds only those entities of one type that a query may touch. Each gets the values that its whole table would give it. */
import { HEADER_COUNTS } from '../game/compiled-game.ts'
import { INTERPOLATED } from '../sim/timeline.ts'
import { copyRow, findRow } from '../world/entity-rows.ts'
import { lerpPartialRow, lerpRow } from '../world/interpolation.ts'
import { RowSet } from '../world/row-set.ts'
import type { LazyRewoundTables } from './lazy-rewound-tables.ts'
import type { QueryVolume, TargetType } from './query-volume.ts'
import { NO_MORE, SnapshotBroadphase } from './snapshot-broadphase.ts'

/** Pairs of snapshots are kept by their older tick, modulo this. A pair that was replaced is read again. */
const PAIRS = 17
/** After this many queries in one view, the whole table and its spatial index are cheaper. */
const MAX_QUERIES = 16

export class RewindCandidates {
  readonly target: TargetType
  readonly #tables: LazyRewoundTables
  readonly #pairs: (SnapshotBroadphase | undefined)[] = Array.from({ length: PAIRS }, () => undefined)
  readonly #found: RowSet
  /** An angle may leave the range between its two values. */
  readonly #wraps: boolean
  #count = 0

  constructor(target: TargetType, tables: LazyRewoundTables) {
    this.target = target
    this.#tables = tables
    this.#found = new RowSet(target.type.rows)
    this.#wraps = [target.x, target.y, target.z].some((column) => column?.field.kind === 'angle')
  }

  /** Call this if the snapshot of `tick` is written again. */
  forget(tick: number): void {
    for (const pair of this.#pairs) if (pair !== undefined && pair.newer >= tick) pair.older = -1
  }

  /** Writes the rows to `out` in the order of their ids, and returns their count. Returns -1 if the whole table is needed. */
  gather(queryVolume: QueryVolume, out: Int32Array): number {
    const { frame } = this.#tables
    const { target } = this
    const { type, ids } = target
    // A released entity is at neither of the times that are searched here.
    let count = frame.hasReleased ? -1 : this.#gatherPlayback(queryVolume, out)
    if (count < 0 || !frame.mayRetime(type, out, count)) return count
    count = frame.retimeRows(type, out, count)
    const present = frame.present.world.ints
    for (let row = 0; row < (present[HEADER_COUNTS + type.index] as number); row++) {
      if (frame.timelineAt(type, row) === INTERPOLATED) continue
      const id = present[ids + row] as number
      // An entity that playback lacks may be hidden, or take the place of another in a full table.
      if (!this.#isShown(0, id) || !this.#isShown(1, id)) return -1
      if (!queryVolume.mayTouch(target, present, row, present, row) || findRow(type, out, count, id) >= 0) continue
      let to = count++
      for (; to > 0 && (out[ids + to - 1] as number) > id; to--) copyRow(type, out, to - 1, out, to)
      copyRow(type, present, row, out, to)
    }
    return count
  }

  #gatherPlayback(queryVolume: QueryVolume, out: Int32Array): number {
    const tables = this.#tables
    const { type } = this.target
    const { views, stamp, history, queries } = tables
    if (!tables.isEmpty(type.index) || this.#wraps || !queryVolume.aimAt(this.target)) return -1
    // A motion may take an entity anywhere.
    if (type.motion !== undefined && (tables.extrapolatedTicks > 0 || tables.frame.blends !== undefined)) return -1
    const a = history.find(stamp[0] as number)
    const b = history.find(stamp[1] as number)
    if (a === undefined || b === undefined || queries[type.index] === MAX_QUERIES) return -1
    queries[type.index] = (queries[type.index] as number) + 1
    this.#count = 0
    if (views !== undefined && !this.#addShown(queryVolume, out)) return -1
    if (views !== undefined && views.hidden?.has(type) !== true) return this.#count
    const pair = this.#pairOf(a, b)
    if (!pair.isUsable) return -1
    pair.search(queryVolume, a, b, this.#found)
    const isDone = this.#addFound(queryVolume, pair, a, b, out)
    this.#found.clear()
    return isDone ? this.#count : -1
  }

  #pairOf(a: Int32Array, b: Int32Array): SnapshotBroadphase {
    const older = this.#tables.stamp[0] as number
    const newer = this.#tables.stamp[1] as number
    const pair = this.#pairs[older % PAIRS] ?? new SnapshotBroadphase(this.target)
    this.#pairs[older % PAIRS] = pair
    if (pair.older !== older || pair.newer !== newer) pair.read(a, b)
    pair.older = older
    pair.newer = newer
    return pair
  }

  /**
   * With interest, a client's snapshots have only its surroundings, and may be older than the room's. Returns false if
   * they have more entities than a table holds.
   */
  #addShown(queryVolume: QueryVolume, out: Int32Array): boolean {
    const { target } = this
    const { type, ids } = target
    const a = this.#tables.snapshot(0)
    const b = this.#tables.snapshot(1)
    const countA = a[HEADER_COUNTS + type.index] as number
    const countB = b[HEADER_COUNTS + type.index] as number
    for (let rowA = 0, rowB = 0, rows = 0; rowA < countA || rowB < countB; rows++) {
      if (rows === type.max) return false
      const idA = rowA < countA ? (a[ids + rowA] as number) : NO_MORE
      const idB = rowB < countB ? (b[ids + rowB] as number) : NO_MORE
      if (idA !== idB) {
        if (this.#placePartial(queryVolume, a, b, idB < idA, idB < idA ? rowB : rowA, out))
          copyRow(type, out, type.max, out, this.#count++)
      } else if (queryVolume.mayTouch(target, a, rowA, b, rowB))
        lerpRow(type, a, rowA, b, rowB, this.#tables.stamp[2] as number, out, this.#count++)
      if (idA <= idB) rowA++
      if (idB <= idA) rowB++
    }
    return true
  }

  /** Writes an entity that only one snapshot has to the spare row. Returns true if it exists, and the query may touch it. */
  #placePartial(
    queryVolume: QueryVolume,
    a: Int32Array,
    b: Int32Array,
    isSpawn: boolean,
    row: number,
    out: Int32Array,
  ): boolean {
    const { type } = this.target
    const { stamp, world } = this.#tables
    return (
      lerpPartialRow(type, a, b, isSpawn, row, stamp[2] as number, out, type.max, world.lifetimes) &&
      queryVolume.mayTouch(this.target, out, type.max, out, type.max)
    )
  }

  /** Returns false if sorting the rows in would take longer than rewinding the whole table. */
  #addFound(
    queryVolume: QueryVolume,
    pair: SnapshotBroadphase,
    a: Int32Array,
    b: Int32Array,
    out: Int32Array,
  ): boolean {
    let moves = 0
    const { type, ids } = this.target
    const { views, stamp } = this.#tables
    const found = this.#found
    for (let at = found.next(0); at < pair.count; at = found.next(at + 1)) {
      const rowA = pair.rowsA[at] as number
      const rowB = pair.rowsB[at] as number
      const id = (rowA < 0 ? b[ids + rowB] : a[ids + rowA]) as number
      if (views !== undefined && (this.#isShown(0, id) || this.#isShown(1, id))) continue
      const isPartial = rowA < 0 || rowB < 0
      if (isPartial && !this.#placePartial(queryVolume, a, b, rowA < 0, Math.max(rowA, rowB), out)) continue
      let to = this.#count++
      for (; to > 0 && (out[ids + to - 1] as number) > id; to--) copyRow(type, out, to - 1, out, to)
      moves += this.#count - 1 - to
      if (moves > pair.count) return false
      if (isPartial) copyRow(type, out, type.max, out, to)
      else lerpRow(type, a, rowA, b, rowB, stamp[2] as number, out, to)
    }
    return true
  }

  #isShown(which: 0 | 1, id: number): boolean {
    const { type } = this.target
    const ints = this.#tables.snapshot(which)
    return findRow(type, ints, ints[HEADER_COUNTS + type.index] as number, id) >= 0
  }
}
