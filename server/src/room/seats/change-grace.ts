import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { RoomNotifier } from '../output/room-notifier.ts'
import type { GracePeriods } from '../players/grace-periods.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { DisconnectedPlayers } from './disconnected-players.ts'

export interface GraceParts {
  readonly graces: GracePeriods
  readonly notifier: RoomNotifier
  readonly time: RoomTickClock
  readonly seats: { readonly players: readonly ServerPlayer[]; readonly disconnected: DisconnectedPlayers }
}

/** Sets the grace period of a player, or else of the room. For those who are away, it counts from their disconnect. */
export function changeGrace(parts: GraceParts, only: ServerPlayer | undefined, ms: number | undefined): void {
  const { graces, notifier, time, seats } = parts
  const before = (only === undefined ? seats.players : [only]).map((player) => ({
    player,
    oldMs: graces.of(player.id),
  }))
  graces.set(only?.id, ms)
  for (const { player, oldMs } of before) {
    const newMs = graces.of(player.id)
    if (newMs === oldMs) continue
    notifier.graceChanged(player)
    const absence = seats.disconnected.of(player)
    if (absence === undefined) continue
    if (player.input.hasPlayed) absence.untilMs += newMs - oldMs
    else absence.untilMs = Math.min(absence.untilMs, time.nowMs() + newMs)
  }
}
