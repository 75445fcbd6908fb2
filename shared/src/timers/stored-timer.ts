/**
 * The encodings of a timer in a world's memory.
 *
 * - 0: never started, or cancelled.
 * - An *end tick*, as an unsigned integer. It does not change while the timer runs, nor when it runs out.
 * - A *mark*, once `ranOut` has reported the end (seen-timer.ts).
 * - A *held* time left, from -1 to -2^30. It does not depend on the world's tick. A sleeping entity has this encoding. So do
 *   drawn and rewound worlds, whose entities are of different moments.
 *
 * Times are in 256ths of a tick, like the fractions of interpolation.
 */
import { FRACTION_ONE } from '../world/interpolation.ts'
import { UNSEEN_END } from './seen-timer.ts'

/** A held time has fractions up to this many ticks, and is in whole ticks above. */
const FINE_TICKS = 2 ** 21
const FINE_TIME = FINE_TICKS * FRACTION_ONE

/** The marks, the held times and 0 lie in one range. */
const LOWEST_MARK = UNSEEN_END

export function isHeld(stored: number): boolean {
  return stored >> 30 === -1
}

/** Returns 0 unless the timer has an end tick after `tick`. */
export function ticksUntilEnd(stored: number, tick: number): number {
  return stored <= 0 && stored >= LOWEST_MARK ? 0 : Math.max(0, (stored - tick) | 0)
}

export function timeLeft(stored: number, tick: number): number {
  if (!isHeld(stored)) return ticksUntilEnd(stored, tick) * FRACTION_ONE
  return -stored <= FINE_TIME ? -stored : (FINE_TICKS - stored - FINE_TIME) * FRACTION_ONE
}

export function heldTimer(time: number): number {
  if (time <= 0) return 0
  return time <= FINE_TIME ? -time : FINE_TICKS - FINE_TIME - Math.ceil(time / FRACTION_ONE)
}

/** A duration lasts the nearest number of ticks, but at least one. */
export function ticksOf(seconds: number, tickRate: number): number {
  return seconds > 0 ? Math.max(1, Math.round(seconds * tickRate)) : 0
}

/** The encoding of a timer that has `ticks` whole ticks left after `tick`. */
export function startedTimer(ticks: number, tick: number, isAsleep: boolean): number {
  if (ticks === 0) return 0
  return isAsleep ? heldTimer(ticks * FRACTION_ONE) : (tick + ticks) | 0
}
