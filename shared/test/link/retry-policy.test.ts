import { describe, expect, it } from 'vitest'
import { isErrorCode, WEBSOCKET_CLOSE_CODES } from '../../src/link/close-codes.ts'
import { retryOf } from '../../src/link/retry-policy.ts'

const codes = Object.keys(WEBSOCKET_CLOSE_CODES).filter(isErrorCode)

describe('the advice on when to retry', () => {
  it('exists for every error code', () => {
    for (const code of codes) expect(['now', 'later', 'never']).toContain(retryOf(code))
  })

  it('is "now" if the connection failed, or the room moved or forgot the player, "later" if the server is full, stopping, not ready or asked too often, else "never"', () => {
    const having = (retry: string) => codes.filter((code) => retryOf(code) === retry).sort()
    expect(having('now')).toEqual(
      [
        ...['CONNECTION_LOST', 'CONNECT_FAILED', 'HANDSHAKE_TIMEOUT', 'INTERNAL', 'MOVED', 'STALE_EPOCH'],
        ...['RESUME_REFUSED', 'ROOM_LOST', 'TIMED_OUT', 'TOO_SLOW'],
      ].sort(),
    )
    expect(having('later')).toEqual(['NOT_READY', 'ROOM_FULL', 'SERVER_STOPPING', 'TOO_FAST', 'TOO_MANY_CONNECTIONS'])
  })
})
