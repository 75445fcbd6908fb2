/**
 * Sends a client's newest inputs to the server and acknowledges snapshots. Spectators, who have no inputs, only
 * acknowledge. Runs in every tick and allocates nothing per message.
 */
import {
  ByteWriter,
  type CompiledGame,
  createInputHead,
  INPUT,
  InputEncoder,
  type InputMessageHead,
  type InputRing,
  MAX_RECORDS,
  type SnapshotRing,
  THROTTLED_TICKS,
} from '@tickmesh/shared/internal'
import type { NetcodeCounters } from '../connection/netcode-counters.ts'
import type { LinkSender } from '../connection/swappable-link.ts'
import { InputDeduplicator } from './input-deduplicator.ts'
import type { LateInputTracker } from './late-input-tracker.ts'
import { SentInputHistory } from './sent-input-history.ts'
import { ShotOriginFilter } from './shot-origin-filter.ts'
import { UplinkThrottle } from './uplink-throttle.ts'

/** While the server lacks inputs that datagrams no longer repeat, the oldest are sent again once in this many ticks. */
const BACKLOG_TICKS = 6
const MAX_BACKLOG_INPUTS = 22
/** If the server reports a gap, and the uplink has room, this many times as many are sent. */
const GAP_SHARES = 4
/** If more than this share of the snapshots is lost, each input message is sent twice. */
const LOSSY_SHARE = 0.005
/** If ticks are shorter than this, no message is sent twice, because a server accepts at most 400 messages a second. */
const MIN_REPEATED_TICK_MS = 8
/** A datagram repeats origins only up to this size, so that a steady beam stays within the server's limit for bytes. */
const DATAGRAM_ORIGIN_BYTES = 64
const ORDERED_ORIGIN_BYTES = 512
/** At a lower tick rate, datagrams are few, and three ticks are long. */
const MIN_THROTTLED_RATE = 30

export interface InputSources {
  readonly prediction: {
    readonly inputs: InputRing
    readonly firstInputTick: number
    readonly inputDelayTicks?: number
  }
  readonly snapshots: Pick<SnapshotRing, 'find' | 'newestTick'>
  readonly playback: { readonly delayMs: number }
}

export class InputSender {
  /** True if the client needs a full snapshot. Its messages then ask for one. */
  needsFull = false
  /** The server runs this many ticks at once. So their inputs wait for the last one, and travel in one message. */
  batchTicks = 1
  readonly sent = new SentInputHistory()
  readonly changes: InputDeduplicator
  readonly origins: ShotOriginFilter
  readonly #late: LateInputTracker
  /** Local time at which the last message is sent again. */
  repeatMs = Number.POSITIVE_INFINITY
  readonly #link: LinkSender
  readonly #sources: InputSources
  readonly #counts: NetcodeCounters
  readonly #tickRate: number
  readonly #isSpectator: boolean
  readonly #head: InputMessageHead
  readonly #encoder: InputEncoder
  readonly #writer = new ByteWriter()
  /** Links read the bytes only during `send`, so all messages can use the same buffer, and one view for each length. */
  readonly #bytes = new Uint8Array(2048)
  readonly #subarrays: Uint8Array[] = []
  /** The oldest input that waits for the end of its batch; -1: none. */
  #batchStartTick = -1
  #ackedInputTick = -1
  /** True if the server has reported a gap in its inputs since the backlog was last due. */
  #hasGap = false
  /** The newest input that has reached the server, perhaps without earlier ones. */
  #echoedTick = -1
  readonly #throttle: UplinkThrottle
  #receivedTick = -1
  #receivedMs = 0
  /** The newest input at the last change of links. Press counters have 16 bits until the server has it. */
  #replacedTick = -1
  /** The server has the values of the presses up to the first of these inputs. The link has taken those up to the second. */
  #confirmedTick = -1
  #sentTick = -1

  constructor(
    game: CompiledGame,
    link: LinkSender,
    seat: number,
    sources: InputSources,
    counts: NetcodeCounters,
    late: LateInputTracker,
  ) {
    this.#link = link
    this.#sources = sources
    this.#counts = counts
    this.#tickRate = game.tickRate
    this.#isSpectator = seat === 0
    this.changes = new InputDeduplicator(game, sources.prediction.inputs, sources.snapshots)
    this.origins = new ShotOriginFilter(game, sources.prediction.inputs, sources.prediction.inputDelayTicks)
    this.#late = late
    this.#throttle = new UplinkThrottle(game.tickRate)
    this.#head = createInputHead(game)
    this.#encoder = new InputEncoder(game)
  }

  /** The server has the inputs up to `tick`, so they need not be sent again. `echo` is that of the snapshot's header. */
  onInputAck(tick: number, echo = -1): void {
    if (echo >= 0) {
      // An echo has 8 bits. If it is ahead, a later message has arrived without the inputs in between.
      const { newestTick } = this.#sources.prediction.inputs
      const echoedTick = echo === (tick & 255) ? tick : newestTick - ((newestTick - echo) & 255)
      this.#hasGap = echoedTick > tick
      this.#echoedTick = Math.max(this.#echoedTick, echoedTick)
    }
    if (tick > this.#ackedInputTick) this.#ackedInputTick = tick
    // Only an input that was made for this link proves that the server there has the values of earlier presses.
    if (tick > this.#replacedTick) this.#confirmedTick = tick
  }

  /** The snapshot of `tick` was decoded. The next message acknowledges it. */
  received(tick: number, nowMs: number): void {
    this.#receivedTick = tick
    this.#receivedMs = nowMs
  }

  /** An input has waited `waitedMs` in the uplink. */
  onQueue(waitedMs: number): void {
    if (this.#mayThrottle) this.#throttle.onQueue(waitedMs, this.#receivedTick)
  }

  /** A WebSocket repeats nothing, and also waits for retransmissions. A spectator has no inputs that could wait. */
  get #mayThrottle(): boolean {
    return !this.#link.ordered && !this.#isSpectator && this.#tickRate >= MIN_THROTTLED_RATE
  }

  gotFull(): void {
    this.needsFull = false
    this.#head.suspectTypes.fill(0)
  }

  /** Tells the server of a wrong checksum. `motionTypes` has a 1 for each type whose predicted movement may be why. */
  suspect(motionTypes: Uint8Array): void {
    const { suspectTypes } = this.#head
    for (let type = 0; type < motionTypes.length; type++) {
      if (motionTypes[type] === 1) suspectTypes[type >> 3] = (suspectTypes[type >> 3] ?? 0) | (1 << (type & 7))
    }
  }

  /**
   * Continues on a new link. Sends inputs again that the server may not have, except those before tick `oldest`, which
   * would be too late. If another server took over, `committedTick` is the newest tick that it knows.
   * `keptTick` is the newest snapshot that the client has kept then.
   */
  linkReplaced(nowMs: number, oldest: number, committedTick?: number, keptTick = -1): void {
    const { newestTick } = this.#sources.prediction.inputs
    const known = committedTick ?? Math.min(this.#ackedInputTick, this.#receivedTick)
    this.#ackedInputTick = committedTick ?? this.#ackedInputTick
    this.gotFull()
    // A new link begins with a full snapshot, unless the new owner has the acknowledged snapshot, too.
    this.#receivedTick = this.#isSpectator ? -1 : keptTick
    this.#head.ackTick = -1
    this.sent.forget()
    this.repeatMs = Number.POSITIVE_INFINITY
    this.batchTicks = 1
    this.#counts.reserveMs = 0
    this.#batchStartTick = -1
    this.#replacedTick = newestTick
    this.changes.restart(newestTick)
    // The server's next report is about inputs that are sent again, so it must not count for the lead.
    this.sent.add(newestTick, Number.NaN, Number.NaN)
    this.#confirmedTick = this.#sentTick = -1
    // Inputs that the old link has lost say nothing about a queue in this one.
    this.#echoedTick = newestTick
    if (newestTick < 0 || this.#isSpectator) return
    let from = this.#firstToSend(Math.max(known + 1, oldest))
    if (from <= this.sent.withheldTick && this.sent.expiredTick > known) this.#send(this.sent.expiredTick, nowMs, 1)
    if (this.#late.waitTicks > 0) return this.#sendAll(from, newestTick, nowMs)
    for (; from <= newestTick; from += MAX_RECORDS) {
      const tick = Math.min(newestTick, from + MAX_RECORDS - 1)
      // A client that has slept through an idle period has no inputs for some ticks.
      if (this.#sources.prediction.inputs.find(tick) >= 0) this.#send(tick, nowMs, tick - from + 1)
    }
  }

  /**
   * Sends the inputs of these ticks, oldest first. A full datagram says that earlier inputs follow, so the first is not
   * full. The others are, so that the server goes on waiting if one before them is lost.
   */
  #sendAll(fromTick: number, toTick: number, nowMs: number): void {
    const { inputs } = this.#sources.prediction
    const first = this.#inputFrom(Math.max(fromTick, this.sent.withheldTick + 1))
    for (let from = first; from <= toTick;) {
      let tick = Math.min(toTick, from + MAX_RECORDS - 2)
      while (inputs.find(tick) < 0) tick--
      this.#send(tick, nowMs, from === first || this.#link.ordered ? tick - from + 1 : MAX_RECORDS)
      from = this.#inputFrom(tick + 1)
    }
  }

  /** Returns the first tick from `tick` on that has an input. If there is none, it is later than the newest input. */
  #inputFrom(tick: number): number {
    const { inputs } = this.#sources.prediction
    let from = Math.max(tick, inputs.newestTick - inputs.capacity + 1)
    while (from <= inputs.newestTick && inputs.find(from) < 0) from++
    return from
  }

  #sendBacklog(tick: number, nowMs: number, isThrottled: boolean): void {
    const lateTicks = this.#receivedTick - this.#ackedInputTick
    // Near the end of the server's wait, its report of a gap would come too late.
    const isUrgent = 4 * lateTicks > 3 * this.#late.waitTicks
    // Behind a queue, inputs are only late, and copies would lengthen it. At a gap, the server waits for them.
    if (isThrottled && !this.#hasGap && !isUrgent) return
    // With one share for each round trip, the server would hardly gain on the client.
    const maxInputs = MAX_BACKLOG_INPUTS * (this.#hasGap && !isThrottled ? GAP_SHARES : 1)
    this.#hasGap = false
    // On a long path, many inputs are unacknowledged, although none is missing.
    if (lateTicks <= BACKLOG_TICKS) return
    const from = this.#inputFrom(Math.max(this.#ackedInputTick + 1, tick - this.#late.waitTicks))
    this.#sendAll(from, Math.min(from + maxInputs - 1, tick - MAX_RECORDS), nowMs)
  }

  /** Sends an input for a skipped tick, without measuring by it how long inputs take. */
  sendOne(tick: number, nowMs: number): void {
    this.changes.mustSend(tick)
    this.#late.made(tick, tick)
    // A short datagram would tell a server that waits to run this tick with the presses of all lost inputs.
    this.#send(tick, nowMs, this.#late.waitTicks > 0 ? 0 : 1)
  }

  /** Call this when the input of `tick` is made, before the tick is simulated. */
  made(tick: number, hasPress = false): void {
    const mayShoot = this.origins.offer(tick, hasPress)
    this.changes.decide(tick, this.needsFull || this.#link.also !== undefined, mayShoot || this.#batchStartTick >= 0)
  }

  /** Sends the input of `tick`, unless it is left out or waits. It was due `leadMs` ahead of the server's clock. */
  sendTick(tick: number, nowMs: number, leadMs: number): void {
    if (this.origins.keep(tick)) this.changes.sentTick = tick
    const late = this.#late
    const waits = late.waitTicks > 0
    const { inputs } = this.#sources.prediction
    if (waits && late.mayCauseEffect(tick, inputs)) this.changes.mustSend(tick)
    late.made(tick, this.changes.sentTick)
    if (this.changes.holds && this.changes.sentTick < tick) return
    // While none gets through, all that is sent only lengthens the queue in the uplink.
    const gapTicks = Math.max(this.#mayThrottle ? this.#throttle.gapTicks : 1, late.isCutOff ? THROTTLED_TICKS : 1)
    const isThrottled = gapTicks > 1
    const endsBatch = tick % (this.batchTicks === 1 ? gapTicks : this.batchTicks) === 0
    if (!endsBatch && (isThrottled || !late.isTurn(tick, inputs))) {
      if (this.#batchStartTick < 0) this.#batchStartTick = tick
      return
    }
    // The server echoes the last message. The echo of an old input would hide the gap, and look like a queue.
    if (waits && !this.#link.ordered && !late.isCutOff && tick % BACKLOG_TICKS === 0)
      this.#sendBacklog(tick, nowMs, isThrottled)
    this.#send(tick, nowMs)
    this.sent.add(tick, nowMs, leadMs)
    // The server would take a shorter gap for a loss.
    if (tick % THROTTLED_TICKS === 0)
      this.#throttle.update(this.#receivedTick, this.#inputFrom(Math.max(this.#ackedInputTick, this.#echoedTick) + 1))
    if (this.#link.ordered || isThrottled) return
    // Repeats could flood a narrow uplink before the first report of its queue arrives.
    if (this.#replacedTick >= 0 && tick < this.#replacedTick + this.#tickRate) return
    const tickMs = 1000 / this.#tickRate
    if (tickMs >= MIN_REPEATED_TICK_MS && (this.#counts.reserveMs > 0 || this.#counts.lostShare > LOSSY_SHARE))
      this.repeatMs = nowMs + tickMs / 2
  }

  /** Sends the inputs that wait for the end of their batch. Call this if the next tick may not come in time. */
  flush(nowMs: number): void {
    if (this.#batchStartTick < 0) return
    const { sentTick } = this.changes
    this.#send(sentTick, nowMs)
    // This message has waited, so it says nothing about the lead.
    this.sent.add(sentTick, nowMs, Number.NaN)
  }

  /** On a lossy path, each message is sent twice, half a tick apart: bursts of losses then do less harm. */
  repeatIfDue(nowMs: number): void {
    if (nowMs < this.repeatMs) return
    this.repeatMs = Number.POSITIVE_INFINITY
    this.#resend(nowMs)
  }

  /** Sends the newest input again to acknowledge the newest snapshot, unless a message already did. */
  acknowledge(nowMs: number): void {
    this.flush(nowMs)
    if (this.#head.ackTick !== this.#receivedTick) this.#resend(nowMs)
  }

  /** Sends the newest inputs for a second link, and stops batching them, as the server will on that link. */
  repeat(nowMs: number): void {
    this.batchTicks = 1
    if (this.#batchStartTick < 0) this.#resend(nowMs)
    else this.flush(nowMs)
  }

  #resend(nowMs: number): void {
    // The newest ticks may have no input, if the client skipped them. So send the newest input that was sent.
    const { holds, sentTick } = this.changes
    const tick = holds ? sentTick : this.#sources.prediction.inputs.newestTick
    if (tick >= 0) this.#send(tick, nowMs)
  }

  /** A server that waits for late inputs also needs those from before the ticks that the client has skipped. */
  #firstToSend(tick: number): number {
    return this.#late.waitTicks > 0 ? this.#inputFrom(tick) : Math.max(tick, this.#sources.prediction.firstInputTick)
  }

  /** Sends the last `count` inputs up to `tick`. 0 means all that the server may lack. */
  #send(tick: number, nowMs: number, count = 0): void {
    const head = this.#head
    const writer = this.#writer
    const link = this.#link
    const isSpectator = this.#isSpectator
    const isOrdered = link.ordered
    const { prediction, playback } = this.#sources
    if (isSpectator && head.ackTick === this.#receivedTick && !this.needsFull) return
    head.newestTick = tick
    const waitingTick = this.#batchStartTick < 0 ? tick : this.#batchStartTick
    const fromTick = isOrdered || isSpectator ? waitingTick : this.#firstToSend(this.#ackedInputTick + 1)
    head.count = count > 0 ? count : Math.max(1, Math.min(MAX_RECORDS, tick - fromTick + 1))
    this.#batchStartTick = -1
    if (!isSpectator && tick !== this.sent.expiredTick) head.count = Math.min(head.count, tick - this.sent.withheldTick)
    if (head.count < 1) return this.changes.mustSend(prediction.inputs.newestTick)
    head.ackTick = this.#receivedTick
    head.ackHoldMs = nowMs - this.#receivedMs
    head.interpolationDelayMs = playback.delayMs
    head.needsFull = this.needsFull
    // The server to which the room will move gets the same messages, and its link may not allow inputs that hold.
    head.holds = this.changes.holds && link.also === undefined
    head.originBytes = isOrdered ? ORDERED_ORIGIN_BYTES : DATAGRAM_ORIGIN_BYTES
    // An ordered link loses nothing, so a stall need not make each message repeat the values of all presses since.
    // But the next link must get the values that a stalled one may never deliver.
    const isDelivered = isOrdered && this.#late.waitTicks > 0 && !link.also && this.#confirmedTick >= 0
    head.confirmedTick = isDelivered ? this.#sentTick : this.#confirmedTick
    this.#sentTick = tick
    // Press counters are sent with 8 bits, or with 16 if the server may have missed many presses.
    const isNew = this.#ackedInputTick < this.#replacedTick
    head.wideCounters = isNew || (!isOrdered && tick - this.#ackedInputTick > this.#tickRate)
    if (!isOrdered) head.wideCounters ||= prediction.inputs.pressLog?.hasLists === true
    writer.start(this.#bytes)
    writer.u8(INPUT)
    this.#encoder.encode(writer, prediction.inputs, head)
    this.#counts.bytesOut += writer.position
    const message = this.#subarrays[writer.position] ?? this.#bytes.subarray(0, writer.position)
    this.#subarrays[writer.position] = message
    link.send('datagram', message)
  }
}
