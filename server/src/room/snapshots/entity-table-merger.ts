/** Notes from which snapshot each row of a table comes, and then writes that table straight into a world. */
import {
  COLUMN_ID,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  clearRows,
  copyRow,
  gatherRows,
  HEADER_COUNTS,
  lerpRaw,
  teleportsOf,
  type World,
} from '@tickmesh/shared/internal'

const OLDER = 0
const NEWER = 1
const PRESENT = 2

export class EntityTableMerger {
  /** The older and the newer snapshot. */
  a: Int32Array = new Int32Array(0)
  b = this.a
  count = 0
  #fraction = 0
  /** A world that has only counts and ids, for the entity objects to follow. */
  readonly #ids: Int32Array
  #idsAt = 0
  readonly #sources: Uint8Array
  readonly #rows: Int32Array
  /** The row in `b` towards which an entity moves, or -1. */
  readonly #goals: Int32Array
  /** For each type, the fields that clients interpolate. */
  readonly #smooth: readonly (readonly CompiledField[])[]

  constructor({ entities, worldInts }: CompiledGame) {
    const maxRows = Math.max(0, ...entities.map(({ max }) => max))
    this.#ids = new Int32Array(worldInts)
    this.#sources = new Uint8Array(maxRows)
    this.#rows = new Int32Array(maxRows)
    this.#goals = new Int32Array(maxRows)
    this.#smooth = entities.map(({ fields }) =>
      fields.filter(({ field }) => field.smooth && field.visibility !== 'server'),
    )
  }

  /** Returns false if a snapshot is missing. */
  use(a: Int32Array | undefined, b: Int32Array | undefined, fraction: number): boolean {
    if (a === undefined || b === undefined) return false
    this.a = a
    this.b = b
    this.#fraction = fraction
    return true
  }

  begin(type: CompiledEntity): void {
    this.count = 0
    this.#idsAt = type.base + COLUMN_ID * type.rows
  }

  /** `goal` is the entity's row in the newer snapshot, or -1. */
  addOlder(id: number, row: number, goal: number): void {
    this.#add(id, OLDER, row, goal)
  }

  addNewer(id: number, row: number): void {
    this.#add(id, NEWER, row, -1)
  }

  addPresent(id: number, row: number): void {
    this.#add(id, PRESENT, row, -1)
  }

  #add(id: number, source: number, row: number, goal: number): void {
    const to = this.count++
    this.#ids[this.#idsAt + to] = id
    this.#sources[to] = source
    this.#rows[to] = row
    this.#goals[to] = goal
  }

  /** Replaces the table in `world`. Call `world.adopt` after the last table. */
  copy(type: CompiledEntity, present: Int32Array, world: World): void {
    const { a, b, count } = this
    const { ints } = world
    const countAt = HEADER_COUNTS + type.index
    if (count === 0 && ints[countAt] === 0) return
    this.#ids[countAt] = count
    world.table(type.index).objects.follow(ints, this.#ids, ints[countAt])
    // Most rows come from the older snapshot, and copying by columns is quicker.
    gatherRows(type, a, this.#rows, count, ints)
    for (let to = 0; to < count; to++) {
      const source = this.#sources[to]
      if (source !== OLDER) copyRow(type, source === NEWER ? b : present, this.#rows[to] as number, ints, to)
    }
    clearRows(type, ints, count, ints[countAt] as number)
    ints[countAt] = count
  }

  /** Gives the smooth fields the values that `lerpRow` would. */
  interpolate(type: CompiledEntity, out: Int32Array): void {
    const { a, b, count } = this
    if (type.timers !== undefined) this.#interpolateTimers(type.timers, out)
    if (a === b) return
    const fields = this.#smooth[type.index] as readonly CompiledField[]
    const rows = this.#rows
    const goals = this.#goals
    for (let to = 0; to < count; to++) {
      const goal = goals[to] as number
      if (goal >= 0 && teleportsOf(type, a, rows[to] as number) !== teleportsOf(type, b, goal)) goals[to] = -1
    }
    for (let i = 0; i < fields.length; i++) {
      const { field, offset } = fields[i] as CompiledField
      for (let to = 0; to < count; to++) {
        const goal = goals[to] as number
        if (goal < 0) continue
        const from = a[offset + (rows[to] as number)] as number
        const end = b[offset + goal] as number
        if (from !== end) out[offset + to] = lerpRaw(field, from, end, this.#fraction)
      }
    }
  }

  /** Rows from the present keep their end ticks, because the world has the present tick. */
  #interpolateTimers(timers: NonNullable<CompiledEntity['timers']>, out: Int32Array): void {
    const { a, b, count } = this
    for (let to = 0; to < count; to++) {
      const row = this.#rows[to] as number
      if (this.#sources[to] === OLDER) timers.interpolate(a, row, b, this.#goals[to] as number, this.#fraction, out, to)
      else if (this.#sources[to] === NEWER) timers.interpolate(b, row, b, -1, 0, out, to)
    }
  }
}
