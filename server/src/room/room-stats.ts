import type { RoomStats } from './api/rules-api.ts'
import type { Services } from './extension/room-feature.ts'
import type { Match } from './match/match.ts'
import type { RoomTickClock } from './match/room-tick-clock.ts'
import type { Seats } from './seats/seats.ts'
import type { ReplicationCounts } from './snapshots/replication.ts'

export function statsOf(
  { sim, tick, writes }: Match,
  { pace, handle }: RoomTickClock,
  seats: Seats,
  frames: ReplicationCounts,
  { spectators }: Services,
): RoomStats {
  const { world } = sim
  return {
    tick: Math.max(tick, handle.lastIdleTick),
    isResting: handle.lastIdleTick >= 0,
    players: seats.players.length,
    away: seats.disconnected.count,
    spectators: spectators?.count ?? 0,
    spectatorMessagesIgnored: spectators?.ignoredMessages ?? 0,
    entities: world.tables.reduce((sum, table) => sum + (table.type.grid ? 0 : table.count), 0),
    overload: pace.governor.level,
    tickLatenessMs: pace.lateMs,
    tickLatenessP99Ms: pace.lateness.quantile(0.99),
    tickDurationMeanMs: pace.durationMeanMs,
    skippedTicks: handle.skippedTicks,
    ...frames,
    droppedEvents: writes.overflows.event,
    droppedCommands: writes.overflows.command,
    overflows: writes.overflows.spawn,
  }
}
