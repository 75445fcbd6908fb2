/** Up to 0.8.0, `ranOut` was true only in a timer's last tick, and left no mark. So such a world's past ends are over. */
import { HEADER_COUNTS } from '../../game/compiled-game.ts'
import { markSeen, STEPS } from '../../timers/seen-timer.ts'
import type { World } from '../../world/world.ts'

/** Returns a timer of `world` in today's encoding. `onTick` has yet to see an end in the world's own tick. */
export function withEndMarked(stored: number, { tick, instantEndsUntil }: World): number {
  if (instantEndsUntil === undefined || stored <= 0 || stored > tick) return stored
  return stored === tick ? markSeen(stored, STEPS, tick) : 0
}

/** `world` must be a copy of `original`. */
export function markFormerEnds({ game, ints }: World, original: World): void {
  for (const { timers, index } of game.entities)
    for (const offset of timers?.offsets ?? [])
      for (let at = offset; at < offset + (ints[HEADER_COUNTS + index] ?? 0); at++)
        ints[at] = withEndMarked(ints[at] ?? 0, original)
}
