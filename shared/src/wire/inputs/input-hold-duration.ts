/**
 * On an ordered link, an input can *hold*: it also counts for the next ticks, unless the client sends other ones for
 * them. Client and server must compute these ticks alike. Section 7 of PROTOCOL.md has the rules.
 */
import type { CompiledGame } from '../../game/compiled-game.ts'
import type { InputRing } from './input-ring.ts'

/** An input holds for at most this long, so that a dead link soon releases the player's keys. */
const HOLD_MS = 100
/**
 * The same for a neutral input, which has nothing to release. Its settings must be neutral, too: which inputs are
 * settings is not part of the schema, so the two sides may disagree on it.
 */
export const NEUTRAL_HOLD_MS = 250
/** If inputs are missing, the last one is repeated for this time. Then its efforts are released. */
export const REPEAT_MS = 150

/** For how many ticks the input in `slot` holds, including its own. The client must send an input for the tick after. */
export function holdTicks({ levels, tickRate }: CompiledGame, ring: InputRing, slot: number): number {
  let ms = NEUTRAL_HOLD_MS
  for (let i = 0; i < levels.length; i++)
    if (ring.rows[ring.rowOffset(slot) + i] !== levels[i]?.field.initial) ms = HOLD_MS
  return Math.max(1, Math.floor((ms * tickRate) / 1000))
}

/** True if the ring has both ticks, with the same buttons and directions, and no press between them. */
export function isSameInput(ring: InputRing, tick: number, otherTick: number): boolean {
  const slot = ring.find(tick)
  const other = ring.find(otherTick)
  if (slot < 0 || other < 0) return false
  for (let i = 0; i < ring.width; i++)
    if (ring.rows[ring.rowOffset(slot) + i] !== ring.rows[ring.rowOffset(other) + i]) return false
  return true
}
