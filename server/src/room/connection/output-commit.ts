/**
 * Holds back messages about a tick until all standbys, the shards with live copies of the room, have that tick.
 * Otherwise, if this shard died, a standby could continue the room without something that a player already knows. Rooms
 * without standbys do not use this.
 *
 * Messages stay in order. If too many bytes wait in a room, the player with the most of them is disconnected. Its
 * client reconnects by itself.
 *
 * An answer to a request also waits while its tick can be reverted. So does the end of its connection, for a limited
 * time. After that, the connection ends without the answer and the messages behind it.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { StandbyStream } from '../match/standby-stream.ts'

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
const TOO_SLOW: CloseReason = {
  code: 'TOO_SLOW',
  message: 'Too many messages were waiting for this player. The client reconnects by itself.',
}

export class OutputCommit {
  /** New output belongs to this tick: the tick that runs now or, between two ticks, the next one. */
  openTick = 1
  inTick = false
  waitingBytes = 0
  /** The answers of later ticks wait longer than other output, because a persistent room could still revert those ticks. */
  durableTick = Number.POSITIVE_INFINITY
  /** The newest tick with an answer to a request. */
  answerTick = 0
  /** The end of a connection no longer waits for an answer if it belongs to this tick, or an earlier one. */
  overdueTick = -1
  private readonly stream: StandbyStream
  private readonly receivers: readonly Receiver[]
  private ended = false
  /** The outboxes of an ended room, which has forgotten its players. */
  private lastOutboxes: readonly Outbox[] = []
  /** The newest idle period skipped the ticks after `idleAfter`, up to and including `skippedTo`. */
  private idleAfter = 0
  private skippedTo = 0

  constructor(stream: StandbyStream, receivers: readonly Receiver[]) {
    this.stream = stream
    this.receivers = receivers
  }

  /** The newest tick that all standbys have. With the last tick before an idle period, they know all skipped ones, too. */
  get committedTick(): number {
    let tick = this.stream.heldTick
    // A throw undoes its tick, so even without standbys, output waits until its tick is complete.
    if (tick >= this.openTick) tick = this.openTick - 1
    return tick >= this.idleAfter ? Math.max(tick, this.skippedTo) : tick
  }

  /** True if new output has to wait until all standbys have the current tick. */
  get waits(): boolean {
    return !this.ended && this.committedTick < this.openTick
  }

  begin(tick: number): void {
    this.openTick = tick
    this.inTick = true
  }

  /** Call this after a tick, when the tick was passed on to the standbys. */
  end(tick: number): void {
    this.openTick = tick + 1
    this.inTick = false
  }

  /** Call this between two ticks when an idle period has left out the ticks up to `tick`. */
  skipTo(tick: number): void {
    this.idleAfter = this.openTick - 1
    this.skippedTo = tick
  }

  /** Sends the waiting output of all ticks that every standby has by now. */
  release(): void {
    const { committedTick } = this
    for (let i = 0; i < this.receivers.length; i++) this.receivers[i]?.connection.outbox?.release(committedTick)
  }

  /** Call this before the room drops all connections. A removed player who waits behind an answer learns its reason now. */
  hurryEnds(): void {
    this.overdueTick = this.openTick
    for (const { connection } of this.receivers) connection.outbox?.endIfOverdue(this.committedTick)
  }

  /** Sends what waits, or drops it if this shard may not speak for the room. Later output is sent at once. */
  close(maySend: boolean): void {
    this.ended = true
    this.inTick = false
    this.overdueTick = this.openTick
    for (const { connection } of this.receivers)
      maySend ? connection.outbox?.release(Number.POSITIVE_INFINITY) : connection.outbox?.drop()
  }

  /** Holds the output of the room's end. The result sends it, or with a reason, disconnects the players without it. */
  holdEnd(): (reason?: CloseReason) => void {
    this.lastOutboxes = this.receivers.flatMap(({ connection }) => connection.outbox ?? [])
    this.inTick = true
    return (reason) => {
      this.ended = true
      for (const outbox of this.lastOutboxes)
        reason === undefined ? outbox.release(Number.POSITIVE_INFINITY) : outbox.drop(reason)
    }
  }

  /** Ends the connections of an ended room whose answers have waited for its last save. */
  endAnswers(areSaved: boolean): void {
    if (areSaved) this.durableTick = Number.POSITIVE_INFINITY
    for (const outbox of this.lastOutboxes) areSaved ? outbox.release(Number.POSITIVE_INFINITY) : outbox.drop()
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
  private readonly commit: OutputCommit
  private readonly target: Target

  constructor(commit: OutputCommit, target: Target) {
    this.commit = commit
    this.target = target
  }

  /** True if new output for this player cannot be sent at once. */
  get isWaiting(): boolean {
    return this.waiting.length > 0 || this.commit.waits
  }

  /** Whether a removed player stays connected for now. Otherwise a takeover could undo the removal. */
  get holdsEnd(): boolean {
    return this.commit.inTick && this.isWaiting
  }

  /** True if an answer cannot be sent at once, even if other output can. */
  get holdsAnswers(): boolean {
    return this.commit.openTick > this.commit.durableTick
  }

  add(bytes: Uint8Array, kind: Waiting['kind'] = 'other'): void {
    const tick = this.commit.openTick
    if (kind === 'answer') this.commit.answerTick = tick
    this.push({ tick, bytes, kind, end: undefined })
  }

  addEnd(end: CloseReason): void {
    this.push({ tick: this.commit.openTick, bytes: undefined, kind: 'other', end })
  }

  private push(item: Waiting): void {
    const cost = costOf(item)
    this.waiting.push(item)
    this.bytes += cost
    this.commit.added(cost)
  }

  /** Sends the waiting output of all ticks up to `committedTick`, in order. */
  release(committedTick: number): void {
    const { waiting } = this
    if (waiting.length === 0) return
    let count = 0
    for (; count < waiting.length; count++) {
      const item = waiting[count]
      if (item === undefined || item.tick > committedTick) break
      if (item.kind === 'answer' && item.tick > this.commit.durableTick) break
    }
    if (count > 0) this.send(waiting.splice(0, count))
    this.endIfOverdue(committedTick)
  }

  endIfOverdue(committedTick: number): void {
    const last = this.waiting.at(-1)
    if (last?.end !== undefined && last.tick <= committedTick && last.tick <= this.commit.overdueTick) this.drop()
  }

  private send(items: readonly Waiting[]): void {
    for (const item of items) {
      const cost = costOf(item)
      this.bytes -= cost
      this.commit.waitingBytes -= cost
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
    this.commit.waitingBytes -= this.bytes
    this.bytes = 0
    this.waiting.length = 0
  }
}

function costOf({ bytes }: Waiting): number {
  return MESSAGE_COST_BYTES + (bytes?.length ?? 0)
}
