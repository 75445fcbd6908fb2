/**
 * Lets rooms that can group their ticks run in pairs. The second room needs no wake-up, and finds the code in the CPU's
 * cache. It waits for the first one, so larger bunches would make rooms late.
 */
import type { Schedule } from './schedule.ts'

/** With fewer played rooms than this, pairs save little. */
const LEAST_ROOMS = 4
/** With this many played rooms, the process is mostly awake anyway. */
const MOST_ROOMS = 16
/** A room whose ticks take longer than this gets no partner. */
const LIGHT_MS = 2
/** The new room is due this much later, so that it never delays the older one. */
const BEHIND_MS = 0.001

/** Finds a partner for a new room, and returns when the new room's tick 1 is due. Undefined: there is no partner. */
export function firstDueInPair(
  played: readonly { readonly schedule: Schedule }[],
  rate: number,
  groupTicks: number,
  nowMs: number,
): number | undefined {
  if (groupTicks === 1 || played.length < LEAST_ROOMS || played.length >= MOST_ROOMS) return undefined
  const groupMs = (groupTicks * 1000) / rate
  const alike = played.map(({ schedule }) => schedule).filter((schedule) => schedule.rate === rate)
  const nextOf = (schedule: Schedule) => schedule.dueMs(1) + Math.ceil((nowMs - schedule.dueMs(1)) / groupMs) * groupMs
  const isAlone = (one: Schedule) =>
    alike.every((other) => other === one || Math.abs(nextOf(other) - nextOf(one)) > 2 * BEHIND_MS)
  const free = alike.filter((schedule) => schedule.tickMs < LIGHT_MS && isAlone(schedule))
  return free.length === 0 ? undefined : Math.min(...free.map(nextOf)) + BEHIND_MS
}
