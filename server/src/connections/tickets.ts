/**
 * Join tickets: signed tokens (JWT, HS256 only) that let a player into one room, once. The server issues them for
 * reserved seats; another service, such as a lobby or a shop, can issue them with a shared key.
 *
 * The first key signs, and all keys verify. To change keys without downtime, add the new key at the end of the list on
 * all servers, then put it first on all of them, and remove the old key after five minutes.
 *
 * A ticket has the header `kid`, the id of its key, and these claims:
 * - `aud`: the server's audience
 * - `room`: the room, which the server creates if necessary
 * - `jti`: 1 to 64 characters, different for each ticket
 * - `exp`: at most five minutes from now
 * - `seat`, optional: the seat that the player should get, from 1
 * - `sub` or `identity`, optional: a string or plain data that says who this is
 * - `authenticate`, optional: true if the ticket does not replace the game's `authenticate` hook. It is true on the
 *   tickets of the lobby and of travel, because the game's code has not admitted those players to the room
 */

import { createHmac, randomUUID } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import { assertPlain, checkOptions, copyPlain, isRoomId } from '@tickmesh/shared/internal'
import { JOSEError, JWTExpired } from 'jose/errors'
import { jwtVerify } from 'jose/jwt/verify'
import { checkRoomId } from './check-room-id.ts'

export interface TicketKey {
  /** Identifies the key in the tickets that it has signed. This id is not secret. */
  readonly id: string
  /** At least 32 random bytes, such as from `openssl rand -base64 32`. */
  readonly secret: string | Uint8Array
}

export interface TicketKeys {
  /** Names the servers for which tickets are valid, such as "arena". Tickets for another audience are refused. */
  readonly audience: string
  /**
   * The first key signs new tickets. A ticket is valid if any of the keys has signed it.
   *
   * To replace a key, add the new one at the end on all servers, then move it to the front on all, and remove the old
   * one five minutes later.
   */
  readonly keys: readonly TicketKey[]
}

export interface TicketsOptions extends TicketKeys {
  /** Wall clock in ms since 1970, such as `Date.now`. */
  readonly nowMs: () => number
}

export interface TicketRequest {
  readonly room: string
  /** Plain data that the game's server code gets as `player.identity`. A string is stored as the claim `sub`. */
  readonly identity?: unknown
  /** How long the ticket is valid, in ms; 60,000 by default, 300,000 at most. */
  readonly ms?: number
  /** The seat that the player should get. Only a ticket from `server.reserve` keeps it free until then. */
  readonly seat?: number
  /** A unique id. By default a random one. */
  readonly id?: string
}

/**
 * The contents of a ticket that is genuine and has not expired.
 *
 * A join that fails, as with ROOM_FULL, does not use a ticket up. When it expires, or `onJoin` refuses its player, its
 * seat is free again.
 */
export interface Ticket {
  readonly id: string
  readonly room: string
  readonly seat: number | undefined
  readonly identity: unknown
  /** Until when the ticket could be used, in ms since 1970. The server must remember a used ticket until then. */
  readonly expiresMs: number
  /** @internal True if its player must still pass the game's `authenticate` hook. */
  readonly needsCheck?: true
}

/** @internal The server must say for each ticket that it signs whether `authenticate` still runs. */
export interface TicketToSign extends TicketRequest {
  readonly needsCheck: boolean
}

export interface Tickets {
  /** Signs a ticket. Throws BAD_ARGUMENT if a value is out of range. */
  issue(request: TicketRequest): Promise<string>
  /** Throws TICKET_INVALID or TICKET_EXPIRED. Does not check whether the ticket was used before. */
  verify(token: string): Promise<Ticket>
}

/**
 * The longest time for which a ticket can be valid, in ms. Servers must remember used tickets for this long.
 * @internal
 */
export const MAX_TICKET_MS = 300_000
const USUAL_TICKET_MS = 60_000
/** How far the clocks of two machines may differ, in seconds. */
export const TOLERANCE_S = 5
const MIN_SECRET_BYTES = 32
/** A ticket can have at most this many characters, because it is sent in the client's first message (the hello). */
const MAX_TOKEN_LENGTH = 2048

/**
 * Makes the functions that issue and verify tickets. They read `options.keys` at each call, so keys can change while
 * the server runs. Throws BAD_ARGUMENT for missing or short keys.
 */
export function makeTickets(options: TicketsOptions): Tickets {
  checkOptions('makeTickets', options)
  checkedKeys(options)
  return {
    async issue(request) {
      checkOptions('tickets.issue', request)
      return signTicket({ ...request, needsCheck: false }, options, options.nowMs())
    },
    verify: (token) => verify(token, options.audience, checkedKeys(options), options.nowMs()),
  }
}

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}

function checkedKeys({ audience, keys }: TicketKeys): ReadonlyMap<string, Uint8Array> {
  if (audience === '')
    refuse('tickets.audience is empty.', 'Name the servers for which tickets are valid, such as "arena".')
  if (!keys?.length) refuse('tickets.keys is missing or empty.', 'Give at least one key: keys: [{ id, secret }].')
  const secrets = new Map<string, Uint8Array>()
  for (const { id, secret } of keys) {
    if (!secret) refuse(`the ticket key "${id}" has no secret.`, 'Make one with: openssl rand -base64 32')
    const bytes = typeof secret === 'string' ? new TextEncoder().encode(secret) : secret
    if (id === '' || secrets.has(id))
      refuse(`the ticket key id "${id}" is empty or used twice.`, 'Give each key its own id.')
    if (bytes.length < MIN_SECRET_BYTES) {
      const problem = `the secret of the ticket key "${id}" has ${bytes.length} bytes, but needs at least ${MIN_SECRET_BYTES}.`
      refuse(problem, 'Make one with: openssl rand -base64 32')
    }
    secrets.set(id, bytes)
  }
  return secrets
}

/** @internal Like `Tickets.issue`, but returns the ticket at once. */
export function signTicket(
  { room, identity, ms = USUAL_TICKET_MS, seat, id = randomUUID(), needsCheck }: TicketToSign,
  keys: TicketKeys,
  nowMs: number,
): string {
  const secrets = checkedKeys(keys)
  checkRoomId(room)
  if (seat !== undefined && !isSeat(seat))
    refuse(`"${seat}" is not a valid seat.`, 'Use a whole number from 1, or leave it out.')
  if (identity !== undefined) assertPlain(identity, 'the identity')
  if (!(ms > 0 && ms <= MAX_TICKET_MS))
    refuse(`a ticket cannot be valid for ${ms} ms.`, `Use 1 to ${MAX_TICKET_MS} ms.`)
  const who =
    identity === undefined ? {} : typeof identity === 'string' ? { sub: identity } : { identity: copyPlain(identity) }
  const claims = {
    room,
    jti: id,
    ...(seat === undefined ? {} : { seat }),
    ...who,
    authenticate: needsCheck,
  }
  const [keyId = ''] = secrets.keys()
  // `jose` signs only asynchronously, but `room.travel` needs its tickets within the tick.
  const signed = [
    { alg: 'HS256', kid: keyId },
    { ...claims, aud: keys.audience, exp: (nowMs + ms) / 1000 },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const token = `${signed}.${createHmac('sha256', secrets.get(keyId) ?? '')
    .update(signed)
    .digest('base64url')}`
  if (token.length > MAX_TOKEN_LENGTH)
    refuse(
      `the ticket has ${token.length} characters, but at most ${MAX_TOKEN_LENGTH} can be sent.`,
      'Use a smaller identity, such as an id, and look up the rest on the server.',
    )
  return token
}

async function verify(
  token: string,
  audience: string,
  secrets: ReadonlyMap<string, Uint8Array>,
  nowMs: number,
): Promise<Ticket> {
  const keyOf = ({ kid = '' }: { kid?: string }): Uint8Array => {
    const secret = secrets.get(kid)
    if (secret === undefined) throw new JOSEError(`there is no ticket key "${kid}". Use the keys of the issuer.`)
    return secret
  }
  try {
    const { payload } = await jwtVerify(token, keyOf, {
      algorithms: ['HS256'],
      audience,
      clockTolerance: TOLERANCE_S,
      currentDate: new Date(nowMs),
      requiredClaims: ['exp', 'jti', 'room'],
    })
    const { jti, exp = 0, room, seat, sub, identity = sub } = payload
    // The JWT library `jose` counts whole seconds, so it accepts a ticket for up to a second longer.
    const expiresMs = (exp + TOLERANCE_S + 1) * 1000
    const isNamed = typeof jti === 'string' && jti !== '' && jti.length <= 64
    if (!isNamed || typeof room !== 'string' || !isRoomId(room)) throw invalid()
    if (seat !== undefined && !isSeat(seat)) throw invalid()
    if (expiresMs - nowMs > MAX_TICKET_MS + 2 * TOLERANCE_S * 1000) throw invalid()
    if (identity !== undefined) assertPlain(identity, 'the identity')
    const needsCheck = payload.authenticate === true
    return { id: jti, room, seat, identity, expiresMs, ...(needsCheck && { needsCheck }) }
  } catch (error) {
    if (!(error instanceof JWTExpired)) throw invalid()
    throw new NetError('TICKET_EXPIRED', 'this ticket has expired.', 'Get a new one, and join at once.')
  }
}

function isSeat(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 1
}

/** The error gives no details, because they would help to forge tickets. */
function invalid(): NetError {
  const problem = 'this ticket is not valid on this server.'
  return new NetError(
    'TICKET_INVALID',
    problem,
    'Get a new one. If that fails, check that issuer and server use the same audience and keys.',
  )
}
