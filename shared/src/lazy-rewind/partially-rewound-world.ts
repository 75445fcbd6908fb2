/**
 * What `HitFinder` gets in place of the rewound world, for one query. The finder goes through one table at a time, so
 * this object is also the current table, and its spatial index.
 */

import type { Table, World } from '../collision/hit-finder.ts'
import type { Candidates } from '../collision/spatial-index.ts'
import { COLUMN_FLAGS, FLAG_DEAD } from '../game/compiled-game.ts'
import { type Memory, makeMemory } from '../world/entity-view-cache.ts'
import type { LazyRewoundTables } from './lazy-rewound-tables.ts'
import { QueryVolume, type TargetType } from './query-volume.ts'
import type { RewindCandidates } from './rewind-candidates.ts'

export class PartiallyRewoundWorld implements World, Table, Candidates {
  ints: Int32Array
  floats: Float32Array
  count = 0
  readonly probe = new QueryVolume()
  /** A ray with `skip` or `immune` gives entity objects to game code, and only a whole table has those. */
  kind: 'circle' | 'ray' | 'ray with callbacks' = 'circle'
  shooter = 0
  readonly #tables: LazyRewoundTables
  readonly #near: readonly (RewindCandidates | undefined)[]
  readonly #memory: Memory
  /** Set while a circle goes through gathered rows. */
  #target: TargetType | undefined
  #flags = 0
  #row = 0
  #end = 0

  /** `near` is by the index of the type. */
  constructor(tables: LazyRewoundTables, near: readonly (RewindCandidates | undefined)[]) {
    this.#tables = tables
    this.#near = near
    this.#memory = makeMemory(tables.world.game.worldInts)
    this.ints = this.#memory.ints
    this.floats = this.#memory.floats
  }

  table(index: number): Table {
    const { world } = this.#tables
    const near = this.#near[index] as RewindCandidates
    const { type, ids } = near.target
    const count = near.gather(this.probe, this.#memory.ints)
    const meetsNone = count === 0 || (count === 1 && this.#memory.ints[ids] === this.shooter)
    const needsObjects = this.kind === 'ray with callbacks' && !meetsNone
    if (count < 0 || needsObjects) {
      if (needsObjects) world.rewindTable?.(index)
      else this.#tables.fill(index)
      this.#use(world)
      return world.table(index)
    }
    this.#use(this.#memory)
    this.#flags = type.base + COLUMN_FLAGS * type.rows
    this.#row = -1
    this.#end = count
    // A circle ends by `next`, because `switchToTable` may give it more rows.
    this.count = this.kind === 'circle' ? type.max : count
    if (this.kind === 'circle') this.#target = near.target
    return this
  }

  /**
   * Call this before a visitor's `seenBy` changes the view. The query then goes on from the same row of the whole table,
   * as it does in a replay.
   */
  switchToTable(): void {
    if (this.#target === undefined) return
    const { type, ids } = this.#target
    const table = this.#tables.world.table(type.index)
    this.#tables.fill(type.index)
    this.#row = table.rowOf(this.ints[ids + this.#row] as number)
    this.#end = table.count
    this.#target = undefined
    this.#use(this.#tables.world)
  }

  #use({ ints, floats }: Memory): void {
    this.ints = ints
    this.floats = floats
  }

  livesAt(row: number): boolean {
    return ((this.ints[this.#flags + row] as number) & FLAG_DEAD) === 0
  }

  viewAt(): never {
    throw new Error('Gathered rows have no entity objects.')
  }

  spatialIndex(): this {
    return this
  }

  openForHitbox(): Candidates {
    return this
  }

  next(): number {
    return ++this.#row < this.#end ? this.#row : this.count
  }

  close(): void {
    this.#target = undefined
  }
}
