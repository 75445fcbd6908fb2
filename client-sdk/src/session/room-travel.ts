/** Joins the room to which the rules have sent a player, or the room from which it came. */
import type { Game } from '@tickmesh/shared'
import { checkOptions, FULL_TEXTS, type Travel, usageError } from '@tickmesh/shared/internal'
import { newJoinCall } from './join-call.ts'
import { joinReservation } from './join-reservation.ts'
import type { RejoinChanges } from './rejoin.ts'

export type Asked = Omit<RejoinChanges, 'urls' | 'keeper'>
type Join = (game: Game, asked: Asked) => Promise<object>

/** `from` is the game of the room that has ended, and `given` are the client's options for the next one. */
export async function followTravel(
  join: Join,
  from: Game,
  travel: Travel | undefined,
  game: Game,
  given: object = {},
): Promise<object> {
  checkOptions('room.joinDestination', given)
  if (travel?.game !== game.id)
    throw usageError(
      'BAD_STATE',
      'joinDestination',
      FULL_TEXTS && [`the player was not sent to "${game.id}".`, 'See room.destination.'],
    )
  const changes = {
    ...newJoinCall(),
    room: travel.room,
    carried: travel.options,
    saved: undefined,
    created: undefined,
    shortRooms: 0,
    overflow: false,
    ...(game !== from && { sample: undefined, inputDelayTicks: undefined, maxRollbackTicks: undefined }),
    ...given,
  }
  return joinByTicket(join, game, changes, travel.ticket)
}

/** Tries without the `ticket` if that is no longer valid. */
export function joinByTicket(join: Join, game: Game, asked: Asked, ticket: string | undefined): Promise<object> {
  const { ticket: _given, ...rest } = asked
  return joinReservation({ url: '', room: asked.room, ...(ticket && { ticket }) }, (seat) =>
    join(game, { ...rest, ...seat }),
  )
}

/** The pass names the player's reserved seat, and concerns only the server. */
export function withoutPass(travel: Travel | undefined): Travel | undefined {
  if (travel === undefined) return undefined
  const { options: { 'tickmesh:seat': _pass, ...options } = {}, ...place } = travel
  return Object.keys(options).length === 0 ? place : { ...place, options }
}
