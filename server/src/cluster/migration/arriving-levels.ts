/**
 * Collects the levels of rooms that move here from another version of the game. A level is too large for one message, and
 * comes in pieces while the room still runs. So the state that follows when the room has stopped is small.
 */
import { isSameEpoch, type RoomEpoch } from '../membership/membership.ts'
import { firstDue } from '../retry.ts'
import type { MoveMessageOf } from './move-messages.ts'

/** For all levels together. Further ones get no answer, and their owners try again later. */
const MAX_BYTES = 256 * 1024 * 1024
/** A level is forgotten if its move has sent nothing for this long. */
const KEPT_MS = 30_000

interface Arriving {
  readonly next: RoomEpoch
  readonly bytes: Uint8Array
  have: number
  dueMs: number
}

export class ArrivingLevels {
  readonly #levels = new Map<string, Arriving>()

  get nextMs(): number {
    return firstDue(this.#levels)
  }

  /** Returns how many bytes of the level are here now. Undefined if there is no space for it. */
  add({ room, next, size, offset, bytes }: MoveMessageOf<'level'>, nowMs: number): number | undefined {
    let level = this.#levels.get(room)
    if (level === undefined || !isSameEpoch(level.next, next) || level.bytes.length !== size) {
      this.#levels.delete(room)
      if ([...this.#levels.values()].reduce((sum, other) => sum + other.bytes.length, size) > MAX_BYTES)
        return undefined
      level = { next, bytes: new Uint8Array(size), have: 0, dueMs: 0 }
      this.#levels.set(room, level)
    }
    level.dueMs = nowMs + KEPT_MS
    if (offset === level.have && offset + bytes.length <= size) {
      level.bytes.set(bytes, offset)
      level.have += bytes.length
    }
    return level.have
  }

  /** Returns the level of this move, if all of it is here. */
  of(room: string, next: RoomEpoch): Uint8Array | undefined {
    const level = this.#levels.get(room)
    return level && isSameEpoch(level.next, next) && level.have === level.bytes.length ? level.bytes : undefined
  }

  forget(room: string): void {
    this.#levels.delete(room)
  }

  forgetOld(nowMs: number): void {
    for (const [room, { dueMs }] of this.#levels) if (nowMs >= dueMs) this.#levels.delete(room)
  }
}
