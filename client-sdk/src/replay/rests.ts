/** Finds the times of a recording in which the room rested, as a viewer would count them. */
import type { Journal } from '@tickmesh/shared'

/** In ticks. */
export interface Rest {
  readonly from: number
  to: number
}

/** Shorter rests are left out. */
const LEAST_SECONDS = 3

export function restsOf({ ticks, game }: Journal): Rest[] {
  const rests: Rest[] = []
  for (const { tick, stillTicks } of ticks) {
    if (stillTicks === undefined) continue
    const last = rests.at(-1)
    // A resting room runs a single tick now and then. That does not end the rest.
    if (last !== undefined && tick - stillTicks - last.to <= 1) last.to = tick
    else rests.push({ from: tick - stillTicks, to: tick })
  }
  return rests.filter(({ from, to }) => to - from >= LEAST_SECONDS * game.tickRate)
}
