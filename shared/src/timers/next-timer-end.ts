/** Finds out when the next timer of a world runs out. */
import { type CompiledEntity, HEADER_COUNTS } from '../game/compiled-game.ts'
import type { World } from '../world/world.ts'
import { ticksUntilEnd } from './stored-timer.ts'

/** Returns the ticks from `tick` to the first end of a timer after it, or 0 if there is none. Sleeping entities have none. */
export function ticksUntilTimerEnds({ game, ints }: World, tick: number): number {
  let first = 0
  for (let index = 0; index < game.entities.length; index++) {
    const offsets = (game.entities[index] as CompiledEntity).timers?.offsets
    for (let n = 0; offsets !== undefined && n < offsets.length; n++) {
      const offset = offsets[n] as number
      for (let row = 0; row < (ints[HEADER_COUNTS + index] as number); row++) {
        const ticks = ticksUntilEnd(ints[offset + row] as number, tick)
        if (ticks > 0 && (first === 0 || ticks < first)) first = ticks
      }
    }
  }
  return first
}
