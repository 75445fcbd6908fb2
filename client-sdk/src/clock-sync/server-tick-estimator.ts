/**
 * Estimates the server's current tick. The estimate stands still while the server is paused. In a room with standby
 * servers it also stands still while the server is silent, because the server may have died.
 */
import type { ClockSync } from './clock-sync.ts'

/**
 * If the server is silent for this long, the client stops counting its ticks. If snapshots have recently come with long
 * gaps, it waits for twice the longest gap instead, so that a delayed snapshot does not stop play.
 */
const SILENT_MS = 200
const SILENCE_GAP_FACTOR = 2
const MAX_GAP_MS = 1_000
/** The longest recent gap between snapshots is remembered, and shrinks by this factor with each snapshot. */
const GAP_DECAY = 0.95
/** A tick estimate that is too high stands still until the server has caught up, or jumps back if it is off by more. */
const MAX_AHEAD_MS = 3_000
/**
 * If more time than this passes between two checks, the page was suspended. The pause does not count as silence of the
 * server, because messages that arrived meanwhile are not read yet.
 */
const SUSPENDED_MS = 150

export class ServerTickEstimator {
  /** Server time at which tick 0 was due, in ms. */
  tickZeroMs: number
  /** True if other servers can take over the room when its server dies. */
  isProtected = false
  readonly clock: ClockSync
  readonly #tickMs: number
  #pausedTick = Number.NaN
  #isSilent = false
  #reachedTick = Number.NEGATIVE_INFINITY
  #receivedMs = Number.NaN
  #polledMs = Number.NaN
  #gapMs = 0

  constructor(clock: ClockSync, tickZeroMs: number, tickMs: number) {
    this.clock = clock
    this.tickZeroMs = tickZeroMs
    this.#tickMs = tickMs
  }

  get paused(): boolean {
    return !Number.isNaN(this.#pausedTick)
  }

  /** True while snapshots are overdue in a room with standbys. */
  get isSilent(): boolean {
    return this.#isSilent
  }

  tickAt(nowMs: number): number {
    return this.paused ? this.#pausedTick : Math.max(this.#reachedTick, this.#runningTickAt(nowMs))
  }

  /** The tick that is due by the newest known schedule, also while the estimate stands still. */
  #runningTickAt(nowMs: number): number {
    return (this.clock.serverNow(nowMs) - this.tickZeroMs) / this.#tickMs
  }

  /** The time in the match by which presses get old. If the server was late, its next notice sets this time back. */
  matchMs(nowMs: number, inputTick: number): number {
    return Math.max(this.#runningTickAt(nowMs), inputTick) * this.#tickMs
  }

  /** True while the estimated server tick is too high. It stands still until the server has caught up. */
  isAhead(nowMs: number): boolean {
    return this.#runningTickAt(nowMs) < this.#reachedTick
  }

  /** Stops counting ticks, because the server says that it runs none for now. */
  pause(nowMs: number): void {
    this.#pausedTick = this.tickAt(nowMs)
    this.#isSilent = false
  }

  resume(): void {
    this.#pausedTick = Number.NaN
    this.#isSilent = false
  }

  received(nowMs: number): void {
    const gapMs = Math.min(MAX_GAP_MS, nowMs - this.#receivedMs)
    this.#gapMs = Math.max(gapMs || 0, this.#gapMs * GAP_DECAY)
    this.#receivedMs = nowMs
    if (this.#isSilent) this.resume()
  }

  /** Stops counting ticks if the server has been silent for too long. Must be called in every tick. */
  poll(nowMs: number): void {
    const passedMs = nowMs - this.#polledMs
    this.#polledMs = nowMs
    if (passedMs > SUSPENDED_MS) this.#receivedMs += passedMs
    if (!this.isProtected || this.paused) return
    const untilMs = this.#receivedMs + Math.max(SILENT_MS, SILENCE_GAP_FACTOR * this.#gapMs)
    if (!(nowMs > untilMs)) return
    this.#pausedTick = this.tickAt(untilMs)
    this.#isSilent = true
  }

  /**
   * Sets when tick 0 was due. That time changes if the room stood still or another server continues it. The client has
   * played up to `inputTick`, so it need not wait for the server to reach a later tick.
   */
  shift(tickZeroMs: number, nowMs: number, inputTick: number): void {
    const reachedTick = Math.min(this.tickAt(nowMs), inputTick)
    this.tickZeroMs = tickZeroMs
    const aheadMs = (reachedTick - this.#runningTickAt(nowMs)) * this.#tickMs
    this.#reachedTick = aheadMs < MAX_AHEAD_MS ? reachedTick : Number.NEGATIVE_INFINITY
  }

  /** Call this when a new link is in use, or while the client is idle. Silence is measured from `nowMs` on. */
  linkReplaced(nowMs: number): void {
    this.#receivedMs = nowMs
    this.resume()
  }
}
