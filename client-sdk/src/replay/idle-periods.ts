/** Finds the times of a recording in which the room was idle, as a viewer would count them. */
import type { Journal } from '@tickmesh/shared'

/** In ticks. */
export interface IdlePeriod {
  readonly from: number
  to: number
}

/** Shorter idle periods are left out. */
const MIN_SECONDS = 3

export function idlePeriodsOf({ ticks, game }: Journal): IdlePeriod[] {
  const rests: IdlePeriod[] = []
  for (const { tick, stillTicks } of ticks) {
    if (stillTicks === undefined) continue
    const last = rests.at(-1)
    // An idle room runs a single tick now and then. That does not end the idle period.
    if (last !== undefined && tick - stillTicks - last.to <= 1) last.to = tick
    else rests.push({ from: tick - stillTicks, to: tick })
  }
  return rests.filter(({ from, to }) => to - from >= MIN_SECONDS * game.tickRate)
}
