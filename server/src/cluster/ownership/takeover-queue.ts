/**
 * Rooms that this shard was asked to resume, and whose copies still lack ticks that must be computed first. That can
 * take seconds. So it is done in slices, one room after another, and the shard keeps its lease.
 */
import type { ShardId } from '../core/shard-id.ts'
import type { RoomMessageBody } from './messages.ts'

/** How long one slice takes, and the pause after it. */
const SLICE_MS = 4
const PAUSE_MS = 1

/** A coordinator asks this shard to run a room. */
export type Assignment = Extract<RoomMessageBody, { readonly t: 'open' }>

interface QueuedTakeover {
  readonly coordinator: ShardId
  readonly assignment: Assignment
}

export class TakeoverQueue {
  readonly #prepare: (id: string, maxMs: number) => boolean
  readonly #waiting = new Map<string, QueuedTakeover>()
  /** The room whose ticks are being computed. The others wait until it is ready. */
  #current = ''
  #dueMs = Number.POSITIVE_INFINITY

  /** `prepare` computes ticks for up to `maxMs`, and returns whether the room can resume. */
  constructor(prepare: (id: string, maxMs: number) => boolean) {
    this.#prepare = prepare
  }

  get nextMs(): number {
    return this.#waiting.size === 0 ? Number.POSITIVE_INFINITY : this.#dueMs
  }

  /** Computes a slice of ticks. Returns whether the room can resume now. If not, `next` returns it again after a pause. */
  tryCatchUp(takeover: QueuedTakeover, nowMs: number): boolean {
    const { id } = takeover.assignment
    if (this.#waiting.size === 0) this.#current = id
    if (this.#prepare(id, id === this.#current ? SLICE_MS : 0)) {
      this.#waiting.delete(id)
      return true
    }
    this.#waiting.set(id, takeover)
    this.#dueMs = nowMs + PAUSE_MS
    return false
  }

  /** Takes the takeover whose turn it is off the list. */
  next(nowMs: number): QueuedTakeover | undefined {
    if (nowMs < this.nextMs) return undefined
    const next = this.#waiting.get(this.#current) ?? this.#mostUrgent()
    if (next === undefined) return undefined
    this.#current = next.assignment.id
    this.#waiting.delete(this.#current)
    return next
  }

  #mostUrgent(): QueuedTakeover | undefined {
    for (const takeover of this.#waiting.values()) if (takeover.assignment.isWanted) return takeover
    return this.#waiting.values().next().value
  }

  clear(): void {
    this.#waiting.clear()
  }
}
