/**
 * Finds the seat that a client has paid for but never used, if no join secret leads to it: the client sends none, or was
 * reloaded. Only an authenticated account or a verified ticket identifies the client, and nothing that it merely claims.
 */
import { equalPlain } from '@tickmesh/shared/internal'
import { accountOf } from '../../store/account.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Newcomer } from '../players/resume-token.ts'
import type { Seats } from './seats.ts'

type JoinRequest = Pick<Newcomer, 'identity' | 'options' | 'ticketId' | 'travelId'>

/** `hasOneSeat`: the room lets an account have only one seat, so this hello would replace its connection anyway. */
export function findPaidSeat(seats: Seats, request: JoinRequest, hasOneSeat: boolean): ServerPlayer | undefined {
  if (request.ticketId === undefined && accountOf(request.identity) === undefined) return undefined
  // A ticket counts once, so it never replaces a connection.
  const mayReplace = hasOneSeat && request.ticketId === undefined
  return seats.players.find((player) => {
    const { connection, input, known, who } = player
    if (!connection.isJoinPaid || !isSameRequest(who, request)) return false
    // This also reads the inputs that have arrived.
    if (!seats.mayResume(player)) return false
    if (known.hasWelcome || input.hasPlayed) return false
    return mayReplace || !connection.isOpen || seats.pendingJoins.isLossPostponed(player)
  })
}

/** Other options may ask for something else, such as another team, which `onJoin` has to see. */
function isSameRequest(earlier: JoinRequest, { identity, options, ticketId, travelId }: JoinRequest): boolean {
  if (accountOf(earlier.identity) !== accountOf(identity)) return false
  return earlier.ticketId === ticketId && earlier.travelId === travelId && equalPlain(earlier.options, options)
}
