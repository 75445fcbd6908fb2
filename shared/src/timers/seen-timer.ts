/**
 * The encoding of a timer whose end the game has seen: a *mark*. It says which of the two readers have seen the end,
 * and which of them did so in the tick of the mark. So the mark is predicted, rolled back and copied with its entity.
 *
 * Marks lie just below the held times.
 */

/** The steps, with their commands. Clients predict them. */
export const STEPS = 1
/** All other code of the server. */
export const RULES = 2
export type TimerReader = typeof STEPS | typeof RULES

const TICK_BITS = 22
const TICK_MASK = 2 ** TICK_BITS - 1
const SEEING_SHIFT = TICK_BITS
const SEEN_SHIFT = TICK_BITS + 2
const BOTH = STEPS | RULES

/** An end that has no tick, and that neither reader has seen. Its top six bits are those of all marks. */
export const UNSEEN_END = -(2 ** 30) - 2 ** 26

export function isMark(stored: number): boolean {
  return stored >> 26 === UNSEEN_END >> 26
}

/** True if the timer has run out by `tick`, and was neither cancelled nor started again. */
export function hasEnded(stored: number, tick: number): boolean {
  return stored > 0 ? stored <= tick : isMark(stored)
}

/** The readers that have seen the end, as bits. */
export function seenBy(stored: number): number {
  return isMark(stored) ? (stored >> SEEN_SHIFT) & BOTH : 0
}

export function isUnseenBySteps(stored: number, tick: number): boolean {
  return hasEnded(stored, tick) && (seenBy(stored) & STEPS) === 0
}

/** The readers that have first seen the end in `tick`. */
export function seeingIn(stored: number, tick: number): number {
  return isMark(stored) && ((stored ^ tick) & TICK_MASK) === 0 ? (stored >> SEEING_SHIFT) & BOTH : 0
}

/** Returns the mark for an end that `reader` first sees in `tick`. */
export function markSeen(stored: number, reader: TimerReader, tick: number): number {
  const seeing = seeingIn(stored, tick) | reader
  return UNSEEN_END | ((seenBy(stored) | reader) << SEEN_SHIFT) | (seeing << SEEING_SHIFT) | (tick & TICK_MASK)
}

/** Returns an ended timer in an encoding that is valid in any tick. */
export function withoutTick(stored: number): number {
  return seenBy(stored) === BOTH ? 0 : UNSEEN_END | (seenBy(stored) << SEEN_SHIFT)
}

/** A mark has only the low bits of its tick, so it must lose them before they come round again. */
export function isAgedMark(stored: number, tick: number): boolean {
  return isMark(stored) && ((stored >> SEEING_SHIFT) & BOTH) !== 0 && ((tick - stored) & TICK_MASK) > TICK_MASK >> 1
}
