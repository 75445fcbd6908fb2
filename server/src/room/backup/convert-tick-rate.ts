/**
 * Converts the states of a room that count ticks, when a deploy changes the tick rate. The room keeps its tick number,
 * and each time stays as many seconds away from it.
 */
import { isRecord, type OrphanedData } from '@tickmesh/shared/internal'
import { IDLE_TIMES } from '../players/replicated-afk-time.ts'
import { SESSIONS } from '../players/session-state.ts'
import { type NamedTimer, TIMERS } from '../rules/tick-timers.ts'
import { SAVED_SEATS } from '../seats/saved-seats-state.ts'
import { WATCHES } from '../state/kill-cam-state.ts'
import type { ReplicaStateTables } from './replica-state-tables.ts'

/** `factor` is the new tick rate divided by the old one. The room resumes after `tick`. */
export function convertTickRate(tables: ReplicaStateTables, tick: number, factor: number): void {
  const moved = (oldTick: number) => Math.max(0, tick + Math.round((oldTick - tick) * factor))
  for (const timer of tables.rowsOf(TIMERS)) Object.assign(timer, converted(timer, tick, factor))
  for (const idle of tables.rowsOf(IDLE_TIMES)) Object.assign(idle, { sinceTick: moved(idle.sinceTick) })
  for (const session of tables.rowsOf(SESSIONS))
    if (session.away?.sinceTick !== undefined)
      session.away = { ...session.away, sinceTick: moved(session.away.sinceTick) }
  for (const seat of tables.rowsOf(SAVED_SEATS))
    if (seat.awayTick !== undefined)
      Object.assign(seat, { awayTick: tick + Math.floor((seat.awayTick - tick) * factor) })
  for (const watch of tables.rowsOf(WATCHES)) {
    const { ticksAgo, lastTick } = watch
    Object.assign(watch, { ticksAgo: Math.round(ticksAgo * factor), lastTick: lastTick && moved(lastTick) })
  }
}

/** A timer that is set aside has its ticks left in `dueTick`. */
export function asideAtTickRate(aside: OrphanedData, factor: number): OrphanedData {
  const others = aside.others.map((other) => {
    if (other.list !== 'timers' || !isRecord(other.value)) return other
    return { ...other, value: { ...other.value, ...converted(other.value as unknown as NamedTimer, 0, factor) } }
  })
  return { ...aside, others }
}

function converted({ dueTick, everyTicks }: NamedTimer, tick: number, factor: number) {
  const scaled = (ticks: number) => Math.max(1, Math.round(ticks * factor))
  return { dueTick: tick + scaled(dueTick - tick), everyTicks: everyTicks && scaled(everyTicks) }
}
