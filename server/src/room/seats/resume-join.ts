import type { Link } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../players/player.ts'
import { REPLACED, type Seats } from './seats.ts'

/** Gives a player the connection of a retry of its join. That client has got nothing yet, not even a resume token. */
export function resumeJoin(seats: Seats, player: ServerPlayer, link: Link): void {
  if (player.seated) return seats.resume(player, link, 0, 'retry')
  const replaced = player.connection.link
  player.connection.attach(link)
  replaced.close(REPLACED)
}
