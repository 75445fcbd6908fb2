/**
 * Finds out whether a tick was *still*: it changed nothing, and no step read anything that differs from tick to tick.
 * Steps are deterministic, so all later ticks with the same inputs would be still, too.
 */
import { isSameWorld } from '@tickmesh/shared/internal'
import type { Match } from '../match.ts'

/** Call this when the tick's snapshot is stored. Returns what the tick has done, or '' if it was still. */
export function movementIn({ game, sim, history, tick }: Match): string {
  const { events, commands, context } = sim
  const before = history.find(tick - 1)
  if (before === undefined || !isSameWorld(game, before, sim.world.ints)) return WORLD_CHANGES
  if (events.count(tick) > 0) return 'an event is emitted'
  return commands.length > 0 ? 'a step sends a command' : context.unsteady
}

export const WORLD_CHANGES = 'the world changes'
