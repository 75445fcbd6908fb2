import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { InputPacketQueue, type InputReader } from '../../src/room/inputs/input-packet-queue.ts'
import { LinkPoller } from '../../src/room/match/link-poller.ts'

function setUp(capacity = 4) {
  const clock = { ms: 0, nowMs: () => clock.ms }
  const inputQueue = new InputPacketQueue(capacity, clock, new LinkPoller(60))
  const read: unknown[] = []
  const readerOf = (name: string | number): InputReader => ({
    prefetch: () => 7,
    readInput: (bytes, { atMs }) => read.push([name, [...bytes], atMs]),
  })
  return { clock, inputQueue, read, readerOf }
}

describe('input messages that arrive between two ticks', () => {
  it('are read when the tick begins, with the time at which they arrived', () => {
    const { clock, inputQueue, read, readerOf } = setUp()
    inputQueue.open()
    clock.ms = 1.5
    const bytes = Uint8Array.of(1, 2, 3)
    expect(inputQueue.enqueue(readerOf('a'), bytes)).toBe(true)
    bytes.fill(0)
    clock.ms = 16
    expect(read).toEqual([])
    inputQueue.close()
    expect(read).toEqual([['a', [1, 2, 3], 1.5]])
  })

  it('are not kept while no tick is sure to come', () => {
    const { inputQueue, readerOf } = setUp()
    expect(inputQueue.enqueue(readerOf('a'), Uint8Array.of(1))).toBe(false)
    inputQueue.open()
    inputQueue.close()
    expect(inputQueue.enqueue(readerOf('a'), Uint8Array.of(1))).toBe(false)
  })

  it('are read once, although a reader asks for all of them to be read', () => {
    const { inputQueue, read, readerOf } = setUp()
    inputQueue.open()
    inputQueue.enqueue({ prefetch: () => 7, readInput: () => inputQueue.drain() }, Uint8Array.of(1))
    inputQueue.enqueue(readerOf('b'), Uint8Array.of(2))
    inputQueue.close()
    expect(read).toEqual([['b', [2], 0]])
  })

  it('reach their readers as if each were read at once, whatever their number and size', async () => {
    const message = fc.record({ from: fc.nat(2), bytes: fc.uint8Array({ maxLength: 200, size: 'max' }) })
    const short = fc.record({ from: fc.nat(2), bytes: fc.uint8Array({ maxLength: 20 }) })
    const events = fc.array(fc.oneof(message, short, short, fc.constant('tick' as const)), {
      maxLength: 60,
      size: 'max',
    })
    await fc.assert(
      fc.property(events, (all) => {
        const { clock, inputQueue, read, readerOf } = setUp()
        const plain: unknown[] = []
        for (const event of all) {
          clock.ms += 0.25
          if (event === 'tick') {
            inputQueue.close()
            expect(read.splice(0)).toEqual(plain.splice(0))
            inputQueue.open()
            continue
          }
          const reader = readerOf(event.from)
          plain.push([event.from, [...event.bytes], clock.ms])
          if (!inputQueue.enqueue(reader, event.bytes)) reader.readInput(event.bytes, { atMs: clock.ms, isExact: true })
          expect(plain.length - read.length).toBeLessThanOrEqual(4)
        }
        inputQueue.close()
        expect(read).toEqual(plain)
      }),
      { numRuns: rounds(40, 100) },
    )
  })
})
