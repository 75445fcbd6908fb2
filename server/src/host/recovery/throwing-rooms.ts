/** Counts the rooms of this process that have thrown lately. Many at once point to the release. */
import { ROLLBACK_MS } from './recovery-states.ts'

/** One bad room, or an old and rare bug on a large server, is no reason to stop matches. */
const MIN_ROOMS = 3
const MIN_SHARE = 0.2
/** Beyond it, the oldest are forgotten. */
const MAX_KEPT = 10_000

export class ThrowingRooms {
  /** Maps each room id to the time of its last throw, oldest first. */
  readonly #lastMs = new Map<string, number>()

  add(id: string, nowMs: number): void {
    this.#lastMs.delete(id)
    this.#lastMs.set(id, nowMs)
    for (const [old, atMs] of this.#lastMs) {
      if (nowMs - atMs < ROLLBACK_MS && this.#lastMs.size <= MAX_KEPT) break
      this.#lastMs.delete(old)
    }
  }

  /** Call this right after `add`, with the number of rooms that the process runs. */
  areMany(rooms: number): boolean {
    return this.#lastMs.size >= Math.max(MIN_ROOMS, MIN_SHARE * rooms)
  }
}
