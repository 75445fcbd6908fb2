/**
 * Decides the interpolation delay: how far in the past a client draws the entities that it does not predict. Each
 * snapshot must arrive before the screen passes the one before it.
 */
import { extrapolationTicks, FRACTION_ONE, type ShotOrigin } from '@tickmesh/shared/internal'
import { DelayEstimator, SAFETY_MS } from '../clock-sync/delay-estimator.ts'

/**
 * Which moment the screen showed: `fraction` / 256 of the way from the snapshot of tick `older` to that of tick
 * `newer`. If no newer snapshot had arrived, both are the newest tick, and `fraction` is how many whole ticks the
 * screen was past it.
 */
export interface ViewStamp {
  older: number
  newer: number
  fraction: number
  /** Where the screen drew the player itself. Undefined if no frame was drawn. */
  origin?: ShotOrigin | undefined
  /** The time at which the screen drew predicted entities. It is -1 if no frame was drawn. */
  presentTick?: number
}

/** Snapshots right after joining are ignored, because full snapshots and bursts of messages delay them. */
const SETTLING_MS = 1_000
/** A longer gap between snapshots is a stall, or the server only probes the link. Extrapolation bridges the rest. */
const MAX_GAP_MS = 250
const MAX_SNAPSHOT_TICKS = 64

export class InterpolationClock {
  readonly stamp: ViewStamp = { older: -1, newer: -1, fraction: 0 }
  /** How far in the past the client draws entities that it does not predict, in ms. */
  delayMs = 0
  /** The moment that was drawn last, in ticks. */
  viewTick = -1
  /** True if the moment on the screen is later than the newest snapshot. */
  starved = false
  /** How far a starved screen is past the whole ticks of its stamp, in 256ths of a tick. */
  subTick = 0
  /** Nothing later than this tick is shown, because the match has ended with it. */
  lastTick = Number.POSITIVE_INFINITY
  /** The quality bench puts a constant model here, as its baseline. */
  downlink = new DelayEstimator()
  readonly #tickMs: number
  readonly #intervalMs: number
  readonly #snapshotTicks: number[] = []
  #targetDelayMs: number
  #updatedMs = Number.NaN
  #firstMs = Number.NaN

  constructor(tickRate: number, snapshotRate: number) {
    this.#tickMs = 1000 / tickRate
    this.#intervalMs = 1000 / snapshotRate
    this.delayMs = this.#intervalMs * 2
    this.#targetDelayMs = this.delayMs
  }

  get newestTick(): number {
    return this.#snapshotTicks[this.#snapshotTicks.length - 1] ?? -1
  }

  /** `latenessMs` is how long after its tick the snapshot arrived; NaN if that is not known. */
  onSnapshot(tick: number, latenessMs: number, nowMs: number): void {
    if (this.#snapshotTicks.length === 0 && latenessMs > 0)
      this.#targetDelayMs = this.delayMs = latenessMs + this.#intervalMs + SAFETY_MS
    if (tick <= this.newestTick) return
    const gapMs = this.#snapshotTicks.length === 0 ? this.#intervalMs : (tick - this.newestTick) * this.#tickMs
    this.assume(tick)
    if (Number.isNaN(this.#firstMs)) this.#firstMs = nowMs
    // If a snapshot seems to arrive well before its tick, the clock is wrong.
    if (nowMs - this.#firstMs < SETTLING_MS || !(latenessMs > -MAX_GAP_MS)) return
    // The extra snapshots of a lossy path can stop at any time, so they shorten no gap below the usual one.
    const maxGapMs = Math.max(MAX_GAP_MS, 4 * this.#intervalMs)
    const coveredGapMs = Math.max(this.#intervalMs, Math.min(gapMs, maxGapMs))
    this.downlink.add(nowMs, Math.max(0, latenessMs) + coveredGapMs)
    this.#targetDelayMs = this.downlink.targetMs
  }

  /** Call this when a correction of the clock makes the downlink seem longer by `byMs`. */
  shift(byMs: number): void {
    if (!this.downlink.shift(byMs)) return
    this.delayMs = Math.max(this.#intervalMs, this.delayMs + byMs)
    this.#targetDelayMs = this.downlink.targetMs
  }

  /** Adds a snapshot without measuring the network by it. */
  assume(tick: number): void {
    this.#snapshotTicks.push(tick)
    if (this.#snapshotTicks.length > MAX_SNAPSHOT_TICKS) this.#snapshotTicks.shift()
  }

  forgetAfter(tick: number): void {
    while (this.newestTick > tick) this.#snapshotTicks.pop()
  }

  /** Sets the longest delay with which lag compensation works. Only a path whose usual delay is too long exceeds it. */
  limitTo(delayMs: number): void {
    this.downlink.limitMs = delayMs
  }

  /** Moves playback forward to local time `nowMs`. Returns false if there is no snapshot yet. */
  advance(serverTick: number, nowMs: number): boolean {
    const elapsed = Number.isNaN(this.#updatedMs) ? 0 : Math.max(0, nowMs - this.#updatedMs)
    this.#updatedMs = nowMs
    this.delayMs = this.downlink.approach(this.delayMs, this.#targetDelayMs, elapsed)
    if (this.#snapshotTicks.length === 0) return false
    // The moment never goes back. So it must not run far ahead of a silent server, which may be standing still.
    const maxTick = Math.min(this.lastTick, this.newestTick + 1000 / this.#tickMs)
    this.viewTick = Math.max(this.viewTick, Math.min(maxTick, serverTick - this.delayMs / this.#tickMs))
    this.#updateViewStamp()
    return true
  }

  skipToEnd(): void {
    this.viewTick = Math.max(this.viewTick, this.newestTick)
  }

  #updateViewStamp(): void {
    const { stamp } = this
    const ticks = this.#snapshotTicks
    const moment = this.viewTick
    const newest = this.newestTick
    this.starved = moment >= newest
    this.subTick = 0
    if (this.starved) {
      const beyond = newest < this.lastTick ? Math.min(moment - newest, extrapolationTicks(this.#tickMs)) : 0
      stamp.older = newest
      stamp.newer = newest
      stamp.fraction = Math.floor(beyond)
      this.subTick = Math.floor((beyond % 1) * FRACTION_ONE)
      return
    }
    let at = ticks.length - 1
    while (at > 0 && (ticks[at - 1] ?? 0) > moment) at--
    const newer = ticks[at] ?? newest
    const older = at > 0 ? (ticks[at - 1] ?? newer) : newer
    stamp.older = older
    stamp.newer = newer
    stamp.fraction = older === newer ? 0 : Math.floor(((moment - older) / (newer - older)) * FRACTION_ONE)
  }
}
