/** Browsers get this instead of `tickets.ts`. Only the page itself can join a server in it, so it needs no tickets. */
import { NetError } from '@tickmesh/shared'
import type { TicketKeys, Tickets, TicketsOptions, TicketToSign } from './tickets.ts'

export const MAX_TICKET_MS = 300_000

export function makeTickets(_options: TicketsOptions): Tickets {
  return refuse()
}

export function signTicket(_request: TicketToSign, _keys: TicketKeys, _nowMs: number): string {
  return refuse()
}

function refuse(): never {
  throw new NetError(
    'BAD_ARGUMENT',
    'a server that runs in the browser accepts no tickets.',
    'Leave out the option "tickets", or serve the game with Node.',
  )
}
