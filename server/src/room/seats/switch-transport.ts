import type { Link } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../players/player.ts'
import { endIdle } from '../players/player-idle-mode.ts'
import { REPLACED, type SeatsParts } from './seats.ts'

/**
 * Moves a connected player to another transport. The rules are not told, and buffered inputs stay. The next snapshot is
 * a delta against the acknowledged one, because a full snapshot would lack the events in between.
 */
export function switchTransport(
  { time, match, notifier }: Pick<SeatsParts, 'time' | 'match' | 'notifier'>,
  player: ServerPlayer,
  link: Link,
  heard?: number,
): void {
  const { snapshots } = player
  time.handle.markActive()
  endIdle(player, match)
  const { ackTick, lastSentTick, wantsFull } = snapshots
  player.connection.end(REPLACED, true)
  player.reconnect(link, match.tick, time.nowMs(), true)
  // Extra snapshots could congest a path that has carried the usual ones. So they begin only once loss is measured.
  snapshots.quality.lossy = false
  // The snapshots of an idle time count as acknowledged, but were never sent.
  if (!wantsFull && ackTick > snapshots.idle.wokenTick) {
    snapshots.ackTick = ackTick
    snapshots.lastSentTick = link.ordered ? ackTick : lastSentTick
    snapshots.wantsFull = false
  }
  notifier.sendWelcome(player, match.tick + 1, { heard, keepsToken: false })
}
