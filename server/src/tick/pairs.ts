/**
 * Lets rooms that can group their ticks run in pairs. The second room needs no wake-up, and finds the code in the CPU's
 * cache. It waits for the first one, so larger bunches would make rooms late.
 */
import type { Schedule } from './schedule.ts'

/** Fewer rooms may each take much time, and save little. More rooms keep the process awake anyway. */
const LEAST_ROOMS = 4
const MOST_ROOMS = 16
/** A room whose ticks take longer than this gets no partner. */
const LIGHT_MS = 2
/** The new room is due this much later, so that it never delays the older one. */
const BEHIND_MS = 0.001

/** Returns when tick 1 of a new room must be due, so that its groups end with those of a played room without a partner. */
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
