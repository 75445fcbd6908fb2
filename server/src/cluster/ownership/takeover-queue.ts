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
export type Grant = Extract<RoomMessageBody, { readonly t: 'open' }>

interface AskedFor {
  readonly coordinator: ShardId
  readonly grant: Grant
}

export class TakeoverQueue {
  readonly #prepare: (id: string, maxMs: number) => boolean
  readonly #waiting = new Map<string, AskedFor>()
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

  /** Returns whether the room can resume now. If not, `next` returns the request again after a pause. */
  isReady(asked: AskedFor, nowMs: number): boolean {
    const { id } = asked.grant
    if (this.#waiting.size === 0) this.#current = id
    if (this.#prepare(id, id === this.#current ? SLICE_MS : 0)) {
      this.#waiting.delete(id)
      return true
    }
    this.#waiting.set(id, asked)
    this.#dueMs = nowMs + PAUSE_MS
    return false
  }

  /** Takes the request whose turn it is off the list. */
  next(nowMs: number): AskedFor | undefined {
    if (nowMs < this.nextMs) return undefined
    const next = this.#waiting.get(this.#current) ?? this.#mostUrgent()
    if (next === undefined) return undefined
    this.#current = next.grant.id
    this.#waiting.delete(this.#current)
    return next
  }

  #mostUrgent(): AskedFor | undefined {
    for (const asked of this.#waiting.values()) if (asked.grant.isWanted) return asked
    return this.#waiting.values().next().value
  }

  clear(): void {
    this.#waiting.clear()
  }
}
