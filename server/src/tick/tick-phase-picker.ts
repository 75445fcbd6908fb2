/**
 * Chooses when the ticks of a new room run. At a moment of its own, a room waits for no other room. At a shared moment, it
 * needs no wake-up of the process, which costs as much as a tick of a small room. A room that can batch its ticks also
 * gets a slot: the tick of the batch period in which it does its work.
 */
import { batchEndOf } from './tick-batch-end.ts'
import type { TickSchedule } from './tick-schedule.ts'

/** If the ticks of two rooms would be closer together than this, they run at the same moment instead. */
const MIN_SPACING_MS = 2
/** Ticks that are this close together count as the same moment. */
const SAME_MOMENT_MS = 0.01
/** `neighbours` takes at most this many played rooms, so that opening a room stays fast on a full server. */
const MAX_EXAMINED = 256
/** A new room counts as a neighbour for this long, even while it is empty, because players usually join soon. */
const NEW_MS = 10_000
const MAX_NEW_ROOMS = 64
/** Rooms that can group their ticks run in pairs, from this many rooms on. With fewer, pairs save little. */
const PAIRS_FROM = 4
/** With this many rooms, the process is mostly awake anyway. */
const PAIRS_UNTIL = 16
/** A room whose ticks take longer than this gets no partner. */
const LIGHT_MS = 2
/** The second room of a pair is due this much later, so that it never delays the first. */
const BEHIND_MS = 0.001

/** A neighbour that is this far from a slot crowds it half as much as one at the same moment. */
const NEAR_MS = 1

type Pace = Pick<TickSchedule, 'rate' | 'batchTicks'>

interface Moment {
  /** In how many ms the moment comes next. */
  readonly inMs: number
  readonly rooms: TickSchedule[]
}

export class TickPhasePicker {
  /** When each of the newest rooms was opened, oldest first. */
  readonly #openedMs = new Map<TickSchedule, number>()

  opened(room: TickSchedule, nowMs: number): void {
    this.#openedMs.set(room, nowMs)
  }

  closed(room: TickSchedule): void {
    this.#openedMs.delete(room)
  }

  /** Returns the rooms that a new room has to fit in with: the played rooms, and those that were just opened. */
  neighbours(played: readonly { readonly schedule: TickSchedule }[], nowMs: number): TickSchedule[] {
    for (const [room, openedMs] of this.#openedMs)
      if (this.#openedMs.size > MAX_NEW_ROOMS || nowMs - openedMs > NEW_MS) this.#openedMs.delete(room)
    const rooms = new Set(this.#openedMs.keys())
    const stride = Math.ceil(played.length / MAX_EXAMINED)
    for (let index = 0; index < played.length; index += stride) {
      const entry = played[index]
      if (entry !== undefined) rooms.add(entry.schedule)
    }
    return [...rooms]
  }
}

/**
 * Returns in how many ms a new room should run its first tick. It takes the first place that exists: beside a partner,
 * in the middle of the widest gap, or at the moment with the fewest rooms. It avoids the moment of `main`.
 */
export function firstTickInMs(
  { rate, batchTicks }: Pace,
  neighbours: readonly TickSchedule[],
  nowMs: number,
  main: TickSchedule | undefined,
): number {
  const intervalMs = 1000 / rate
  if (batchTicks > 1 && neighbours.length >= PAIRS_FROM && neighbours.length < PAIRS_UNTIL) {
    const alike = neighbours.filter((room) => room.rate === rate)
    const free = momentsOf(alike, nowMs, intervalMs, batchTicks).find(hasOneLightRoom)
    if (free !== undefined) return free.inMs + BEHIND_MS
  }
  const moments = momentsOf(neighbours, nowMs, intervalMs, 1)
  const inMs = middleOfWidestGap(moments, intervalMs) ?? leastCrowded(moments, main).inMs
  return inMs + ticksUntilFreeSlot({ rate, batchTicks }, inMs, neighbours, nowMs) * intervalMs
}

/**
 * A room could begin a batch in `inMs`. Returns how many ticks later its batches are farthest from those of its
 * neighbours. Rooms with another tick rate do not count, because their batches drift through all slots.
 */
export function ticksUntilFreeSlot(
  { rate, batchTicks }: Pace,
  inMs: number,
  neighbours: readonly TickSchedule[],
  nowMs: number,
): number {
  if (batchTicks === 1) return 0
  const intervalMs = 1000 / rate
  const periodMs = batchTicks * intervalMs
  const alike = neighbours.filter((room) => room.rate === rate)
  const moments = momentsOf(alike, nowMs, intervalMs, batchTicks)
  const crowds = Array.from({ length: batchTicks }, (_, slot) =>
    moments.reduce((crowd, moment) => {
      const apartMs = Math.abs(inMs + slot * intervalMs - moment.inMs) % periodMs
      return crowd + moment.rooms.length / (NEAR_MS + Math.min(apartMs, periodMs - apartMs))
    }, 0),
  )
  return crowds.indexOf(Math.min(...crowds))
}

/** Returns when the rooms begin their next group of `ticks` ticks, soonest first. A faster room has several moments. */
function momentsOf(rooms: readonly TickSchedule[], nowMs: number, intervalMs: number, ticks: number): Moment[] {
  const starts = rooms.flatMap((room) => {
    const next = batchEndOf(room.newestDueTick(nowMs), ticks) + 1
    const length = Math.max(1, Math.round((intervalMs * room.rate) / 1000))
    return Array.from({ length }, (_, n) => ({ room, inMs: (room.dueMs(next + n) - nowMs) % (ticks * intervalMs) }))
  })
  const moments: Moment[] = []
  for (const { room, inMs } of starts.sort((a, b) => a.inMs - b.inMs)) {
    const [first, last] = [moments[0], moments.at(-1)]
    if (last !== undefined && inMs - last.inMs < SAME_MOMENT_MS) last.rooms.push(room)
    else if (first !== undefined && first.inMs + ticks * intervalMs - inMs < SAME_MOMENT_MS) first.rooms.push(room)
    else moments.push({ inMs, rooms: [room] })
  }
  return moments
}

function hasOneLightRoom({ rooms }: Moment): boolean {
  return rooms.length === 1 && rooms.every((room) => room.tickMs < LIGHT_MS)
}

/** Returns undefined if even the widest gap is too narrow for another wake-up. */
function middleOfWidestGap(moments: readonly Moment[], intervalMs: number): number | undefined {
  const last = moments.at(-1)
  if (last === undefined) return intervalMs
  let widestMs = 0
  let middleMs = 0
  let beforeMs = last.inMs - intervalMs
  for (const { inMs } of moments) {
    if (inMs - beforeMs > widestMs) {
      widestMs = inMs - beforeMs
      middleMs = beforeMs + widestMs / 2
    }
    beforeMs = inMs
  }
  if (widestMs < 2 * MIN_SPACING_MS) return undefined
  return middleMs > 0 ? middleMs : middleMs + intervalMs
}

function leastCrowded(moments: readonly Moment[], main: TickSchedule | undefined): Moment {
  const crowdOf = ({ rooms }: Moment) => (main && rooms.includes(main) ? Number.POSITIVE_INFINITY : rooms.length)
  return moments.reduce((best, moment) => (crowdOf(moment) < crowdOf(best) ? moment : best))
}
