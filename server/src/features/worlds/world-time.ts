/** Time runs in a saved world while it has a seat. This says when such a world must wake, and for how long its time runs. */
import type { SavedSeat } from '../../room/seats/saved-seats-state.ts'
import type { WorldWake } from '../../store/wake-api.ts'

/** A world at one tick. */
interface Moment {
  readonly seats: readonly SavedSeat[]
  readonly tick: number
  readonly tickRate: number
}

/** The tick in which the seat's grace period ends. That of a connected player has not begun before `tick`. */
export function endTickOf({ awayTick, graceMs, roomGraceMs }: SavedSeat, tick: number, tickRate: number): number {
  return (awayTick ?? tick) + Math.ceil(((graceMs ?? roomGraceMs ?? 0) * tickRate) / 1000)
}

/** `timerTick` is when the world's next timer is due. Returns null if the world has no seats. */
export function wakeOf({ seats, tick, tickRate }: Moment, timerTick = Number.POSITIVE_INFINITY): WorldWake | null {
  if (seats.length === 0) return null
  const dueTick = Math.min(timerTick, ...seats.map((seat) => endTickOf(seat, tick, tickRate)))
  return { ageMs: 0, inMs: (Math.max(0, dueTick - tick) * 1000) / tickRate }
}

/** How much of `sleptMs` has passed in the world: its time has stopped at the end of the last seat. */
export function passedMs({ seats, tick, tickRate }: Moment, sleptMs: number): number {
  // After a crash, the grace period of a connected player begins only now.
  if (seats.some((seat) => seat.awayTick === undefined && endTickOf(seat, tick, tickRate) > tick)) return sleptMs
  const lastTick = Math.max(tick, ...seats.map((seat) => endTickOf(seat, tick, tickRate)))
  return Math.min(sleptMs, ((lastTick - tick) * 1000) / tickRate)
}
