/** Browsers get this instead of `tickets.ts`. Only the page itself can join a server in it, so it needs no tickets. */
import { NetError } from '@tickmesh/shared'
import type { Tickets, TicketsOptions } from './tickets.ts'

export const MAX_TICKET_MS = 300_000

export function makeTickets(_options: TicketsOptions): Tickets {
  throw new NetError(
    'BAD_ARGUMENT',
    'a server that runs in a page accepts no tickets.',
    'Leave out the option "tickets", or serve the game with Node.',
  )
}
