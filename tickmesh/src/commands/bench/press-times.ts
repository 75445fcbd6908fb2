/** Chooses random times for presses. They are not in step with ticks or display frames. */
import type { SeededRandom } from '@tickmesh/shared'

const LEAST_MS = 100
const MOST_MS = 300

export function pressTimes(random: SeededRandom, fromMs: number, lengthMs: number): number[] {
  const times: number[] = []
  for (let time = fromMs; ; ) {
    time += LEAST_MS + random.next() * (MOST_MS - LEAST_MS)
    if (time >= fromMs + lengthMs) return times
    times.push(time)
  }
}
