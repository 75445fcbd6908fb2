/**
 * Numbers the game's messages to one player, and keeps those that may not have arrived. If a connection is lost, they
 * are sent again over the next connection.
 */

/** At most this many messages are kept. Beyond that, the oldest are dropped. */
const MAX_KEPT = 4_096
/** At most this many bytes are kept, but always at least one message. Beyond that, the oldest messages are dropped. */
const MAX_KEPT_BYTES = 524_288
/** The server looks for silent clients only now and then, so they may be silent for this much longer than allowed. */
const SPARE_MS = 1_000
/**
 * Messages age by at most this much at once. A longer gap may be a pause of the room or of the process, in which the
 * server has not looked whether the client is still there.
 */
const MAX_AGING_MS = 1_000

/** No client has received so many messages, and counting on from a larger number could overflow. */
const MAX_HEARD = 2 ** 32

interface Kept {
  readonly message: Uint8Array
  /** When the message last left the server, or else when it was added, by the log's own time. */
  atMs: number
}

export class ResendBuffer {
  count = 0
  /** The messages with the numbers 1 to `forgotten` are no longer kept. */
  forgotten = 0
  /** How many messages were sent, over all connections. The others have no connection yet. */
  private sent = 0
  /** The messages up to this number no longer wait in the server, as they do until standbys have their tick. */
  private departed = 0
  /** The log's own time, which leaves out long gaps, and what the clock said when it last advanced. */
  private timeMs = 0
  private clockMs = 0
  private lostBefore = 0
  /** The messages up to this number have arrived, or count in `lostBefore`. */
  private accounted = 0
  private readonly kept: Kept[] = []
  private bytes = 0
  private readonly keptMs: number

  /** A client that is silent for longer than `maxSilenceMs` is dropped. So what left before that has surely arrived. */
  constructor(maxSilenceMs: number) {
    this.keptMs = maxSilenceMs + SPARE_MS
  }

  /** How many messages the player will never get. */
  get lost(): number {
    return this.lostBefore + Math.max(0, this.forgotten - this.sent)
  }

  /** Adds a message. It is not copied, so the caller must not change it later. */
  add(message: Uint8Array, nowMs: number, isConnected: boolean): void {
    if (isConnected) this.advance(nowMs)
    this.kept.push({ message, atMs: this.timeMs })
    this.count++
    this.bytes += message.length
    if (isConnected) this.sent = this.count
    while (this.kept.length > MAX_KEPT || (this.bytes > MAX_KEPT_BYTES && this.kept.length > 1)) this.forget()
    while (isConnected && this.hasOldestArrived()) this.forget()
  }

  /** Call this for all that is written to the connection. If it is one of these messages, it ages from now on. */
  depart(bytes: Uint8Array, clock: { nowMs(): number }): void {
    const next = this.kept[this.departed - this.forgotten]
    if (next?.message !== bytes) return
    this.advance(clock.nowMs())
    next.atMs = this.timeMs
    this.departed++
  }

  /** Returns message number n, counted from 1, or undefined if it is not kept. */
  at(n: number): Uint8Array | undefined {
    return this.kept[n - this.forgotten - 1]?.message
  }

  /** Returns how many messages need not be sent again: the client has them (`heard`), or they are not kept. */
  settled(heard = this.sent): number {
    return Math.min(Math.max(heard, this.forgotten), this.count)
  }

  /** The size of the messages after the first `heard`. Infinity if some of them are no longer kept. */
  missedBytes(heard = this.sent): number {
    if (heard < this.forgotten) return Number.POSITIVE_INFINITY
    return this.kept.slice(heard - this.forgotten).reduce((sum, { message }) => sum + message.length, 0)
  }

  /** Call this if the client has kept reading its old connection since it counted its messages, as in a migration. */
  assumeSentArrived(): void {
    this.accounted = Math.max(this.accounted, Math.min(this.sent, this.forgotten))
  }

  /**
   * A match that was set back has forgotten messages that its client has. The client would skip as many new ones as
   * duplicates, so those that it lacks get numbers after `heard`.
   */
  continueAfter(heard = this.sent): void {
    if (heard <= this.sent || heard > MAX_HEARD) return
    while (this.forgotten < this.sent) this.forget()
    const skipped = heard - this.sent
    this.count += skipped
    this.forgotten += skipped
    this.departed += skipped
    this.sent = heard
  }

  takeMissed(heard = this.sent): readonly Uint8Array[] {
    this.lostBefore += Math.max(0, this.forgotten - Math.max(heard, this.accounted))
    this.accounted = this.forgotten
    const missed = this.kept.slice(this.settled(heard) - this.forgotten).map(({ message }) => message)
    this.departed = this.settled(heard)
    this.sent = this.count
    return missed
  }

  /** Continues after the `count` messages of another shard. The `newest` of them may not have arrived. */
  restore(count: number, newest: readonly Uint8Array[], nowMs: number): void {
    this.count = count - newest.length
    this.forgotten = this.count
    this.departed = this.count
    for (const message of newest) this.add(message, nowMs, false)
    this.sent = count
  }

  private advance(nowMs: number): void {
    this.timeMs += Math.min(Math.max(0, nowMs - this.clockMs), MAX_AGING_MS)
    this.clockMs = nowMs
  }

  private hasOldestArrived(): boolean {
    return this.departed > this.forgotten && this.timeMs - (this.kept[0]?.atMs ?? this.timeMs) > this.keptMs
  }

  private forget(): void {
    this.bytes -= this.kept.shift()?.message.length ?? 0
    this.forgotten++
    this.departed = Math.max(this.departed, this.forgotten)
  }
}
