/** Messages to the server are applied once and in order, at a pace that it accepts, even if links or shards fail. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { ReliableSendQueue } from '../src/session/reliable-send-queue.ts'

const bytesOf = (n: number) => Uint8Array.from([n & 255, n >> 8])
const numberOf = (bytes: Uint8Array | undefined) => (bytes?.[0] ?? 0) + 256 * (bytes?.[1] ?? 0)

describe('messages to the server', () => {
  it('are applied once and in order, even if links lose messages and servers remember only committed ones', async () => {
    const step = fc.oneof(
      { weight: 6, arbitrary: fc.constant('say' as const) },
      { weight: 6, arbitrary: fc.constant('flush' as const) },
      { weight: 6, arbitrary: fc.constant('arrive' as const) },
      { weight: 3, arbitrary: fc.constant('hold' as const) },
      { weight: 1, arbitrary: fc.constant('lose the link' as const) },
      { weight: 1, arbitrary: fc.constant('lose the server' as const) },
    )
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 300, size: 'max' }),
        fc.nat(9),
        fc.constantFrom(5, 256),
        (steps, before, ahead) => {
          const messages = new ReliableSendQueue(before, ahead)
          let said = 0
          let applied: number[] = []
          let held = 0
          let way: Uint8Array[] = []
          const resume = () => {
            way = []
            messages.resume(before + applied.length, ahead)
          }
          for (const step of steps) {
            if (step === 'say') messages.keep(bytesOf(said++))
            else if (step === 'flush') way.push(...messages.take())
            else if (step === 'arrive' && way.length > 0) applied.push(numberOf(way.shift()))
            else if (step === 'hold') {
              held = applied.length
              messages.got(before + held)
            } else if (step === 'lose the link') resume()
            else if (step === 'lose the server') {
              applied = applied.slice(0, held)
              resume()
            }
          }
          resume()
          for (let n = 0; n < 400; n++) {
            applied.push(...messages.take().map(numberOf))
            messages.got(before + applied.length)
          }
          expect(applied).toEqual(Array.from({ length: said }, (_, n) => n))
        },
      ),
    )
  })

  it('are never dropped: above 16,384, or 4 MB, the next one is refused', () => {
    const messages = new ReliableSendQueue(0, 256)
    for (let n = 0; n < 16_384; n++) messages.keep(bytesOf(n))
    expect(() => messages.keep(bytesOf(1))).toThrow(/TOO_FAST: 16384 messages wait/)
    expect(messages.takeAll().map(numberOf)).toEqual(Array.from({ length: 16_384 }, (_, n) => n))
    messages.got(1)
    messages.keep(bytesOf(1))
    const large = new ReliableSendQueue(0, 256)
    for (let n = 0; n < 256; n++) large.keep(new Uint8Array(16_384))
    expect(() => large.keep(bytesOf(1))).toThrow('TOO_FAST')
  })

  it('leave room for inputs on a slow connection', () => {
    const messages = new ReliableSendQueue(0, 256)
    for (let n = 0; n < 1_000; n++) messages.keep(new Uint8Array(1_000))
    expect(messages.take()).toHaveLength(12)
    expect(messages.take()).toHaveLength(0)
    messages.got(10)
    expect(messages.take()).toHaveLength(10)
  })
})
