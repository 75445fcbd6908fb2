/**
 * Keeps the snapshots of the newest ticks in a ring, as whole worlds. Memory is allocated only when it is needed, for a
 * few snapshots at a time. Rooms use a `WorldHistory`, which packs them.
 */
import { HEADER_TICK } from '../game/compiled-game.ts'
import { copyWorld, liveInts, SMALL_INTS, type WorldLayout } from './copy-and-compare.ts'

const MIN_SNAPSHOTS = 2_048
const MAX_BYTES = 2 ** 30
/**
 * This number of snapshots of a large world share one allocation. The allocator of Linux writes zeros to the first 128 kB of
 * most allocations, which makes these resident even if they hold no entity.
 */
const BATCH = 16
/** A world has shrunk if it uses a quarter of the integers that it once used, and this many fewer. */
const SHRUNK_INTS = 2 ** 15

/**
 * Returns how many snapshots of `ints` integers a room may keep at most. If a journal or a copy from another shard
 * names a greater number, its data is damaged.
 */
export function maxSnapshots(ints: number): number {
  return Math.max(MIN_SNAPSHOTS, Math.floor(MAX_BYTES / 4 / ints))
}

export class SnapshotRing {
  readonly capacity: number
  /** Snapshots before this tick are no longer needed, so newer ones may take their memory. */
  neededFrom = 0
  readonly #layout: WorldLayout
  readonly #slots: (Int32Array | undefined)[]
  readonly #ticks: Int32Array
  /** Memory that no snapshot has used yet. */
  #fresh: Int32Array[] = []
  #newest = -1
  /** The most integers that a snapshot has used in the present memory. */
  #peakInts = 0
  /** True if the ring has far more snapshots than are needed, as after a stall. */
  #hasSurplus = false
  /** How many snapshots in a row were put while the ring had too much memory. */
  #wastefulPuts = 0

  /** Keeps the snapshots of `capacity` ticks. Pass the game, or else the number of integers, which are then all copied. */
  constructor(capacity: number, layout: WorldLayout | number) {
    this.capacity = capacity
    this.#layout = typeof layout === 'number' ? { entities: [], worldInts: layout } : layout
    this.#slots = Array.from({ length: capacity }, () => undefined)
    this.#ticks = new Int32Array(capacity).fill(-1)
  }

  get newestTick(): number {
    return this.#newest
  }

  /**
   * Returns the memory in which to write the snapshot of `tick`, which must be 0 or later. It may still contain an
   * older snapshot.
   */
  slotFor(tick: number): Int32Array {
    const index = tick % this.capacity
    const slot = this.#slots[index] ?? this.#takeOldest(tick) ?? this.#takeFresh()
    this.#slots[index] = slot
    this.#ticks[index] = tick
    if (tick > this.#newest) this.#newest = tick
    return slot
  }

  #takeFresh(): Int32Array {
    const { worldInts } = this.#layout
    if (this.#fresh.length === 0) {
      const length = worldInts > SMALL_INTS ? Math.min(BATCH, this.capacity) : 1
      const batch = new Int32Array(length * worldInts)
      this.#fresh = Array.from({ length }, (_, n) => batch.subarray(n * worldInts, (n + 1) * worldInts))
    }
    return this.#fresh.pop() as Int32Array
  }

  /**
   * Removes the oldest snapshot and returns its memory, if it is no longer needed when `tick` is added. However old they
   * are, a third of the capacity stays: after a gap, a screen still shows the snapshots before it.
   */
  #takeOldest(tick: number): Int32Array | undefined {
    const { capacity } = this
    const slots = this.#slots
    const ticks = this.#ticks
    let oldest = 0
    let oldestTick = tick
    let count = 0
    for (let index = 0; index < capacity; index++) {
      if (slots[index] === undefined) continue
      count++
      if ((ticks[index] as number) >= oldestTick) continue
      oldest = index
      oldestTick = ticks[index] as number
    }
    this.#hasSurplus = this.#layout.worldInts > SMALL_INTS && count > BATCH && oldestTick < this.neededFrom - BATCH / 2
    const hasExpired = oldestTick <= tick - capacity && 3 * count >= capacity
    if (oldestTick === tick || !(hasExpired || oldestTick < Math.max(0, this.neededFrom))) return undefined
    const slot = slots[oldest]
    slots[oldest] = undefined
    ticks[oldest] = -1
    return slot
  }

  put(tick: number, ints: Int32Array): void {
    const slot = this.slotFor(tick)
    copyWorld(this.#layout, ints, slot)
    slot[HEADER_TICK] = tick
    this.#watchSize(liveInts(this.#layout, slot))
  }

  /** Memory that was written once stays resident. So if the ring needs far less for a while, it moves to new memory. */
  #watchSize(ints: number): void {
    this.#peakInts = Math.max(this.#peakInts, ints)
    const isWasteful = this.#hasSurplus || this.#peakInts > 4 * ints + SHRUNK_INTS
    this.#wastefulPuts = isWasteful ? this.#wastefulPuts + 1 : 0
    if (this.#wastefulPuts <= this.capacity) return
    this.#wastefulPuts = 0
    this.#peakInts = ints
    this.#fresh = []
    for (const [index, old] of this.#slots.entries()) {
      const slot = old && (this.#ticks[index] as number) >= this.neededFrom ? this.#takeFresh() : undefined
      if (old && slot) copyWorld(this.#layout, old, slot)
      this.#slots[index] = slot
    }
  }

  /** Returns the snapshot of exactly this tick, if it is still in the ring. */
  find(tick: number): Int32Array | undefined {
    if (tick < 0) return undefined
    const index = tick % this.capacity
    return this.#ticks[index] === tick ? this.#slots[index] : undefined
  }

  /** @internal Like `find`, for a pass over all ticks. The next call does not overwrite the result, but later calls may. */
  peek?(tick: number): Int32Array | undefined

  /** Removes the snapshots after the tick `afterTick`. Without it, removes all. */
  clear(afterTick = -1): void {
    this.#newest = -1
    for (let index = 0; index < this.capacity; index++) {
      const tick = this.#ticks[index] ?? -1
      if (tick > afterTick) this.#ticks[index] = -1
      else if (tick > this.#newest) this.#newest = tick
    }
  }
}
