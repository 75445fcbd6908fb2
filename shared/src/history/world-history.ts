/**
 * The recent ticks of a room or of its copy, in memory that follows the entities that exist. Many functions take a
 * `SnapshotRing`, so this is one, with other storage. Ask for a world again in each tick that needs it: see
 * `HistoryWindow.find`.
 *
 * Readers unpack a tick, because codecs and queries need constant offsets. Ticks are not stored as deltas, because a
 * rewind would have to apply a chain of them.
 */
import { type CompiledGame, HEADER_TICK } from '../game/compiled-game.ts'
import type { SnapshotSource } from '../sim/lag-compensation/rewound-world.ts'
import { copyWorld, liveInts } from '../world/copy-and-compare.ts'
import { SnapshotRing } from '../world/snapshot-ring.ts'
import { HistoryWindow } from './history-window.ts'
import { PackedWorlds } from './packed-worlds.ts'

/** All rooms of a game share the two worlds that `peek` fills in turn. */
const peeked = /* @__PURE__ */ new WeakMap<CompiledGame, Int32Array[]>()

export class WorldHistory extends SnapshotRing {
  /** Kill cams and spectators read this through longer windows of their own. */
  readonly packed: PackedWorlds
  readonly held: SnapshotSource
  readonly #window: HistoryWindow
  #newest = -1

  constructor(capacity: number, game: CompiledGame) {
    super(capacity, game)
    this.packed = new PackedWorlds(game)
    this.#window = new HistoryWindow(this.packed, capacity, 'everything')
    this.held = this.#window.held
  }

  override get newestTick(): number {
    return this.#newest
  }

  override put(tick: number, ints: Int32Array): void {
    const { packed } = this
    const { game } = packed
    // Packing a world that is half full would cost time, and save little.
    if (2 * liveInts(game, ints) < game.worldInts) {
      packed.put(tick, ints)
      this.#window.add(tick)
      this.#newest = Math.max(this.#newest, tick)
      return
    }
    const isReadByOthers = packed.has(tick)
    const world = this.slotFor(tick)
    copyWorld(game, ints, world)
    world[HEADER_TICK] = tick
    if (isReadByOthers) packed.put(tick, ints)
  }

  /** Keeps this tick as a whole world, which the caller fills. */
  override slotFor(tick: number): Int32Array {
    this.packed.evictFor(tick)
    this.#newest = Math.max(this.#newest, tick)
    return this.#window.addWhole(tick)
  }

  /** Whether the history has this tick, and has packed it. */
  hasPacked(tick: number): boolean {
    return this.#window.has(tick) && this.packed.has(tick)
  }

  override find(tick: number): Int32Array | undefined {
    return this.#window.find(tick)
  }

  override peek(tick: number): Int32Array | undefined {
    const { packed } = this
    const { game } = packed
    if (!this.hasPacked(tick)) return this.find(tick)
    const pair = peeked.get(game) ?? [new Int32Array(game.worldInts), new Int32Array(game.worldInts)]
    peeked.set(game, pair.reverse())
    packed.unpack(tick, pair[0] as Int32Array)
    return pair[0]
  }

  override clear(afterTick = -1): void {
    this.#newest = this.#window.clear(afterTick)
  }
}
