/**
 * Finds the entities that have just ended, and lived so briefly that snapshots can miss them, such as a bullet at close
 * range. Allocates nothing.
 */
import { COLUMN_ID, type CompiledEntity, type CompiledGame, findRow, HEADER_COUNTS } from '@tickmesh/shared/internal'

export class ShortLivedEntities {
  count = 0
  /** For each entity: the index of its type, its row in the last snapshot that has it, and its id. */
  readonly types: Uint16Array
  readonly rows: Uint16Array
  private readonly ids: Int32Array
  private readonly entities: readonly CompiledEntity[]
  /** For each type: how many entities it had in `seenTick`, and then their ids. */
  private readonly seen: readonly Int32Array[]
  private seenTick = -1

  constructor({ entities }: CompiledGame) {
    const max = entities.reduce((sum, { grid, max }) => sum + (grid === undefined ? max : 0), 0)
    this.entities = entities
    this.types = new Uint16Array(max)
    this.rows = new Uint16Array(max)
    this.ids = new Int32Array(max)
    this.seen = entities.map(({ rows }) => new Int32Array(1 + rows))
  }

  /** Looks at the world after `tick`. Returns false if that tick has surely ended no entity, so that `find` is needless. */
  mayHaveEnded(tick: number, world: Int32Array): boolean {
    let mayHaveEnded = tick !== this.seenTick + 1
    this.seenTick = tick
    for (let index = 0; index < this.entities.length; index++) {
      const { base, rows } = this.entities[index] as CompiledEntity
      const seen = this.seen[index] as Int32Array
      const ids = base + COLUMN_ID * rows
      const count = world[HEADER_COUNTS + index] as number
      const seenCount = seen[0] as number
      let row = 0
      while (row < seenCount && row < count && seen[1 + row] === world[ids + row]) row++
      if (row < seenCount) mayHaveEnded = true
      for (; row < count; row++) seen[1 + row] = world[ids + row] as number
      seen[0] = count
    }
    return mayHaveEnded
  }

  /** Finds the entities of `last` that are neither in the `earlier` snapshot nor in the `next`. */
  find(earlier: Int32Array, last: Int32Array, next: Int32Array): void {
    this.count = 0
    for (let index = 0; index < this.entities.length; index++) {
      const type = this.entities[index] as CompiledEntity
      if (type.grid !== undefined) continue
      const ids = type.base + COLUMN_ID * type.rows
      const rows = last[HEADER_COUNTS + index] ?? 0
      const end = ids + (next[HEADER_COUNTS + index] ?? 0)
      for (let row = 0, at = ids; row < rows; row++) {
        const id = last[ids + row] ?? 0
        while (at < end && (next[at] ?? 0) < id) at++
        if ((at < end && next[at] === id) || has(earlier, type, id)) continue
        this.types[this.count] = index
        this.rows[this.count] = row
        this.ids[this.count++] = id
      }
    }
  }

  /** Finds the entities that would be short-lived if the tick after `last` ended them. */
  findYoung(earlier: Int32Array, last: Int32Array): void {
    this.find(earlier, last, earlier)
  }

  /** True if `snapshot` has entity number `n` of those that were found. */
  isIn(snapshot: Int32Array, n: number): boolean {
    return has(snapshot, this.entities[this.types[n] ?? 0] as CompiledEntity, this.ids[n] ?? 0)
  }
}

function has(snapshot: Int32Array, type: CompiledEntity, id: number): boolean {
  return findRow(type, snapshot, snapshot[HEADER_COUNTS + type.index] ?? 0, id) >= 0
}
