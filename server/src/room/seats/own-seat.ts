/**
 * Finds the seat that a client already has, if no resume token or join secret leads to it. Only an authenticated account,
 * a guest secret or a verified ticket identifies the client, and nothing that it merely claims.
 */
import { NetError } from '@tickmesh/shared'
import { accountOf } from '../../store/account.ts'
import { isSamePerson, type Person } from '../players/joiner.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Seats } from './seats.ts'

/** Throws NOT_READY while the person's player is being removed, because a join would be its second seat. */
export function findOwnSeat(seats: Seats, who: Person): ServerPlayer | undefined {
  const player = seats.players.find((one) => one.leaveReason === undefined && isSamePerson(one.who, who))
  if (player === undefined || seats.mayResume(player)) return player
  if (!player.seated || player.leaveReason !== undefined) return undefined
  throw new NetError('NOT_READY', 'you are just leaving this room.', 'Try again in a second.')
}

/** The seat that a ticket has paid for, but never used. A ticket counts once, so it never replaces a connection. */
export function findPaidSeat(seats: Seats, ticketId: string, identity: unknown): ServerPlayer | undefined {
  return seats.players.find((player) => {
    const { connection, who } = player
    if (!connection.isJoinPaid || who.ticketId !== ticketId) return false
    if (accountOf(who.identity) !== accountOf(identity)) return false
    // This also reads the inputs that have arrived.
    if (!seats.mayResume(player) || hasEntered(player)) return false
    return !connection.isOpen
  })
}

/** Whether a client of this player has certainly got a welcome. */
export function hasEntered({ known, input }: ServerPlayer): boolean {
  return known.hasWelcome || input.hasPlayed
}
