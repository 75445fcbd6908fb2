/** Warns if shards are far apart. Each committed tick waits for a round trip to a standby, so distance is lag. */
import type { NoteEvent } from '../../core/cluster-events.ts'
import { type Membership, memberOf } from '../../core/membership.ts'
import type { ClusterClock } from './cluster-clock.ts'

/** Shards with a longer round trip than this are not in one region. */
export const FAR_MS = 20
const CHECK_MS = 10_000
/** The round trip must be long in this many checks in a row, so that a busy moment causes no warning. */
const CHECKS = 3

export class PeerLatencyMonitor {
  readonly #note: NoteEvent
  #checkMs = Number.NEGATIVE_INFINITY
  #farChecks = 0

  constructor(note: NoteEvent) {
    this.#note = note
  }

  /** Looks only at the shards whose clocks this one follows. They are the oldest, and are measured all the time. */
  tick(clock: ClusterClock, membership: Membership | undefined, nowMs: number): void {
    if (membership === undefined || nowMs < this.#checkMs) return
    this.#checkMs = nowMs + CHECK_MS
    const trips = clock.follows.map((life) => ({ life, ms: clock.roundTripMs(life, nowMs) ?? 0 }))
    const far = trips.find(({ ms }) => ms > FAR_MS)
    this.#farChecks = far === undefined ? 0 : this.#farChecks + 1
    if (far === undefined || this.#farChecks !== CHECKS) return
    const name = memberOf(membership, far.life)?.name ?? far.life
    this.#note(
      'far-apart',
      `a round trip to the shard ${name} takes at least ${Math.round(far.ms)} ms. Above ${FAR_MS} ms, players notice the wait for standbys. Keep a cluster within one region, and run another cluster for each other region`,
    )
  }
}
