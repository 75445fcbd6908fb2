/**
 * Keeps the snapshots of the newest ticks in a ring. Memory for a snapshot is allocated only when it is first needed,
 * so opening many rooms that are soon closed again cannot exhaust a server's memory.
 */
import { HEADER_TICK } from '../game/compiled.ts'
import { copyWorld, type WorldLayout } from './live-rows.ts'

const MIN_SNAPSHOTS = 2_048
const MAX_BYTES = 2 ** 30

/**
 * Returns how many snapshots of `ints` integers a room may keep at most. Journals and other shards that claim more are
 * damaged.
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
  #newest = -1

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
    const slot = this.#slots[index] ?? this.#takeOldest(tick) ?? new Int32Array(this.#layout.worldInts)
    this.#slots[index] = slot
    this.#ticks[index] = tick
    if (tick > this.#newest) this.#newest = tick
    return slot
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
  }

  /** Returns the snapshot of exactly this tick, if it is still in the ring. */
  find(tick: number): Int32Array | undefined {
    if (tick < 0) return undefined
    const index = tick % this.capacity
    return this.#ticks[index] === tick ? this.#slots[index] : undefined
  }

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
