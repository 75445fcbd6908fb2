import type { Match } from './match.ts'

/**
 * Makes the newest snapshot that of all ticks up to `tick`, which were left out because they change nothing.
 * The inputs of an idle player may name any of these ticks. Without players, only the last tick is stored.
 */
export function skipTicks(match: Match, tick: number, hasViewers: boolean): void {
  const { history, sim } = match
  for (let at = Math.max(match.tick, tick - (hasViewers ? history.capacity : 1)) + 1; at <= tick; at++)
    history.put(at, sim.world.ints)
  sim.world.tick = tick
  match.tick = tick
  sim.inputs.clear()
  sim.context.begin(tick)
  sim.actAsRules()
}
