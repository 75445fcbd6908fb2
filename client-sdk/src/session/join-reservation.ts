/** Joins at a place that the lobby gave, also when its ticket is no longer valid. */
import { type LobbyPlace, NetError, type NetErrorCode } from '@tickmesh/shared'
import type { JoinOptions } from '../api/join-options.ts'
import type { GuestSecretStore } from '../platform/client-host.ts'

export interface Visitor extends Pick<JoinOptions<never>, 'auth'> {
  readonly keeper: GuestSecretStore
}

/** The account for which a server reserved the seat. The player keeps that account after its ticket is used up. */
export const VISITORS = new WeakMap<LobbyPlace, Visitor>()

type Seat = Pick<LobbyPlace, 'room' | 'ticket'>

/** TICKET_INVALID: the server was started again, and does not know its earlier tickets. */
const WORTHLESS: ReadonlySet<NetErrorCode> = new Set(['TICKET_USED', 'TICKET_EXPIRED', 'TICKET_INVALID'])

/**
 * A ticket is valid for one join, but players come back: by the Forward button, or by "Try again". They then join the
 * room without a ticket. If the server insists on a ticket, this rejects with what is wrong with the ticket.
 */
export async function joinReservation<Joined>(
  { room, ticket }: LobbyPlace,
  join: (seat: Seat) => Promise<Joined>,
): Promise<Joined> {
  if (ticket === undefined) return join({ room })
  try {
    return await join({ room, ticket })
  } catch (refused) {
    if (!(refused instanceof NetError) || !WORTHLESS.has(refused.code)) throw refused
    return join({ room }).catch((error: unknown) => {
      throw error instanceof NetError && error.code === 'UNAUTHENTICATED' ? refused : error
    })
  }
}
