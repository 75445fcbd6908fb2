import { NetError, type NetErrorCode } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { joinReservation } from '../src/session/join-reservation.ts'

/** A server that refuses tickets, and players without one, with these codes. */
async function joined(withTicket?: NetErrorCode, without?: NetErrorCode): Promise<string> {
  const place = { room: 'den', url: 'ws://a', ticket: 't' }
  return joinReservation(place, async ({ room, ticket }) => {
    const code = ticket === undefined ? without : withTicket
    if (code !== undefined) throw new NetError(code, '', '')
    return `${room} ${ticket}`
  }).catch((error: NetError) => error.code)
}

it('a place is joined by its ticket, and without it when the ticket is no longer valid', async () => {
  expect(await joined()).toBe('den t')
  for (const code of ['TICKET_USED', 'TICKET_EXPIRED', 'TICKET_INVALID'] as const) {
    expect(await joined(code)).toBe('den undefined')
    expect(await joined(code, 'ROOM_FULL')).toBe('ROOM_FULL')
    // The server refuses players without a ticket or `auth`.
    expect(await joined(code, 'UNAUTHENTICATED')).toBe(code)
  }
  expect(await joined('JOIN_REFUSED')).toBe('JOIN_REFUSED')
})
