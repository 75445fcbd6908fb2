/**
 * Repeats messages until all receivers have answered or left the cluster. A room's owner uses these messages to make
 * other shards delete their copies of the room, or refuse data from earlier owners. The messages are repeated even
 * after the room itself has ended.
 */

import type { ShardId } from '../../core/shard-id.ts'
import { backOff, firstDue } from '../core/retry.ts'
import { RETRY_MS, type StandbyContext } from './standby-context.ts'
import type { StandbyMessage } from './standby-messages.ts'

/** Messages with a `done` do not count. There is at most one for each room of this shard. */
const MAX_EXPIRING = 20_000
const MAX_RETRY_MS = 2_000
const EXPIRY_MS = 60_000

interface AckedMessage {
  readonly message: StandbyMessage
  readonly to: Set<ShardId>
  readonly done: (() => void) | undefined
  readonly untilMs: number
  dueMs: number
  retryMs: number
}

export class ReliableMessages {
  readonly #messages = new Map<string, AckedMessage>()
  readonly #context: Pick<StandbyContext, 'send' | 'members'>
  /** How many of the messages have no `done`. */
  #expiring = 0
  #nextMs = Number.POSITIVE_INFINITY

  constructor(context: Pick<StandbyContext, 'send' | 'members'>) {
    this.#context = context
  }

  get nextMs(): number {
    return this.#nextMs
  }

  /**
   * Sends a message to several shards, and repeats it until they have answered. `done` is called when all of them have
   * answered or left the cluster. A message without `done` is repeated for a minute at most.
   */
  send(message: StandbyMessage, to: Iterable<ShardId>, nowMs: number, done?: () => void): void {
    const shardIds = new Set(to)
    if (shardIds.size === 0) return done?.()
    if (done === undefined && this.#expiring >= MAX_EXPIRING) this.#dropOldest()
    const untilMs = done === undefined ? nowMs + EXPIRY_MS : Number.POSITIVE_INFINITY
    const entry: AckedMessage = { message, to: shardIds, done, untilMs, dueMs: nowMs, retryMs: RETRY_MS }
    const key = keyOf(message)
    this.#delete(key)
    this.#messages.set(key, entry)
    if (done === undefined) this.#expiring++
    this.#send(entry, nowMs)
    this.#nextMs = Math.min(this.#nextMs, entry.dueMs)
  }

  answered(from: ShardId, message: StandbyMessage): void {
    const key = keyOf(message)
    const entry = this.#messages.get(key)
    if (entry?.to.delete(from)) this.#endIfDone(key, entry)
  }

  onMembershipChange(): void {
    for (const [key, entry] of [...this.#messages]) {
      for (const shardId of entry.to) if (!this.#context.members.has(shardId)) entry.to.delete(shardId)
      this.#endIfDone(key, entry)
    }
  }

  tick(nowMs: number): void {
    if (nowMs < this.#nextMs) return
    for (const [key, entry] of this.#messages) {
      if (nowMs >= entry.untilMs) this.#delete(key)
      else if (nowMs >= entry.dueMs) this.#send(entry, nowMs)
    }
    this.#nextMs = firstDue(this.#messages)
  }

  forget(message: StandbyMessage): void {
    this.#delete(keyOf(message))
  }

  #endIfDone(key: string, entry: AckedMessage): void {
    if (entry.to.size > 0) return
    this.#delete(key)
    entry.done?.()
  }

  #delete(key: string): void {
    const entry = this.#messages.get(key)
    if (entry === undefined) return
    this.#messages.delete(key)
    if (entry.done === undefined) this.#expiring--
  }

  /** Gives up the message that was repeated for the longest time, and for whose answers nothing waits. */
  #dropOldest(): void {
    for (const [key, { done }] of this.#messages) if (done === undefined) return this.#delete(key)
  }

  #send(entry: AckedMessage, nowMs: number): void {
    backOff(entry, MAX_RETRY_MS, nowMs)
    for (const shardId of entry.to) this.#context.send(shardId, entry.message)
  }
}

/** Returns a key that is the same for a message and for the answers to it. */
function keyOf(message: StandbyMessage): string {
  const { room, epoch } = message
  const kind = 'drops' in message ? (message.drops ? 'fence, drops' : 'fence') : 'drop'
  return `${kind} ${room} ${epoch.generation}.${epoch.view}.${epoch.k}`
}
