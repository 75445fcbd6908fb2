/**
 * Estimates how much of V8's heap is live. V8 lets garbage fill most of the heap, so only a full collection shows that.
 * The rooms that have opened or closed since the last one count by their average size.
 */
import type { HeapGauge } from '../platform/memory-limits.ts'

/** If a room seems to take more than this share of the heap, other code in the process has probably grown. */
const MAX_ROOM_SHARE = 1 / 8

export class HeapHeadroom {
  readonly #gauge: HeapGauge
  #rooms = 0
  /** The state at the last full collection. */
  readonly #collected = { count: 0, rooms: 0, bytes: 0 }
  /** What is live without any room. */
  #baseBytes: number
  /** Undefined until a collection has found rooms. */
  #measuredRoomBytes: number | undefined
  /** What building a room has added to the heap, garbage included. */
  readonly #builds = { count: 0, bytes: 0, bytesBefore: 0 }

  constructor(gauge: HeapGauge) {
    this.#gauge = gauge
    this.#collected.count = gauge.collections
    this.#collected.bytes = gauge.survivingBytes
    this.#baseBytes = gauge.survivingBytes
  }

  get limitBytes(): number {
    return this.#gauge.limitBytes
  }

  get liveBytes(): number {
    this.#catchUp()
    const { rooms, bytes } = this.#collected
    return Math.min(bytes + (this.#rooms - rooms) * this.roomBytes, this.#gauge.usedBytes())
  }

  get roomBytes(): number {
    this.#catchUp()
    const bytes = this.#measuredRoomBytes ?? this.#builds.bytes / Math.max(1, this.#builds.count)
    return Math.min(bytes, MAX_ROOM_SHARE * this.limitBytes)
  }

  opening(): void {
    this.#builds.bytesBefore = this.#gauge.usedBytes()
  }

  built(): void {
    const bytes = this.#gauge.usedBytes() - this.#builds.bytesBefore
    // A collection has run meanwhile.
    if (bytes < 0) return
    this.#builds.count++
    this.#builds.bytes += bytes
  }

  countRooms(rooms: number): void {
    this.#catchUp()
    this.#rooms = rooms
  }

  #catchUp(): void {
    const { collections, survivingBytes } = this.#gauge
    if (collections === this.#collected.count) return
    Object.assign(this.#collected, { count: collections, rooms: this.#rooms, bytes: survivingBytes })
    this.#baseBytes = this.#rooms === 0 ? survivingBytes : Math.min(this.#baseBytes, survivingBytes)
    if (this.#rooms > 0) this.#measuredRoomBytes = (survivingBytes - this.#baseBytes) / this.#rooms
  }
}
