/**
 * Tests the memory in which frames are built. It must reuse its `Uint8Array` views, so that a server soon stops
 * creating new ones.
 */
import { expect, it } from 'vitest'
import { BODY_AT, PacketBuffer } from '../../../src/room/connection/packet-buffer.ts'

const LONGEST_KEPT = 511

it('the frame memory returns the same view each time for frames of usual length', () => {
  const memory = new PacketBuffer()
  memory.bytes.forEach((_, at) => {
    memory.bytes[at] = at & 0xff
  })
  for (let head = 1; head <= 17; head++) {
    const from = BODY_AT - head
    for (const length of [head, head + 1, 200, LONGEST_KEPT]) {
      const view = memory.view(from, from + length)
      expect([view.buffer, view.byteOffset, view.length]).toEqual([memory.bytes.buffer, from, length])
      expect(memory.view(from, from + length)).toBe(view)
    }
  }
})

it('the frame memory keeps no views of long frames or long heads, which are rare', () => {
  const memory = new PacketBuffer()
  const seldom = [
    [BODY_AT - 10, BODY_AT + LONGEST_KEPT],
    [BODY_AT - 18, BODY_AT + 100],
    [0, 100],
  ] as const
  for (const [from, to] of seldom) {
    const view = memory.view(from, to)
    expect([view.byteOffset, view.length]).toEqual([from, to - from])
    expect(memory.view(from, to)).not.toBe(view)
  }
})

it('the frame memory keeps its content when it grows, and returns no view of the old memory', () => {
  const memory = new PacketBuffer()
  const [from, to] = [BODY_AT - 8, BODY_AT + 20]
  const old = memory.view(from, to)
  old.fill(7)
  memory.grow()
  expect(memory.view(from, to)).toEqual(new Uint8Array(28).fill(7))
  expect(memory.view(from, to).buffer).toBe(memory.bytes.buffer)
  expect(memory.view(from, to).buffer).not.toBe(old.buffer)
})
