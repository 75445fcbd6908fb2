import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { NetErrorCode } from '../../src/errors/error.ts'
import {
  fromWebSocketClose,
  toWebSocketClose,
  truncateUtf8,
  WEBSOCKET_CLOSE_CODES,
} from '../../src/link/close-codes.ts'

const codes = Object.keys(WEBSOCKET_CLOSE_CODES) as NetErrorCode[]
const byteLength = (text: string): number => unescape(encodeURIComponent(text)).length

describe('close codes', () => {
  it('are different for each error, from 4000 to 4999', () => {
    const numbers = Object.values(WEBSOCKET_CLOSE_CODES)
    expect(new Set(numbers).size).toBe(numbers.length)
    expect(numbers.every((number) => number >= 4000 && number <= 4999)).toBe(true)
  })

  it('restore every reason whose text fits', () => {
    for (const code of codes) {
      const { code: number, text } = toWebSocketClose({ code, message: 'Tür zu: 🙂.' })
      expect(fromWebSocketClose(number, text)).toEqual({ code, message: 'Tür zu: 🙂.' })
    }
  })

  it('cut a long text at a whole character within 120 bytes', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...codes), fc.string({ unit: 'grapheme', maxLength: 200 }), (code, message) => {
        const { code: number, text } = toWebSocketClose({ code, message })
        expect(byteLength(text)).toBeLessThanOrEqual(120)
        expect(`${code}: ${message}`.startsWith(text)).toBe(true)
        expect(fromWebSocketClose(number, text).code).toBe(code)
      }),
    )
  })

  it('use all the room for the text, and replace half characters', () => {
    expect(truncateUtf8('ab🙂', 5)).toBe('ab')
    expect(truncateUtf8('ab🙂', 6)).toBe('ab🙂')
    expect(truncateUtf8('a\ud800b', 9)).toBe('a\ufffdb')
  })

  it('translate the codes of the WebSocket protocol itself, and unknown ones', () => {
    expect(fromWebSocketClose(1009, '').code).toBe('TOO_LARGE')
    expect(fromWebSocketClose(1002, 'x').code).toBe('MALFORMED')
    expect(fromWebSocketClose(1006, '').code).toBe('CONNECTION_LOST')
    expect(fromWebSocketClose(1001, '').code).toBe('CONNECTION_LOST')
    expect(fromWebSocketClose(4999, 'x')).toEqual({
      code: 'CONNECTION_LOST',
      message: 'The connection ended with WebSocket code 4999. Connect again.',
    })
    expect(fromWebSocketClose(4009, 'no prefix')).toEqual({ code: 'MALFORMED', message: 'no prefix' })
  })
})
