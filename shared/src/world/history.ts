/**
 * Keeps the snapshots of the newest ticks in a ring. Memory for a snapshot is allocated only when it is first needed,
 * so opening many rooms that are soon closed again cannot exhaust a server's memory.
 */
import { HEADER_TICK } from '../game/compiled.ts'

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
  readonly #ints: number
  readonly #slots: (Int32Array | undefined)[]
  readonly #ticks: Int32Array
  #newest = -1

  /** Keeps the snapshots of `capacity` ticks. Each consists of `ints` integers. */
  constructor(capacity: number, ints: number) {
    this.capacity = capacity
    this.#ints = ints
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
    this.#ticks[index] = tick
    if (tick > this.#newest) this.#newest = tick
    return this.#slots[index] ?? this.#takeSlot(index)
  }

  #takeSlot(index: number): Int32Array {
    const slot = new Int32Array(this.#ints)
    this.#slots[index] = slot
    return slot
  }

  put(tick: number, ints: Int32Array): void {
    const slot = this.slotFor(tick)
    slot.set(ints)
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
