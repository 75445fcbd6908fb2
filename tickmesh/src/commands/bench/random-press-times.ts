/** Chooses random times for presses. They are not in step with ticks or display frames. */
import type { SeededRandom } from '@tickmesh/shared'

const MIN_MS = 100
const MAX_MS = 300

export function pressTimes(random: SeededRandom, fromMs: number, lengthMs: number): number[] {
  const times: number[] = []
  for (let time = fromMs; ;) {
    time += MIN_MS + random.next() * (MAX_MS - MIN_MS)
    if (time >= fromMs + lengthMs) return times
    times.push(time)
  }
}
