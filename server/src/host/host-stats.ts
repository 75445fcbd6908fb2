/** Computes the figures of a room host for `stats` and metrics. */
import type { NetErrorCode } from '@tickmesh/shared'
import { addRoom } from '../room/seats/room-stat-totals.ts'
import type { Admission } from './admission.ts'
import type { HostCounts } from './host-options.ts'
import type { RoomRunner, RoomTotals } from './room-runner.ts'
import type { ServerStats } from './server-stats.ts'
import type { Sessions } from './sessions.ts'

type Dropped = ReadonlyMap<NetErrorCode, number>

export function statsOf(
  { rooms, loop, recovery }: RoomRunner,
  sessions: Sessions,
  { checks, resumeTokens }: Admission,
  dropped: Dropped,
  totals: RoomTotals,
): ServerStats {
  const { lateness } = loop
  const sums = { resting: 0, held: 0, failing: 0, players: 0, seats: 0, away: 0, spectators: 0 }
  // `room.stats` would cost many times as much, which players feel if there are thousands of rooms.
  for (const room of rooms.values()) {
    const { match, seats, feed, lifecycle } = room
    const trouble = recovery?.troubleOf(room)
    if (trouble !== undefined) sums[trouble]++
    if (lifecycle.idle.isOn) sums.resting++
    sums.players += seats.players.length
    sums.seats += match.seats
    sums.away += seats.disconnected.count
    sums.spectators += feed?.count ?? 0
  }
  return {
    rooms: rooms.size,
    connections: sessions.clients,
    ...sums,
    roomsMade: totals.rooms,
    authenticating: checks.pending,
    resumes: resumeTokens.resumes,
    resumesRefused: resumeTokens.refused,
    peersDropped: [...dropped.values()].reduce((sum, count) => sum + count, 0),
    ticks: loop.ticks,
    tickLatenessP50Ms: lateness.quantile(0.5),
    tickLatenessP99Ms: lateness.quantile(0.99),
    tickLatenessMaxMs: lateness.max,
  }
}

export function countsOfHost(
  { rooms, loop, stalls, recovery }: RoomRunner,
  sessions: Sessions,
  { joinQueue }: Admission,
  dropped: Dropped,
  totals: RoomTotals,
): HostCounts {
  joinQueue.lookIfStale()
  const play = { ...totals.play }
  const overload = [0, 0, 0, 0]
  for (const { seats, stats } of rooms.values()) {
    addRoom(play, seats, stats)
    overload[stats.overload] = (overload[stats.overload] ?? 0) + 1
  }
  play.skippedTicks -= loop.lostEmpty.total
  const transports = new Map<string, number>()
  for (const { info } of sessions) {
    const transport = info.transport ?? 'other'
    transports.set(transport, (transports.get(transport) ?? 0) + 1)
  }
  const { lateness, durations } = loop
  return {
    play,
    emptyTicksSkipped: loop.lostEmpty.total,
    overload,
    transports,
    dropped,
    lateness,
    durations,
    stalls: stalls.count,
    allowsExtras: loop.extras.areAllowed,
    busyShare: loop.headroom.cpu.busyShare,
    turnedAway: joinQueue.refused,
    roomFailures: recovery === undefined ? 0 : recovery.failures + recovery.undone.count,
    droppedCulprits: recovery?.undone.countOfTicks ?? 0,
    interestErrors: recovery?.interestErrors ?? 0,
  }
}
