import type { RoomTime } from './lifecycle/room-time.ts'
import type { Match } from './match.ts'
import type { Seats } from './players/seats.ts'
import type { RoomStats } from './rules/rules-api.ts'
import type { ReplicationCounts } from './snapshots/replication.ts'
import { NOBODY_WATCHES, type SpectatorFeed } from './snapshots/spectator-feed.ts'

export function statsOf(
  { sim, tick }: Match,
  { pace, handle }: RoomTime,
  seats: Seats,
  frames: ReplicationCounts,
  feed: SpectatorFeed | undefined,
): RoomStats {
  const { world, events, context } = sim
  return {
    tick: Math.max(tick, handle.restedTick),
    isResting: handle.restedTick >= 0,
    players: seats.players.length,
    away: seats.absences.count,
    ...(feed ?? NOBODY_WATCHES).stats,
    entities: world.tables.reduce((sum, table) => sum + (table.type.grid ? 0 : table.count), 0),
    overload: pace.governor.level,
    tickLatenessMs: pace.lateMs,
    tickLatenessP99Ms: pace.lateness.quantile(0.99),
    tickDurationMeanMs: pace.durationMeanMs,
    skippedTicks: handle.skippedTicks,
    ...frames,
    droppedEvents: events.dropped,
    droppedCommands: context.droppedCommands,
    overflows: world.overflows,
  }
}
