/**
 * Decides the input lead: how far ahead of the server's clock a client simulates, so that its inputs arrive before their
 * tick. An input's delay counts from the moment when it was due, so it includes the wait for a busy main thread.
 */
import { DelayEstimator } from './delay-estimator.ts'

export const MIN_LEAD_MS = 2
export const MAX_LEAD_MS = 1000
/**
 * Before a live migration, the lead grows by a reserve, in ms, because the next server may be farther away, or its clock
 * may be ahead. After `MIGRATION_MS`, its reports have shown which lead that server needs.
 */
const MIGRATION_RESERVE_MS = 20
const MIGRATION_MS = 3_000
/** A client that sends few inputs sends mostly changes, and each late change causes a correction. */
const INPUTS_PER_PEAK = 200

export class InputLeadController {
  leadMs = 0
  /** The lead that `leadMs` approaches. */
  targetMs = 0
  /** The quality bench puts a constant model here, as its baseline. */
  uplink = new DelayEstimator(INPUTS_PER_PEAK)
  #max = MAX_LEAD_MS
  #updatedMs = Number.NaN

  /** `initialMs` is a first guess, such as half the round trip plus a tick. */
  constructor(initialMs: number) {
    this.leadMs = this.#clamp(initialMs)
    this.targetMs = this.leadMs
  }

  #clamp(ms: number): number {
    return Math.max(MIN_LEAD_MS, Math.min(this.#max, ms))
  }

  /**
   * Call this for each report of the server: the last `inputs` inputs arrived at least `marginMs` before their tick.
   * The lead was `leadThenMs` when the client made them.
   */
  onMargin(nowMs: number, marginMs: number, leadThenMs: number, inputs: number): void {
    if (Number.isNaN(leadThenMs - marginMs)) return
    this.uplink.add(nowMs, leadThenMs - marginMs, inputs)
    this.targetMs = this.#clamp(this.uplink.targetMs)
  }

  /** Call this when a correction of the clock makes the uplink seem longer by `byMs`. */
  shift(byMs: number): void {
    if (!this.uplink.shift(byMs)) return
    this.leadMs = Math.max(MIN_LEAD_MS, this.leadMs + byMs)
    this.targetMs = this.#clamp(this.uplink.targetMs)
  }

  /** Sets the longest lead with which lag compensation works. Only a path whose usual delay is too long exceeds it. */
  limitTo(leadMs: number): void {
    this.uplink.limitMs = leadMs
  }

  /** Sets the longest possible lead. If the lead is longer now, it shrinks gradually, even if inputs are late then. */
  boundTo(leadMs: number): void {
    this.#max = Math.min(MAX_LEAD_MS, leadMs)
    this.targetMs = this.#clamp(this.targetMs)
  }

  /**
   * `movingMs` is when the server last announced a migration. While none is near, the lead grows by `extraMs`, and by as
   * much of `lossMs` as lag compensation allows.
   */
  advance(nowMs: number, movingMs = Number.NEGATIVE_INFINITY, extraMs = 0, lossMs = 0): number {
    const elapsed = Number.isNaN(this.#updatedMs) ? 0 : Math.max(0, nowMs - this.#updatedMs)
    this.#updatedMs = nowMs
    const spareMs = Math.max(0, this.uplink.limitMs - this.targetMs)
    const reserveMs =
      nowMs < movingMs + MIGRATION_MS ? Math.min(MIGRATION_RESERVE_MS, spareMs) : extraMs + Math.min(lossMs, spareMs)
    this.leadMs = this.uplink.approach(this.leadMs, this.#clamp(this.targetMs + reserveMs), elapsed)
    return this.leadMs
  }

  /** Changes the lead to `targetMs` at once instead of gradually. */
  jump(): void {
    this.leadMs = this.targetMs
  }
}
