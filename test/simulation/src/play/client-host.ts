import type { ClientHost } from '@tickmesh/client'
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'

/** The clock, timers and frames of a simulated page. */
export function clientHost(time: VirtualScheduler, random: SeededRandom, frameMs: number): ClientHost {
  const offsetMs = 1e6 * random.next()
  return {
    now: () => time.now() + offsetMs,
    at: (timeMs, run) => time.at(timeMs - offsetMs, run),
    requestFrame: (run) => time.at((Math.floor(time.now() / frameMs + 1e-6) + 1) * frameMs, run),
    isAway: () => false,
    random: () => random.next(),
  }
}
