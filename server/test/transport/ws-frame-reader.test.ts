/** Tests which WebSocket frames take the fast path. Other tests check that all bytes are read correctly. */
import { describe, expect, it } from 'vitest'
import { SharedReadBuffer } from '../../src/transport/shared-read-buffer.ts'
import { SHORT_HEADER_BYTES, WsFrameReader } from '../../src/transport/ws-frame-reader.ts'

const plain = (...payload: number[]): number[] => [0x82, 0x80 | payload.length, 0, 0, 0, 0, ...payload]

function read(...chunks: number[][]): { messages: number[][]; passedOn: number[][] } {
  const messages: number[][] = []
  const passedOn: number[][] = []
  const reader = new WsFrameReader(1_000, new SharedReadBuffer(SHORT_HEADER_BYTES), {
    takeMessage: (bytes) => messages.push([...bytes]) > 0,
    passOn: (chunk) => passedOn.push([...chunk]),
  })
  for (const chunk of chunks) reader.read(Buffer.from(chunk))
  return { messages, passedOn }
}

describe('the fast path for WebSocket frames', () => {
  it('reads complete simple frames, also several in a chunk', () => {
    expect(read([...plain(1), ...plain(2, 3)], plain())).toEqual({ messages: [[1], [2, 3], []], passedOn: [] })
  })

  it('passes everything else to the parser of ws, and is used again between two messages', () => {
    const ping = [0x89, 0x80, 0, 0, 0, 0]
    const cut = plain(7, 8, 9)
    const first = [0x02, 0x81, 0, 0, 0, 0, 5]
    const last = [0x80, 0x81, 0, 0, 0, 0, 6]
    const long = [0x82, 0xfe, 1, 0, 0, 0, 0, 0, ...new Array(256).fill(4)]
    expect(
      read(
        [...plain(1), ...ping],
        plain(2),
        cut.slice(0, 1),
        cut.slice(1, 7),
        cut.slice(7),
        plain(3),
        [...first, ...ping],
        last,
        plain(4),
        long.slice(0, 3),
        long.slice(3),
        plain(5),
      ),
    ).toEqual({
      messages: [[1], [2], [3], [4], [5]],
      passedOn: [
        ping,
        cut.slice(0, 1),
        cut.slice(1, 7),
        cut.slice(7),
        [...first, ...ping],
        last,
        long.slice(0, 3),
        long.slice(3),
      ],
    })
  })

  it('passes frames to ws that are too long, unmasked or text', () => {
    for (const frame of [
      [0x82, 0xfe, 0x03, 0xe9, 0, 0, 0, 0, ...new Array(1_001).fill(0)],
      [0x82, 0x05, 1, 2, 3, 4, 5],
      [0x81, 0x81, 0, 0, 0, 0, 65],
      [0xc2, 0x81, 0, 0, 0, 0, 65],
    ]) {
      expect(read(frame)).toEqual({ messages: [], passedOn: [frame] })
    }
  })
})
