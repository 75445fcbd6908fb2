/**
 * Judges the connection to one client: does it lose packets, and do packets wait in a queue? The server then sends
 * snapshots more often if packets are lost, and less often if they cause a queue.
 *
 * The time that packets wait is estimated from round trips: the lowest of the latest ones minus the lowest of the last
 * ten seconds. BBR and LEDBAT use the same idea.
 *
 * A stream that exceeds the bandwidth makes its queue grow, until that overflows and drops snapshots. A queue that does
 * neither passes all that we send. It comes from other traffic, and fewer snapshots would not shorten it.
 */
import { THROTTLED_TICKS } from '@tickmesh/shared/internal'

/** The current round trip is the lowest of this many measurements. Jitter hardly affects the lowest one. */
const RECENT = 8
/** The server must have measured more than this many round trips before it sends extra snapshots. */
const KNOWN_AFTER = 3
/** The last ten seconds are divided into periods of this length. For each, only the lowest round trip is kept. */
const SLOT_MS = 2_000
const SLOTS = 5
/** If packets wait in a queue for longer than this, the connection is congested. */
const QUEUE_MS = 80
const CLEAR_MS = 30
/** Other traffic fills a queue within this time. If the delay then grows by `GROWTH_MS`, our snapshots are the cause. */
const SETTLE_MS = 600
const GROWTH_MS = 40
/** A queue overflows if this share of the last few snapshots is lost. */
const OVERFLOW = 0.15
const OVERFLOW_PACKETS = 16
/** Congestion makes snapshots rarer in steps. After this time, a step has taken effect. */
const THIN_AFTER_MS = 250
/** After the congestion, snapshots become more frequent again, by one step each time this many ms have passed. */
const RELAX_AFTER_MS = 1_500
/** The highest value of `thinning`. Usually, only every 8th snapshot is sent then. */
const MAX_LEVEL = 3
/** If fewer snapshots do not help for this long, the route is longer, and its round trip counts as normal. */
const GIVE_UP_MS = 3_000
/** A connection that loses a greater share of its packets than this counts as lossy. */
const LOSSY = 0.01
/** A connection is not lossy any more once it has lost a smaller share than this for CLEAN_AFTER_MS. */
const CLEAN = 0.003
const CLEAN_AFTER_MS = 10_000
/** A new connection counts as lossy for this long, because its losses are not known yet. */
const UNKNOWN_MS = 5_000
/** When the server stops sending extra snapshots, acknowledgements of earlier ones may still arrive for this long. */
const IN_FLIGHT_MS = 2_000
/** After `thinning` has changed, no extra snapshots are sent for this long. */
const CAUTION_MS = 5_000
/** The share of lost input messages is averaged over about this many messages. */
const UPLINK_PACKETS = 256
/** The share of lost snapshots is averaged over about this many snapshots. */
const DOWNLINK_PACKETS = 128
/** If more packets than this are lost in a row, it is an outage, and does not count for the share of lost packets. */
const MAX_IN_A_ROW = 10
/** An input message counts as lost if this many later ones arrive first. */
const OVERTAKEN_MESSAGES = 20
/** A client counts as repeating its messages if two repetitions have arrived within this time. */
const REPEATING_MS = 250
/** After so long a stall, many input messages arrive at once, in any order. Their gaps do not count for `REORDER_MS`. */
const STALL_MS = 300
const REORDER_MS = 50
/** Batched inputs get a reserve above this share of lost messages, which takes two losses, and keep it for `RESERVE_MS`. */
const RESERVE_LOSS = 0.005
const RESERVE_MS = 60_000
const ALL_ARRIVED = -1

/** As arguments of their own, these numbers would allocate memory. */
interface RoundTrip {
  readonly nowMs: number
  readonly rttMs: number
}

export class NetworkQuality {
  /** Because of congestion, usually only one in 2 ** `thinning` snapshots is sent. 0: all are sent. */
  thinning = 0
  /** True if packets get lost, or if that is not known yet. Snapshots are then sent more often. */
  lossy = true
  /** Like `lossy`, but false while the losses of a new connection are unknown. */
  hasMeasuredLoss = false
  /** Like `hasMeasuredLoss`, but it begins sooner and lasts longer, because batched inputs give few samples. */
  wantsReserve = false
  /** The share of the client's input messages that are lost, from 0 to 1. */
  uplinkLoss = 0
  /** The share of the snapshots to the client that are lost, from 0 to 1. */
  downlinkLoss = 0
  /** How many bytes the client had been sent when its acknowledgements were last on time. */
  onTimeBytes = 0
  private readonly recentMs = new Float64Array(RECENT).fill(Number.POSITIVE_INFINITY)
  private recentAt = 0
  /** Which of the latest input messages have arrived: bit 0 is the newest, bit 1 the one before it. */
  private arrived = ALL_ARRIVED
  private readonly slotMinMs = new Float64Array(SLOTS).fill(Number.POSITIVE_INFINITY)
  private slot = 0
  private slotEndMs = 0
  private changedMs = Number.NEGATIVE_INFINITY
  private congestedSinceMs = Number.NaN
  /** The greatest height of the queue at the lowest snapshot rate, since it has last drained noticeably. */
  private peakMs = 0
  /** The least height of the present queue since it has settled. */
  private settledMs = Number.POSITIVE_INFINITY
  /** The share of the snapshots that were lost since then. */
  private overflow = 0
  private reserveUntilMs = Number.NEGATIVE_INFINITY
  private lossyUntilMs = Number.NaN
  /** Lost snapshots are not counted before this time, because acknowledgements of extra snapshots may still arrive. */
  private usualAgainMs = Number.NEGATIVE_INFINITY
  /** The longest recent run of unacknowledged snapshots that does not count as lost yet. */
  private skipped = 0
  private skippedMs = Number.NEGATIVE_INFINITY
  private repeatsUntilMs = Number.NEGATIVE_INFINITY
  private inputMs = Number.POSITIVE_INFINITY
  private stallEndMs = Number.NEGATIVE_INFINITY
  private repeatedMs = Number.NEGATIVE_INFINITY

  onRoundTrip(measured: RoundTrip): void {
    const { nowMs, rttMs } = measured
    this.recentMs[this.recentAt] = rttMs
    this.recentAt = (this.recentAt + 1) % RECENT
    if (nowMs >= this.slotEndMs) {
      this.slot = (this.slot + 1) % SLOTS
      this.slotMinMs[this.slot] = rttMs
      this.slotEndMs = nowMs + SLOT_MS
    } else if (rttMs < (this.slotMinMs[this.slot] ?? 0)) this.slotMinMs[this.slot] = rttMs
    this.judgeQueue(measured)
  }

  /** Whether to send extra snapshots, because some are lost. While packets queue up, more would make it worse. */
  wantsExtra(nowMs: number): boolean {
    if (!this.lossy || this.thinning > 0 || nowMs - this.changedMs < CAUTION_MS) return false
    return this.recentMs[KNOWN_AFTER] !== Number.POSITIVE_INFINITY && this.queueMs <= QUEUE_MS
  }

  /** True if input datagrams were lost lately. A client with a reserve repeats them, which hides most losses. */
  get losesInputs(): boolean {
    return this.wantsReserve || this.uplinkLoss > CLEAN
  }

  /** Estimates how long packets wait in a queue, in ms. */
  get queueMs(): number {
    const recent = min(this.recentMs)
    return recent === Number.POSITIVE_INFINITY ? 0 : recent - Math.min(recent, min(this.slotMinMs))
  }

  private judgeQueue(measured: RoundTrip): void {
    const { queueMs } = this
    const { nowMs } = measured
    if (queueMs <= QUEUE_MS) this.congestedSinceMs = Number.NaN
    if (queueMs > QUEUE_MS) {
      if (Number.isNaN(this.congestedSinceMs)) this.congestedSinceMs = nowMs
      if (this.thinning === 0 && !this.isOurQueue(measured)) return
      if (this.thinning < MAX_LEVEL || queueMs > this.peakMs) this.peakMs = queueMs
      // A longer route does not drain. The full rate would fill this queue again.
      if (queueMs < this.peakMs - GROWTH_MS) {
        this.peakMs = queueMs
        this.congestedSinceMs = nowMs
      }
      if (nowMs - Math.max(this.congestedSinceMs, this.changedMs) > GIVE_UP_MS && this.thinning === MAX_LEVEL)
        this.startAfresh(nowMs)
      else if (this.thinning < MAX_LEVEL && nowMs - this.changedMs > THIN_AFTER_MS)
        this.setThinning(this.thinning + 1, nowMs)
    } else if (queueMs < CLEAR_MS && this.thinning > 0 && nowMs - this.changedMs > RELAX_AFTER_MS) {
      this.setThinning(this.thinning - 1, nowMs)
    }
  }

  private isOurQueue(measured: RoundTrip): boolean {
    const { queueMs } = this
    // Our snapshots cause a queue that returns right after the full snapshot rate is restored.
    if (this.congestedSinceMs - this.changedMs < RELAX_AFTER_MS) return true
    const isNew = measured.nowMs - this.congestedSinceMs <= SETTLE_MS
    if (isNew) this.overflow = 0
    if (isNew || queueMs < this.settledMs) this.settledMs = queueMs
    return queueMs > this.settledMs + GROWTH_MS || this.overflow > OVERFLOW
  }

  private setThinning(level: number, nowMs: number): void {
    this.thinning = level
    this.changedMs = nowMs
  }

  /** Takes the latest round trips as the new normal, because the route through the network has become longer. */
  private startAfresh(nowMs: number): void {
    this.slotMinMs.fill(Number.POSITIVE_INFINITY)
    this.slotMinMs[this.slot] = min(this.recentMs)
    this.congestedSinceMs = Number.NaN
    this.setThinning(0, nowMs)
  }

  /**
   * `advance`: how many messages newer than all earlier ones; 0 or less if it was overtaken or is a repetition.
   * `isGapLost`: false if the client has not sent the messages in between.
   */
  onInputMessage(nowMs: number, advance: number, isGapLost = true): void {
    if (advance <= 0) {
      if (advance > -32) this.arrived |= 1 << -advance
      return
    }
    if (nowMs - this.inputMs > STALL_MS) this.stallEndMs = nowMs
    this.inputMs = nowMs
    if (nowMs < this.stallEndMs + REORDER_MS) this.arrived = ALL_ARRIVED
    // After a longer gap, measure nothing: the connection was interrupted, or the client was in the background.
    if (advance <= MAX_IN_A_ROW) {
      for (let n = 0; n < advance; n++) {
        const lost = ((this.arrived >>> (OVERTAKEN_MESSAGES - n)) & 1) === 0
        this.uplinkLoss += ((lost ? 1 : 0) - this.uplinkLoss) / UPLINK_PACKETS
      }
      this.judgeLoss(nowMs)
    }
    this.arrived =
      advance <= MAX_IN_A_ROW ? (this.arrived << advance) | (isGapLost ? 1 : (1 << advance) - 1) : ALL_ARRIVED
  }

  /**
   * Call this after a message if the client sends one for each tick. A throttled client sends only those whose ticks are
   * multiples of `THROTTLED_TICKS`. So a gap between two of those is no loss, in whatever order they have arrived.
   */
  excuseThrottling(newestTick: number): void {
    if (this.arrived === ALL_ARRIVED) return
    for (let age = newestTick % THROTTLED_TICKS; age < OVERTAKEN_MESSAGES; age += THROTTLED_TICKS) {
      if (((this.arrived >>> age) & 1) === 0) continue
      const earlier = this.arrived >>> (age + 1)
      const gapTicks = 32 - Math.clz32(earlier & -earlier)
      if (gapTicks % THROTTLED_TICKS === 0) this.arrived |= ((1 << gapTicks) - 1) << age
    }
  }

  /** The gap of an idle period is neither a loss nor a stall, so the losses just before it still count. */
  onInputAfterIdle(nowMs: number): void {
    this.inputMs = nowMs
    this.onInputMessage(nowMs, 1)
  }

  /** Call this when the client has sent a message twice, which it does only while it misses snapshots. */
  onRepeat(nowMs: number): void {
    // A single repetition may follow snapshots that were only out of order.
    this.repeatsUntilMs = this.repeatedMs + REPEATING_MS
    this.repeatedMs = nowMs
  }

  /**
   * `skippedNow`: how many snapshots before the acknowledged snapshot were not acknowledged. Of snapshots that arrive
   * together, as after a stall, the client acknowledges only the newest. So they count as lost only if the client repeats
   * its messages soon after. Even then, the first one may be jitter.
   */
  onAcknowledged(nowMs: number, skippedNow: number): void {
    if (skippedNow > this.skipped || nowMs > this.skippedMs + REPEATING_MS) {
      this.skipped = skippedNow
      this.skippedMs = nowMs
    }
    const skipped = nowMs < this.repeatsUntilMs ? this.skipped : 0
    this.skipped -= skipped
    this.overflow += (Math.min(1, skipped) - this.overflow) / OVERFLOW_PACKETS
    if (skipped > MAX_IN_A_ROW || this.lossy || nowMs < this.usualAgainMs) return
    for (let lost = 1; lost < skipped; lost++) this.downlinkLoss += (1 - this.downlinkLoss) / DOWNLINK_PACKETS
    this.downlinkLoss -= this.downlinkLoss / DOWNLINK_PACKETS
    this.judgeLoss(nowMs)
  }

  private judgeLoss(nowMs: number): void {
    if (this.uplinkLoss > LOSSY || this.downlinkLoss > LOSSY) {
      if (!this.hasMeasuredLoss) this.lossyUntilMs = nowMs + CLEAN_AFTER_MS
      this.lossy = true
      this.hasMeasuredLoss = true
    }
    // A client with a reserve always repeats its messages, which also hides most losses.
    const hasReserve = nowMs < this.reserveUntilMs + IN_FLIGHT_MS
    const loses = hasReserve ? this.uplinkLoss > CLEAN : this.uplinkLoss > RESERVE_LOSS || nowMs < this.repeatsUntilMs
    if (loses || this.hasMeasuredLoss) this.reserveUntilMs = nowMs + RESERVE_MS
    this.wantsReserve = nowMs < this.reserveUntilMs
    if (!this.lossy) return
    if (Number.isNaN(this.lossyUntilMs)) this.lossyUntilMs = nowMs + UNKNOWN_MS
    if (this.uplinkLoss > CLEAN) this.lossyUntilMs = nowMs + CLEAN_AFTER_MS
    if (nowMs < this.lossyUntilMs) return
    this.lossy = false
    this.hasMeasuredLoss = false
    this.downlinkLoss = 0
    this.usualAgainMs = nowMs + IN_FLIGHT_MS
  }
}

function min(values: Float64Array): number {
  let smallest = Number.POSITIVE_INFINITY
  for (let i = 0; i < values.length; i++) {
    const value = values[i] ?? 0
    if (value < smallest) smallest = value
  }
  return smallest
}
