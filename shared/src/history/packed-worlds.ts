/** Stores each past tick of a room once, by the rows that hold entities. A `HistoryWindow` reads them. */
import { assert } from '../errors/error.ts'
import { type CompiledEntity, type CompiledGame, HEADER_COUNTS, HEADER_TICK } from '../game/compiled-game.ts'
import { tablesBase } from '../world/copy-and-compare.ts'
import { copyInts, maxPackedInts, packColumn, unpackColumn } from './packed-column.ts'
import { RecordRing } from './record-ring.ts'

/** With `snapshots`, the ticks between two snapshots have only their headers, with the players' held inputs. */
export type KeptTicks = 'snapshots' | 'everything'

export class PackedWorlds {
  readonly game: CompiledGame
  /** A world's header ends where its tables begin. */
  readonly headerInts: number
  #headers = new RecordRing(1)
  /** Spectators need the tables of snapshot ticks for much longer than anything needs the others. */
  #snapshotTables = new RecordRing(1)
  #otherTables = new RecordRing(1)

  constructor(game: CompiledGame) {
    this.game = game
    this.headerInts = tablesBase(game)
  }

  /** Keeps at least so many ticks. Call this before the first `put`. */
  keepFor(ticks: number, keeps: KeptTicks): void {
    assert(this.#headers.count === 0, 'a history gets its length before its first tick')
    const snapshots = ticks / this.game.ticksPerSnapshot
    const atLeast = (ring: RecordRing, capacity: number) => (ring.capacity < capacity ? new RecordRing(capacity) : ring)
    this.#headers = atLeast(this.#headers, ticks)
    this.#snapshotTables = atLeast(this.#snapshotTables, Math.ceil(snapshots))
    if (keeps === 'everything') this.#otherTables = atLeast(this.#otherTables, ticks - Math.floor(snapshots))
  }

  /** The world must be settled. */
  put(tick: number, world: Int32Array): void {
    const { game, headerInts } = this
    const headerAt = this.#headers.add(tick, headerInts)
    const header = this.#headers.intsOf(tick)
    copyInts(world, 0, header, headerAt, headerInts)
    header[headerAt + HEADER_TICK] = tick
    const ring = this.#tablesOf(tick)
    const key = this.#keyOf(tick)
    let maxInts = 0
    for (let index = 0; index < game.entities.length; index++)
      maxInts +=
        maxPackedInts(world[HEADER_COUNTS + index] as number) * (game.entities[index] as CompiledEntity).columns
    let at = ring.add(key, maxInts)
    const tables = ring.intsOf(key)
    for (let index = 0; index < game.entities.length; index++) {
      const { base, columns, rows } = game.entities[index] as CompiledEntity
      const count = world[HEADER_COUNTS + index] as number
      for (let column = 0; count > 0 && column < columns; column++)
        at = packColumn(world, base + column * rows, count, tables, at)
    }
    ring.endNewestAt(at)
  }

  /** Removes the old tick that `put` would replace. */
  evictFor(tick: number): void {
    this.#headers.evictFor(tick)
    this.#tablesOf(tick).evictFor(this.#keyOf(tick))
  }

  has(tick: number): boolean {
    return this.hasHeader(tick) && this.#tablesOf(tick).find(this.#keyOf(tick)) >= 0
  }

  hasHeader(tick: number): boolean {
    return this.#headers.find(tick) >= 0
  }

  /** How many integers of a stored tick are in use. */
  liveIntsAt(tick: number): number {
    const { entities } = this.game
    const header = this.#headers.intsOf(tick)
    const countsAt = this.#headers.find(tick) + HEADER_COUNTS
    let ints = this.headerInts
    for (let index = 0; index < entities.length; index++)
      ints += (header[countsAt + index] as number) * (entities[index] as CompiledEntity).columns
    return ints
  }

  /** Makes `world` equal to a stored tick. It must be new, or hold a world of the same game. */
  unpack(tick: number, world: Int32Array): void {
    const { entities } = this.game
    const header = this.#headers.intsOf(tick)
    const countsAt = this.#headers.find(tick) + HEADER_COUNTS
    const ring = this.#tablesOf(tick)
    const key = this.#keyOf(tick)
    const tables = ring.intsOf(key)
    for (let index = 0, at = ring.find(key); index < entities.length; index++) {
      const { base, columns, rows } = entities[index] as CompiledEntity
      const count = header[countsAt + index] as number
      const before = world[HEADER_COUNTS + index] as number
      for (let column = 0; count + before > 0 && column < columns; column++) {
        const first = base + column * rows
        at = unpackColumn(tables, at, world, first, count)
        for (let row = count; row < before; row++) world[first + row] = 0
      }
    }
    this.unpackHeader(tick, world)
  }

  unpackHeader(tick: number, into: Int32Array): void {
    copyInts(this.#headers.intsOf(tick), this.#headers.find(tick), into, 0, this.headerInts)
  }

  #tablesOf(tick: number): RecordRing {
    return tick % this.game.ticksPerSnapshot === 0 ? this.#snapshotTables : this.#otherTables
  }

  /** Numbers the ticks of either ring without gaps. */
  #keyOf(tick: number): number {
    const every = this.game.ticksPerSnapshot
    const snapshots = (tick - (tick % every)) / every
    return tick % every === 0 ? snapshots : tick - snapshots
  }
}
