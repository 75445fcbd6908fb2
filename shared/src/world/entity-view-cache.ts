/**
 * The objects of one table's entities. An object belongs to one entity for good, so game code may keep it: it follows
 * the entity to other rows, and keeps the last values when the entity is gone. An object is made when it is first asked
 * for. docs/decisions/001-worlds-are-integers.md says why none is used for a second entity.
 */

import { LOCKED_GONE, LOCKED_PAST, type ViewHost } from '../fields/row-view.ts'
import { COLUMN_FLAGS, COLUMN_ID, type CompiledEntity, FLAG_DEAD, HEADER_COUNTS } from '../game/compiled-game.ts'
import { copyRow, findRow } from './entity-rows.ts'
import type { View, ViewClass } from './entity-view.ts'

/** The same memory as integers and as floats. */
export interface Memory {
  readonly ints: Int32Array
  readonly floats: Float32Array
}

export function makeMemory(length: number): Memory {
  const ints = new Int32Array(length)
  return { ints, floats: new Float32Array(ints.buffer) }
}

/** An entity that is gone, and may be back after a rollback or in another moment of the past. */
interface Lost {
  readonly view: View
  /** Where its last values are. It uses this place again each time that it is gone. */
  readonly memory: Memory
  readonly row: number
  tick: number
}

/** Lost entities are found by their id, modulo this prime. If two collide, the earlier one gets a new object. */
const LOST_SLOTS = 509
/** After this number of ticks, the same id may mean another entity. */
const LOST_TICKS = 128
/** How many rows `firstMoved` skips at once. */
const RUN = 32
/** A table that has shrunk by more than half and this many rows forgets them, so that `follow` no longer visits them. */
const SPARE_ROWS = 512

export class EntityViewCache {
  /** By row. Undefined where no object was asked for yet. */
  readonly views: (View | undefined)[] = []
  /** If set, new objects get this lock instead of the world's. */
  newLock: number | undefined
  readonly #world: ViewHost
  readonly #type: CompiledEntity
  readonly #viewClass: ViewClass
  readonly #moved: (View | undefined)[] = []
  /**
   * The last values of entities that are gone, laid out like the table. When this memory is full, a new memory is made.
   * The old memory stays only while game code keeps one of its entities.
   */
  #last: Memory | undefined
  #freeRows = 0
  /** Only predictions and past worlds fill this. In other worlds, an entity that is gone stays gone. */
  readonly #lost: (Lost | undefined)[] = []

  constructor(world: ViewHost, type: CompiledEntity, viewClass: ViewClass) {
    this.#world = world
    this.#type = type
    this.#viewClass = viewClass
  }

  /** Gives a row its object. */
  make(row: number): View {
    const view = bringBack(this.#lost, this.#world, this.#type, row) ?? new this.#viewClass(this.#world, row)
    view.locked = this.newLock ?? this.#world.viewsLocked
    this.#put(view)
    return view
  }

  /** Makes an object that has this type's fields, but is no entity of the world. */
  makeDetached(): View {
    const view = new this.#viewClass(this.#world, 0)
    this.#takeFreeRow(view)
    return view
  }

  /** Gives a row its former object again, because the spawn that took the row is undone. */
  putBack(view: View, row: number): void {
    place(view, this.#world, row)
    this.#put(view)
  }

  #put(view: View): void {
    const { views } = this
    while (views.length < view.row) views.push(undefined)
    views[view.row] = view
  }

  /**
   * Moves the objects from the rows that their entities have in `old` to those in `now`, which are sorted by id. In `old`,
   * only the first `sorted` rows need to be sorted.
   */
  follow(old: Int32Array, now: Int32Array, sorted = 0): void {
    const { views } = this
    const type = this.#type
    const moved = this.#moved
    const ids = type.base + COLUMN_ID * type.rows
    const count = now[HEADER_COUNTS + type.index] ?? 0
    // The row `max` is for spawns that failed. It never holds an entity.
    const end = Math.min(views.length, type.max)
    let waiting = 0
    let to = firstMoved(old, now, ids, ids + Math.min(end, count), ids + sorted) - ids
    for (let row = to; row < end; row++) {
      const view = views[row]
      const id = old[ids + row] ?? 0
      if (view === undefined || (row < count && now[ids + row] === id)) continue
      if (++to >= count || now[ids + to] !== id) to = findRow(type, now, count, id)
      if (to < 0) this.release(row, old).locked = LOCKED_GONE
      else {
        view.row = to
        moved[waiting++] = view
      }
      views[row] = undefined
    }
    while (waiting > 0) this.#put(moved[--waiting] as View)
    if (views.length > 2 * count + SPARE_ROWS) views.length = count
  }

  /** Takes the object from a row whose entity is gone. From now on, it has the values that the row has in `old`. */
  release(row: number, old: Int32Array): View {
    const type = this.#type
    const view = this.views[row] ?? this.make(row)
    this.views[row] = undefined
    this.#lose(view, old[type.base + COLUMN_ID * type.rows + row] ?? 0)
    copyRow(type, old, row, view.ints, view.row)
    const flags = type.base + COLUMN_FLAGS * type.rows + view.row
    view.ints[flags] = (view.ints[flags] ?? 0) | FLAG_DEAD
    this.#world.blocks?.keepLast(view, type.index)
    return view
  }

  /** Gives an object a row for its last values, and remembers it if its entity may come back. */
  #lose(view: View, id: number): void {
    const world = this.#world
    const lost = this.#lost[id % LOST_SLOTS]
    if (lost?.view === view) {
      lost.tick = world.tick
      place(view, lost.memory, lost.row)
      return
    }
    this.#takeFreeRow(view)
    if (world.hidesServerFields || world.viewsLocked === LOCKED_PAST)
      this.#lost[id % LOST_SLOTS] = { view, memory: this.#last as Memory, row: view.row, tick: world.tick }
  }

  #takeFreeRow(view: View): void {
    const { columns, rows, base } = this.#type
    if (this.#freeRows === 0) {
      this.#last = makeMemory(columns * rows)
      this.#freeRows = rows
    }
    // The offsets of fields include `base`, but this memory begins with the table.
    place(view, this.#last as Memory, --this.#freeRows - base)
  }
}

/** Returns the object that the entity in this row had a moment ago. So rollbacks and rewinds make no new ones. */
function bringBack(
  all: readonly (Lost | undefined)[],
  world: ViewHost,
  type: CompiledEntity,
  row: number,
): View | undefined {
  const id = world.ints[type.base + COLUMN_ID * type.rows + row] ?? 0
  const lost = all[id % LOST_SLOTS]
  if (lost?.view.locked !== LOCKED_GONE || lost.view.id !== id || Math.abs(lost.tick - world.tick) > LOST_TICKS)
    return undefined
  place(lost.view, world, row)
  return lost.view
}

/**
 * Most of the time no entity has moved, and this loop is all that `follow` costs. Entities that were spawned together
 * have ids without gaps. Where both arrays are sorted, the two ends of such a run show that all of it is equal.
 */
function firstMoved(a: Int32Array, b: Int32Array, from: number, to: number, sortedTo: number): number {
  for (let last = from + RUN; last < to && last < sortedTo; last += RUN) {
    if (a[from] !== b[from] || a[last] !== b[last] || (a[last] as number) - (a[from] as number) !== RUN) break
    from = last
  }
  while (from < to && a[from] === b[from]) from++
  return from
}

function place(view: View, { ints, floats }: Memory, row: number): void {
  view.ints = ints
  view.floats = floats
  view.row = row
}
