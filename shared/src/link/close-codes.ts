/**
 * Translates the reason why a link closed to a WebSocket close code (4000 and up) with a short text, and back. The
 * close codes are part of the protocol (PROTOCOL.md), so a code never changes its meaning.
 */

import { FULL_TEXTS } from '#texts'
import type { NetErrorCode } from '../errors/error.ts'
import type { CloseReason } from './link.ts'

/**
 * All error codes, in the order of their close codes. The first one has the close code FIRST_CODE. Add new codes only
 * at the end.
 */
const CODES = [
  'BAD_DEFINITION',
  'BAD_ARGUMENT',
  'OUT_OF_RANGE',
  'NON_DETERMINISTIC',
  'READ_ONLY',
  'SERVER_ONLY',
  'WORLD_FULL',
  'BAD_STATE',
  'PORT_IN_USE',
  'MALFORMED',
  'TOO_LARGE',
  'TOO_FAST',
  'TOO_SLOW',
  'PROTOCOL_MISMATCH',
  'GAME_MISMATCH',
  'SCHEMA_MISMATCH',
  'HANDSHAKE_TIMEOUT',
  'ORIGIN_REFUSED',
  'TOO_MANY_CONNECTIONS',
  'JOIN_REFUSED',
  'ROOM_NOT_FOUND',
  'ROOM_FULL',
  'ROOM_CLOSED',
  'KICKED',
  'LEFT',
  'SERVER_STOPPING',
  'TIMED_OUT',
  'CONNECTION_LOST',
  'CONNECT_FAILED',
  'INTERNAL',
  'UNAUTHENTICATED',
  'TICKET_INVALID',
  'TICKET_EXPIRED',
  'TICKET_USED',
  'RESUME_REFUSED',
  'REPLACED',
  'MOVED',
  'STALE_EPOCH',
  'ROOM_LOST',
  'NOT_READY',
  'REQUEST_REFUSED',
  'TRAVEL',
] as const satisfies readonly NetErrorCode[]
const FIRST_CODE = 4000

/**
 * The WebSocket close code of each error code. If an error code is missing in the list above, this does not compile.
 */
export const WEBSOCKET_CLOSE_CODES: Readonly<Record<NetErrorCode, number>> = /* @__PURE__ */ Object.fromEntries(
  /* @__PURE__ */ CODES.map((code, index) => [code, FIRST_CODE + index]),
) as Readonly<Record<(typeof CODES)[number], number>>

export function isErrorCode(value: string): value is NetErrorCode {
  return CODES.includes(value as NetErrorCode)
}

/** Standard WebSocket close codes, which WebSocket implementations report by themselves. For most, built pages name only the number. */
const STANDARD: Readonly<Record<number, readonly [code: NetErrorCode, message: string | false]>> = {
  1000: ['LEFT', FULL_TEXTS && 'The peer closed the connection.'],
  // Browsers send this when a page is closed or reloaded, and proxies when they restart. The player may come back.
  1001: ['CONNECTION_LOST', FULL_TEXTS && 'The peer went away. Connect again.'],
  1002: ['MALFORMED', FULL_TEXTS && 'The peer broke the WebSocket protocol. Check the URL and any proxy.'],
  1003: ['MALFORMED', FULL_TEXTS && 'A text message arrived. Send only binary ones.'],
  1005: ['LEFT', FULL_TEXTS && 'The peer closed the connection.'],
  1006: ['CONNECTION_LOST', FULL_TEXTS && 'The connection broke. Connect again.'],
  1007: ['MALFORMED', FULL_TEXTS && 'The peer broke the WebSocket protocol. Check the URL and any proxy.'],
  1008: ['TOO_LARGE', FULL_TEXTS && 'A message had too many fragments. Send it in one piece.'],
  1009: ['TOO_LARGE', FULL_TEXTS && 'A message was too large. Send smaller ones.'],
  1011: ['INTERNAL', FULL_TEXTS && 'The peer had an internal error. Its log says why.'],
  1012: ['SERVER_STOPPING', 'The server restarts. Connect again in a moment.'],
}

/** A close frame has room for 123 bytes of text. Some implementations accept slightly less. */
const MAX_REASON_BYTES = 120

export interface WebSocketClose {
  readonly code: number
  readonly text: string
}

export function toWebSocketClose(reason: CloseReason): WebSocketClose {
  return {
    code: FIRST_CODE + CODES.indexOf(reason.code),
    text: truncateUtf8(`${reason.code}: ${reason.message}`, MAX_REASON_BYTES),
  }
}

export function fromWebSocketClose(code: number, text: string): CloseReason {
  const name: NetErrorCode | undefined = CODES[code - FIRST_CODE]
  if (name !== undefined) {
    const prefix = `${name}: `
    return { code: name, message: text.startsWith(prefix) ? text.slice(prefix.length) : text }
  }
  const [standard, message] = STANDARD[code] ?? ['CONNECTION_LOST', false]
  return { code: standard, message: message || `The connection ended with WebSocket code ${code}. Connect again.` }
}

/** Shortens `text` to at most `maxBytes` of UTF-8, without splitting a character. Lone surrogates become U+FFFD. */
export function truncateUtf8(text: string, maxBytes: number): string {
  let out = ''
  let byteLength = 0
  for (const character of text) {
    const codePoint = character.codePointAt(0) ?? 0
    byteLength += codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x1_00_00 ? 3 : 4
    if (byteLength > maxBytes) break
    out += codePoint >= 0xd800 && codePoint <= 0xdfff ? '\ufffd' : character
  }
  return out
}
