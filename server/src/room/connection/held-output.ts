/**
 * Holds back the messages of a tick until that tick is logged. Otherwise, if this process died, another could continue the
 * room without something that a player already knows. Rooms without a log do not use this.
 *
 * Messages stay in order. If too many bytes wait in a room, the player with the most of them is disconnected. Its
 * client reconnects by itself.
 *
 * An answer to a request also waits while its tick can be reverted. So does the end of its connection, for a limited
 * time. After that, the connection ends without the answer and the messages behind it.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { Commit } from '../match/commit.ts'

/** A client's connection, as its outbox uses it. Each function acts at once. */
interface Target {
  transmit(bytes: Uint8Array): void
  welcomeSent(): void
  depart(reason: CloseReason): void
}

interface Receiver {
  readonly connection: {
    readonly outbox: Outbox | undefined
    /** If `isOfLink` is true, the reason is a problem of the connection, so the client gets it at once. */
    end(reason: CloseReason, isOfLink: boolean): void
  }
}

/** Limit for all messages that are waiting for a room's players, in bytes, plus `MESSAGE_COST_BYTES` for each. */
const MAX_WAITING_BYTES = 4_194_304
/** Added to the length of each waiting message, for the memory that it takes in addition to its bytes. */
const MESSAGE_COST_BYTES = 64
/** The end of a connection waits this long behind an answer whose tick can be reverted. */
export const MAX_END_WAIT_MS = 3_000
const ALL = Number.POSITIVE_INFINITY
const TOO_SLOW: CloseReason = {
  code: 'TOO_SLOW',
  message: 'Too many messages were waiting for this player. The client reconnects by itself.',
}

export class HeldOutput {
  readonly commit: Commit
  waitingBytes = 0
  /** The newest tick with an answer to a request. */
  answerTick = 0
  private readonly receivers: readonly Receiver[]
  private readonly maxEndWaitTicks: number
  /** The outboxes of an ended room, which has forgotten its players. */
  private lastOutboxes: readonly Outbox[] = []

  constructor(commit: Commit, receivers: readonly Receiver[], tickRate: number) {
    this.commit = commit
    this.receivers = receivers
    this.maxEndWaitTicks = Math.ceil((MAX_END_WAIT_MS * tickRate) / 1000)
  }

  /** Sends the waiting output of all logged ticks. */
  release(): void {
    const { loggedTick, tick } = this.commit
    for (let i = 0; i < this.receivers.length; i++) {
      const outbox = this.receivers[i]?.connection.outbox
      outbox?.release(loggedTick)
      outbox?.endUpTo(Math.min(loggedTick, tick - this.maxEndWaitTicks))
    }
  }

  /** Lets the removed players who wait behind an answer learn their reason, before the room drops all connections. */
  hurryEnds(): void {
    for (const { connection } of this.receivers) connection.outbox?.endUpTo(this.commit.loggedTick)
  }

  /** Sends what waits, or drops it if this shard may not speak for the room. */
  close(maySend: boolean): void {
    for (const { connection } of this.receivers) {
      if (!maySend) connection.outbox?.drop()
      connection.outbox?.release(ALL)
      connection.outbox?.endUpTo(ALL)
    }
  }

  /** Holds the output of the room's end. The result sends it, or with a reason, disconnects the players without it. */
  holdEnd(): (reason?: CloseReason) => void {
    this.lastOutboxes = this.receivers.flatMap(({ connection }) => connection.outbox ?? [])
    return (reason) => {
      for (const outbox of this.lastOutboxes) reason === undefined ? outbox.release(ALL) : outbox.drop(reason)
    }
  }

  /** Ends the connections of an ended room whose answers have waited for its last save. */
  endAnswers(areSaved: boolean): void {
    for (const outbox of this.lastOutboxes) areSaved ? outbox.release(ALL, ALL) : outbox.drop()
    this.lastOutboxes = []
  }

  added(bytes: number): void {
    this.waitingBytes += bytes
    if (this.waitingBytes <= MAX_WAITING_BYTES) return
    let max: Receiver['connection'] | undefined
    for (const { connection } of this.receivers)
      if ((connection.outbox?.bytes ?? 0) > (max?.outbox?.bytes ?? 0)) max = connection
    max?.outbox?.drop()
    max?.end(TOO_SLOW, true)
  }
}

interface Waiting {
  readonly tick: number
  readonly bytes: Uint8Array | undefined
  readonly kind: 'welcome' | 'answer' | 'other'
  /** If this is set, the connection is closed with this reason. No message can follow. */
  readonly end: CloseReason | undefined
}

export class Outbox {
  /** Size of all messages that are waiting for this player, in bytes, plus `MESSAGE_COST_BYTES` for each. */
  bytes = 0
  /** Incremented when a connection of the player ends, so that `release` notices if its own messages have ended it. */
  private links = 0
  private readonly waiting: Waiting[] = []
  private readonly held: HeldOutput
  private readonly commit: Commit
  private readonly target: Target

  constructor(held: HeldOutput, target: Target) {
    this.held = held
    this.commit = held.commit
    this.target = target
  }

  /** True if new output for this player cannot be sent at once. */
  get isWaiting(): boolean {
    return this.waiting.length > 0 || this.commit.phase !== 'over'
  }

  /** Whether a removed player stays connected for now. Otherwise a takeover could undo the removal. */
  get holdsEnd(): boolean {
    return this.commit.phase === 'in-tick' || this.commit.phase === 'ending'
  }

  /** True if an answer cannot be sent at once, even if other output can. */
  get holdsAnswers(): boolean {
    return this.commit.openTick > this.commit.answersUpTo
  }

  add(bytes: Uint8Array, kind: Waiting['kind'] = 'other'): void {
    const tick = this.commit.openTick
    if (kind === 'answer') this.held.answerTick = tick
    this.push({ tick, bytes, kind, end: undefined })
  }

  addEnd(end: CloseReason): void {
    this.push({ tick: this.commit.openTick, bytes: undefined, kind: 'other', end })
  }

  private push(item: Waiting): void {
    const cost = costOf(item)
    this.waiting.push(item)
    this.bytes += cost
    this.held.added(cost)
  }

  /** Sends the waiting output of all ticks up to `upTo`, in order. It stops at an answer that has to wait longer. */
  release(upTo: number, answersUpTo?: number): void {
    const { waiting } = this
    if (waiting.length === 0) return
    let count = 0
    for (; count < waiting.length; count++) {
      const item = waiting[count]
      if (item === undefined || item.tick > upTo) break
      if (item.kind === 'answer' && item.tick > (answersUpTo ?? this.commit.answersUpTo)) break
    }
    if (count > 0) this.send(waiting.splice(0, count))
  }

  /** Closes the connection without the messages that wait, if its end belongs to a tick up to `tick`. */
  endUpTo(tick: number): void {
    const last = this.waiting.at(-1)
    if (last?.end !== undefined && last.tick <= tick) this.drop()
  }

  private send(items: readonly Waiting[]): void {
    for (const item of items) {
      const cost = costOf(item)
      this.bytes -= cost
      this.held.waitingBytes -= cost
    }
    const { links, target } = this
    for (const item of items) {
      // Sending a message can end the connection. In that case, drop the remaining messages.
      if (this.links !== links) return
      if (item.bytes !== undefined) target.transmit(item.bytes)
      if (item.kind === 'welcome') target.welcomeSent()
      if (item.end !== undefined) target.depart(item.end)
    }
  }

  /** Drops everything that waits. If the connection was to be closed after these messages, closes it now. */
  drop(reason?: CloseReason): void {
    const end = this.waiting.at(-1)?.end
    this.clear()
    if (end !== undefined) this.target.depart(reason ?? end)
  }

  /** Drops everything that waits, because the player's connection has ended. */
  clear(): void {
    this.links++
    this.held.waitingBytes -= this.bytes
    this.bytes = 0
    this.waiting.length = 0
  }
}

function costOf({ bytes }: Waiting): number {
  return MESSAGE_COST_BYTES + (bytes?.length ?? 0)
}
