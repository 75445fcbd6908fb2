/** Says for each error code whether it makes sense to join again. */
import type { NetErrorCode } from '../errors/error.ts'

/**
 * `now`: joining again can help, at once. `later`: the server cannot accept the client at the moment. `never`: another
 * attempt would fail in the same way, or is not wanted, as after `LEFT`.
 */
export type Retry = 'now' | 'later' | 'never'

/**
 * Codes after which joining again is useless or not wanted. This is only a type, so that browsers do not download
 * the list.
 */
type Final =
  | 'BAD_DEFINITION'
  | 'BAD_ARGUMENT'
  | 'OUT_OF_RANGE'
  | 'NON_DETERMINISTIC'
  | 'READ_ONLY'
  | 'SERVER_ONLY'
  | 'WORLD_FULL'
  | 'BAD_STATE'
  | 'PORT_IN_USE'
  | 'MALFORMED'
  | 'TOO_LARGE'
  | 'PROTOCOL_MISMATCH'
  | 'GAME_MISMATCH'
  | 'SCHEMA_MISMATCH'
  | 'ORIGIN_REFUSED'
  | 'JOIN_REFUSED'
  | 'REQUEST_REFUSED'
  | 'ROOM_NOT_FOUND'
  // The match is over. Whether the player wants another match is for the page to ask.
  | 'ROOM_CLOSED'
  | 'KICKED'
  | 'LEFT'
  | 'UNAUTHENTICATED'
  | 'TICKET_INVALID'
  | 'TICKET_EXPIRED'
  | 'TICKET_USED'
  // The same player plays on in another tab.
  | 'REPLACED'
  // The player goes on in another room.
  | 'TRAVEL'

/**
 * Codes after which joining again can help. Every error code must be listed here or in `Final`, or this does not
 * compile.
 */
const RETRIES: Readonly<Record<Exclude<NetErrorCode, Final>, Retry>> = {
  TOO_SLOW: 'now',
  HANDSHAKE_TIMEOUT: 'now',
  TIMED_OUT: 'now',
  CONNECTION_LOST: 'now',
  CONNECT_FAILED: 'now',
  INTERNAL: 'now',
  // Before the server closes a connection with this code, it sends a message with the new address.
  MOVED: 'now',
  // The room has a new epoch: it continues on another server, or again on the same server.
  STALE_EPOCH: 'now',
  // The player or its room is gone, as after a restart of the server. It can join as a new player.
  RESUME_REFUSED: 'now',
  ROOM_LOST: 'now',
  NOT_READY: 'later',
  TOO_MANY_CONNECTIONS: 'later',
  ROOM_FULL: 'later',
  SERVER_STOPPING: 'later',
  TOO_FAST: 'later',
}

export function retryOf(code: NetErrorCode): Retry {
  const retries: Partial<Record<NetErrorCode, Retry>> = RETRIES
  return retries[code] ?? 'never'
}
