/**
 * Measures the round trip to one client from its acknowledgements: the mean, the jitter, and an upper bound. The values
 * are smoothed as in TCP (RFC 6298).
 */

const MEAN_WEIGHT = 1 / 8
const JITTER_WEIGHT = 1 / 4
/** The 95th percentile is about this many mean deviations above the mean. */
const P95_DEVIATIONS = 2.1
/** `baseMs` rises by at most this much per sample, so that it slowly adapts to a longer route. */
const BASE_RISE_MS = 0.05
/** The assumed round trip before the first measurement. */
const UNKNOWN_MS = 100

export class RttEstimator {
  meanMs = UNKNOWN_MS
  jitterMs = 0
  /** The shortest round trip. It rises more slowly than a client's clock follows a longer path. */
  baseMs = 0
  samples = 0

  add(rttMs: number): void {
    const rtt = Math.max(0, rttMs)
    if (this.samples++ === 0) {
      this.baseMs = this.meanMs = rtt
      return
    }
    this.baseMs = Math.min(rtt, this.baseMs + BASE_RISE_MS)
    const deviation = Math.abs(rtt - this.meanMs)
    this.jitterMs += (deviation - this.jitterMs) * JITTER_WEIGHT
    this.meanMs += (rtt - this.meanMs) * MEAN_WEIGHT
  }

  /** About 95 % of the round trips are not longer than this. */
  get p95Ms(): number {
    return this.meanMs + P95_DEVIATIONS * this.jitterMs
  }
}
