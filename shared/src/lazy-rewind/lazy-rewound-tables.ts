/** A rewound world whose tables stay empty until something reads them. */
import type { GridView } from '../collections/grid-view.ts'
import { type CompiledEntity, HEADER_COUNTS } from '../game/compiled-game.ts'
import { PlaybackBlender } from '../sim/lag-compensation/playback-blender.ts'
import { MAX_EXTRAPOLATED_TICKS, type SeatViews, type SnapshotSource } from '../sim/lag-compensation/rewound-world.ts'
import type { SeenFrame } from '../sim/lag-compensation/seen-frame.ts'
import { tablesBase } from '../world/copy-and-compare.ts'
import { clearRows, copyRow } from '../world/entity-rows.ts'
import { moveTable } from '../world/extrapolation.ts'
import { mergeTable } from '../world/interpolation.ts'
import type { World } from '../world/world.ts'

/** The states of a table, in their order. It gets what the client had, then what was hidden, and then what was predicted. */
const EMPTY = 0
const LOADED = 1
const COMPLETE = 2
const FILLED = 3

export class LazyRewoundTables {
  readonly world: World
  readonly history: SnapshotSource
  readonly frame: SeenFrame
  readonly stamp: Int32Array
  /** For each type, how many queries have done without its table in this view. */
  readonly queries: Int32Array
  readonly #states: Uint8Array
  /** An empty table keeps its last rows, because entity objects point to them. These are their counts. */
  readonly #keptRows: Int32Array
  readonly #before: Int32Array
  #hasSeats = false
  #blender: PlaybackBlender | undefined

  constructor(world: World, history: SnapshotSource, frame: SeenFrame) {
    const { entities, worldInts } = world.game
    this.world = world
    this.history = history
    this.frame = frame
    this.stamp = frame.stamp
    this.queries = new Int32Array(entities.length)
    this.#states = new Uint8Array(entities.length)
    this.#keptRows = new Int32Array(entities.length)
    this.#before = new Int32Array(worldInts)
    for (const { name, grid } of entities) if (grid) (world.byName[name] as unknown as GridView).playback = this
  }

  get views(): SeatViews | undefined {
    return this.frame.views
  }

  /** The older (0) or newer (1) snapshot, as the client had it. */
  snapshot(which: 0 | 1): Int32Array {
    return this.frame.source.find(this.stamp[which] as number) as Int32Array
  }

  /** For how many ticks the client has moved the entities beyond its newest snapshot. */
  get extrapolatedTicks(): number {
    return this.stamp[0] === this.stamp[1] ? Math.min(this.stamp[2] as number, MAX_EXTRAPOLATED_TICKS) : 0
  }

  isEmpty(index: number): boolean {
    return this.#states[index] === EMPTY
  }

  /** Call this when the view has changed. */
  empty(older: Int32Array): void {
    const { ints } = this.world
    for (let at = 0; at < HEADER_COUNTS; at++) ints[at] = older[at] as number
    for (let index = 0; index < this.#states.length; index++) {
      if (!this.isEmpty(index)) this.#keptRows[index] = ints[HEADER_COUNTS + index] as number
      ints[HEADER_COUNTS + index] = this.queries[index] = 0
      this.#states[index] = EMPTY
    }
    this.#hasSeats = false
    this.world.adopt()
  }

  /** Does all that a table still needs. */
  fill(index: number): void {
    if (this.#states[index] === FILLED) return
    this.complete(index)
    this.frame.retimeTable(this.world.table(index).type, this.world)
    this.#adopt()
    this.world.table(index).objects.follow(this.#before, this.world.ints)
    this.#states[index] = FILLED
  }

  /** Copies the entities that the client had, without extrapolating them. */
  load(index: number): void {
    if (!this.isEmpty(index)) return
    const { ints, game } = this.world
    const type = game.entities[index] as CompiledEntity
    const a = this.snapshot(0)
    const b = this.snapshot(1)
    if (!this.#hasSeats) for (let at = game.seatBase, end = tablesBase(game); at < end; at++) ints[at] = a[at] as number
    this.#hasSeats = true
    const kept = this.#keptRows[index] as number
    const before = this.#before
    for (let row = 0; row < kept; row++) copyRow(type, ints, row, before, row)
    clearRows(type, before, kept, before[HEADER_COUNTS + index] as number)
    before[HEADER_COUNTS + index] = kept
    const count = mergeTable(type, a, b, a === b ? 0 : (this.stamp[2] as number), ints, this.world.lifetimes)
    clearRows(type, ints, count, kept)
    ints[HEADER_COUNTS + index] = count
    this.#states[index] = LOADED
    this.#adopt()
  }

  /** Adds the hidden entities. An empty table is loaded, extrapolated and blended first. */
  complete(index: number): void {
    if ((this.#states[index] as number) >= COMPLETE) return
    const type = this.world.game.entities[index] as CompiledEntity
    if (this.isEmpty(index)) {
      this.load(index)
      for (let tick = this.extrapolatedTicks; tick > 0; tick--)
        moveTable(this.world, index, 1 / this.world.game.tickRate)
      const { frame } = this
      if (frame.blends) {
        this.#blender ??= new PlaybackBlender(this.world)
        this.#blender.apply(type, frame.source, this.stamp, frame.blends, frame.seat)
      }
    }
    this.views?.hidden?.add(type, this.world, this.stamp)
    this.#states[index] = COMPLETE
    this.#adopt()
  }

  /** Attachments take another value of `loads` for another view. */
  #adopt(): void {
    this.world.adopt()
    this.world.loads--
  }
}
