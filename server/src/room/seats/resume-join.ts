import type { Link } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../players/player.ts'
import { hasEntered } from './own-seat.ts'
import { REPLACED, type Seats } from './seats.ts'

/**
 * Gives a player the connection of a new join or a retry. That client has got nothing yet, not even a resume token. It
 * gets the game's messages that no earlier client of the player can have got.
 */
export function resumeJoin(seats: Seats, player: ServerPlayer, link: Link): void {
  if (player.seated) return seats.resume(player, link, hasEntered(player) ? undefined : 0, 'retry')
  const replaced = player.connection.link
  player.connection.attach(link)
  replaced.close(REPLACED)
}
