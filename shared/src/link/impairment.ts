/**
 * A model of a bad network in one direction: says when a packet arrives, or that it is lost. It uses seeded random
 * numbers, and no clock. Ordered packets never overtake each other and are never lost: as with TCP, a loss delays all
 * packets behind it.
 */
import { NetError } from '../errors/error.ts'
import type { DelayTrace } from './network-trace.ts'
import { OutageSchedule } from './outage-schedule.ts'

/** How bad the network is in one direction. By default, it is perfect. */
export interface ImpairmentOptions {
  readonly seed?: number
  /** The smallest delay of a packet. Jitter is added to it. */
  readonly delayMs?: number
  /** Mean of the random delay that is added to each packet. */
  readonly jitterMs?: number
  /**
   * `exponential` (default): like delays in real queues, with a mean and standard deviation of `jitterMs`, and at most
   * six times that. `uniform`: from 0 to twice `jitterMs`.
   */
  readonly jitterShape?: 'exponential' | 'uniform'
  /** Share of packets that are lost in the long run, 0 to 0.9. */
  readonly loss?: number
  /** Mean number of packets lost in a row (two-state Gilbert model). Without it, each packet is lost independently. */
  readonly lossBurst?: number
  /**
   * Share of datagrams that are delayed by another `reorderMs`, so that later ones overtake them. Does not affect
   * ordered streams.
   */
  readonly reorder?: number
  readonly reorderMs?: number
  /**
   * Share of datagrams that arrive twice, the second time with its own random delay. Does not affect ordered streams.
   */
  readonly duplicate?: number
  /** Bytes per second, including headers. Unlimited by default. */
  readonly bandwidth?: number
  /**
   * Size of the queue that forms when more is sent than `bandwidth` allows, in bytes; 65,536 by default. When it is
   * full, further datagrams are lost.
   */
  readonly queueBytes?: number
  /**
   * After a loss, an ordered stream waits at least this many ms until the packet is sent again; 200 by default, as for
   * TCP on Linux. If it is lost again, the wait doubles.
   */
  readonly retransmitMs?: number
  /**
   * Mean time between two freezes of the network, in ms. By default, there are no random freezes. During a freeze,
   * packets wait. If more than `queueBytes` wait, further datagrams are lost.
   */
  readonly freezeEveryMs?: number
  /** Duration of a freeze; 500 ms by default. */
  readonly freezeMs?: number
}

/**
 * Changes to a bad network. Settings that are left out stay as they are, and `undefined` sets one back to its
 * default.
 */
export type ImpairmentChange = {
  readonly [Name in keyof Omit<ImpairmentOptions, 'seed'>]: ImpairmentOptions[Name] | undefined
}

export const NEVER = Number.POSITIVE_INFINITY

/** Bytes that each packet has in addition to its content: the headers of IPv4 and of TCP or UDP, and framing. */
const HEADER_BYTES = 48
const JITTER_CUT = 6
const MAX_RETRANSMITS = 6
/** With the default wait, these outlast an outage of three minutes. */
const MAX_TRACE_RETRANSMITS = 10
const DEFAULT_QUEUE_BYTES = 65_536
const DEFAULT_RETRANSMIT_MS = 200
const DEFAULT_FREEZE_MS = 500
const MAX_FREEZE_MS = 60_000

/** @internal */
export class Impairment {
  #options: ImpairmentChange = {}
  #delayMs = 0
  #jitterMs = 0
  #uniform = false
  #loss = 0
  #enterBurst = 0
  #leaveBurst = 1
  #reorder = 0
  #reorderMs = 0
  #duplicate = 0
  #bytesPerMs = Number.POSITIVE_INFINITY
  #queueBytes = DEFAULT_QUEUE_BYTES
  #retransmitMs = DEFAULT_RETRANSMIT_MS
  readonly #freezes: OutageSchedule
  #random: number
  #inBurst = false
  /** When the simulated queue will be empty. */
  #freeAtMs = 0
  #lastOrderedMs = 0
  /** Start and end of the last freeze that was caused by calling `freeze`. */
  #frozenFromMs = 0
  #frozenUntilMs = 0
  /** Bytes that wait for a freeze to end. `#thawMs` is when it ends. */
  #frozenBytes = 0
  #thawMs = 0
  #trace: DelayTrace | undefined
  #lastTracedMs = 0

  constructor(options: ImpairmentOptions = {}) {
    const { seed = 1, ...rest } = options
    this.#random = seed | 0
    this.#freezes = new OutageSchedule(seed)
    this.#set(rest)
  }

  get options(): ImpairmentChange {
    return this.#options
  }

  /**
   * Changes the settings for packets that are sent from now on. Pass `nowMs` if the bandwidth changes. New packets then
   * wait for as long as the bytes that are already in the queue take at the new bandwidth.
   */
  change(options: ImpairmentChange, nowMs?: number): void {
    const backlogBytes = nowMs === undefined ? 0 : this.#backlogBytes(nowMs)
    this.#set({ ...this.#options, ...options })
    if (nowMs !== undefined) this.#freeAtMs = nowMs + backlogBytes / this.#bytesPerMs
  }

  /**
   * Adds the delays and losses of a trace to those of the options. Undefined removes the trace.
   * @internal
   */
  follow(trace: DelayTrace | undefined): this {
    this.#trace = trace
    return this
  }

  /** Freezes the network for `durationMs` from now. If it is frozen already, the later end counts. */
  freeze(nowMs: number, durationMs: number): void {
    within('freeze', durationMs, 0, MAX_FREEZE_MS)
    if (nowMs > this.#frozenUntilMs) this.#frozenFromMs = nowMs
    this.#frozenUntilMs = Math.max(this.#frozenUntilMs, nowMs + durationMs)
    this.#thawMs = this.frozenUntil(this.#thawMs)
  }

  /** Returns `timeMs`, or the end of the freeze if the network is frozen at that time. */
  frozenUntil(timeMs: number): number {
    const untilMs = this.#freezes.endOf(timeMs)
    const byHand = untilMs >= this.#frozenFromMs && untilMs < this.#frozenUntilMs
    return byHand ? this.#freezes.endOf(this.#frozenUntilMs) : untilMs
  }

  /** Bytes that wait in the queue or for the end of a freeze, including headers. */
  queuedBytes(nowMs: number): number {
    const isFrozen = nowMs < this.#thawMs && this.frozenUntil(nowMs) > nowMs
    return this.#backlogBytes(nowMs) + (isFrozen ? this.#frozenBytes : 0)
  }

  #backlogBytes(nowMs: number): number {
    return this.#freeAtMs > nowMs && this.#bytesPerMs !== Number.POSITIVE_INFINITY
      ? (this.#freeAtMs - nowMs) * this.#bytesPerMs
      : 0
  }

  /**
   * Returns when a message of an ordered stream arrives. Such a message is never lost, and never arrives before an
   * earlier one.
   */
  orderedArrival(nowMs: number, byteLength: number): number {
    let arrivalMs =
      this.#crossTraceReliably(this.#leaveQueue(nowMs, byteLength), byteLength) + this.#delayMs + this.#jitter()
    if (this.#isLost()) {
      let waitMs = this.#retransmitMs
      arrivalMs += waitMs
      // The burst of losses is over by now, so each further attempt is lost with the average probability.
      for (let n = 1; n < MAX_RETRANSMITS && this.#draw() < this.#loss; n++) {
        waitMs *= 2
        arrivalMs += waitMs
      }
    }
    const thawMs = this.frozenUntil(arrivalMs)
    if (thawMs > arrivalMs) this.#buffers(thawMs, byteLength, NEVER)
    // This message must not overtake earlier ones, which may be late because of a freeze.
    this.#lastOrderedMs = this.frozenUntil(Math.max(this.#lastOrderedMs, thawMs))
    return this.#lastOrderedMs
  }

  /** When a datagram arrives, or NEVER if it is lost. */
  datagramArrival(nowMs: number, byteLength: number): number {
    // Draw this random number even if the queue is full. Otherwise, the losses of later datagrams would depend on the
    // queue.
    const lost = this.#isLost()
    const queuedBytes = this.#backlogBytes(nowMs)
    if (queuedBytes > 0 && queuedBytes + byteLength + HEADER_BYTES > this.#queueBytes) return NEVER
    let arrivalMs = this.#crossTrace(this.#leaveQueue(nowMs, byteLength), byteLength) + this.#delayMs + this.#jitter()
    if (lost || arrivalMs === NEVER) return NEVER
    if (this.#reorder > 0 && this.#draw() < this.#reorder) arrivalMs += this.#reorderMs
    const thawMs = this.frozenUntil(arrivalMs)
    return thawMs === arrivalMs || this.#buffers(thawMs, byteLength, this.#queueBytes) ? thawMs : NEVER
  }

  /** When a second copy of the datagram arrives, or NEVER if there is none. */
  duplicateArrival(arrivalMs: number): number {
    return this.#duplicate > 0 && this.#draw() < this.#duplicate ? this.frozenUntil(arrivalMs + this.#jitter()) : NEVER
  }

  /** Counts a packet that must wait for the end of a freeze. Returns false if too many bytes wait already. */
  #buffers(thawMs: number, byteLength: number, limitBytes: number): boolean {
    if (thawMs > this.#thawMs) {
      this.#thawMs = thawMs
      this.#frozenBytes = 0
    }
    const weight = byteLength + HEADER_BYTES
    if (this.#frozenBytes > 0 && this.#frozenBytes + weight > limitBytes) return false
    this.#frozenBytes += weight
    return true
  }

  #set(options: ImpairmentChange): void {
    check(options)
    this.#options = options
    this.#delayMs = options.delayMs ?? 0
    this.#jitterMs = options.jitterMs ?? 0
    this.#uniform = options.jitterShape === 'uniform'
    this.#loss = options.loss ?? 0
    // Gilbert model: during a burst all packets are lost, and otherwise none. These are the probabilities that a burst
    // ends or begins with the next packet.
    this.#leaveBurst = options.lossBurst === undefined ? 1 - this.#loss : 1 / options.lossBurst
    this.#enterBurst = (this.#loss * this.#leaveBurst) / (1 - this.#loss)
    this.#reorder = options.reorder ?? 0
    this.#reorderMs = options.reorderMs ?? 0
    this.#duplicate = options.duplicate ?? 0
    this.#bytesPerMs = (options.bandwidth ?? Number.POSITIVE_INFINITY) / 1000
    this.#queueBytes = options.queueBytes ?? DEFAULT_QUEUE_BYTES
    this.#retransmitMs = options.retransmitMs ?? DEFAULT_RETRANSMIT_MS
    this.#freezes.set(options.freezeEveryMs ?? Number.POSITIVE_INFINITY, options.freezeMs ?? DEFAULT_FREEZE_MS)
  }

  #leaveQueue(nowMs: number, byteLength: number): number {
    this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + (byteLength + HEADER_BYTES) / this.#bytesPerMs
    return this.#freeAtMs
  }

  /** When a datagram leaves the traced part of the path, or NEVER. A radio link keeps packets in order. */
  #crossTrace(sentMs: number, byteLength: number): number {
    if (this.#trace === undefined) return sentMs
    const delayMs = this.#trace(sentMs, byteLength + HEADER_BYTES)
    if (delayMs === NEVER) return NEVER
    this.#lastTracedMs = Math.max(this.#lastTracedMs, sentMs + delayMs)
    return this.#lastTracedMs
  }

  /** The same for a message of an ordered stream, which is sent again while the trace loses it. */
  #crossTraceReliably(firstMs: number, byteLength: number): number {
    let sentMs = firstMs
    for (let n = 0; this.#trace !== undefined && n < MAX_TRACE_RETRANSMITS; n++) {
      const delayMs = this.#trace(sentMs, byteLength + HEADER_BYTES)
      if (delayMs !== NEVER) return sentMs + delayMs
      sentMs += this.#retransmitMs * 2 ** n
    }
    return sentMs
  }

  #isLost(): boolean {
    if (this.#loss === 0) return false
    this.#inBurst = this.#draw() < (this.#inBurst ? 1 - this.#leaveBurst : this.#enterBurst)
    return this.#inBurst
  }

  #jitter(): number {
    if (this.#jitterMs === 0) return 0
    const u = this.#draw()
    return this.#uniform ? 2 * u * this.#jitterMs : Math.min(-Math.log(1 - u), JITTER_CUT) * this.#jitterMs
  }

  /** The next random number from 0 up to 1 (Mulberry32). */
  #draw(): number {
    this.#random = (this.#random + 0x6d2b79f5) | 0
    let t = Math.imul(this.#random ^ (this.#random >>> 15), 1 | this.#random)
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t
    return ((t ^ (t >>> 14)) >>> 0) / 4_294_967_296
  }
}

function check(options: ImpairmentChange): void {
  within('delayMs', options.delayMs, 0, 60_000)
  within('jitterMs', options.jitterMs, 0, 10_000)
  within('loss', options.loss, 0, 0.9)
  within('lossBurst', options.lossBurst, 1, 1000)
  within('reorder', options.reorder, 0, 1)
  within('reorderMs', options.reorderMs, 0, 10_000)
  within('duplicate', options.duplicate, 0, 1)
  within('bandwidth', options.bandwidth, 1, Number.MAX_VALUE)
  within('queueBytes', options.queueBytes, 1, Number.MAX_VALUE)
  within('retransmitMs', options.retransmitMs, 0, 60_000)
  within('freezeEveryMs', options.freezeEveryMs, 1, 86_400_000)
  within('freezeMs', options.freezeMs, 1, MAX_FREEZE_MS)
  const loss = options.loss ?? 0
  const burst = options.lossBurst
  if (burst !== undefined && loss / (1 - loss) > burst) {
    throw new NetError(
      'BAD_ARGUMENT',
      `a loss of ${loss} cannot come in bursts of ${burst} packets.`,
      `Set lossBurst to ${Math.ceil(loss / (1 - loss))} or more.`,
    )
  }
}

function within(name: string, value: number | undefined, min: number, max: number): void {
  if (value !== undefined && !(value >= min && value <= max)) {
    throw new NetError('BAD_ARGUMENT', `impairment ${name} is ${value}.`, `Choose it from ${min} to ${max}.`)
  }
}
