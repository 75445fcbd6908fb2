/**
 * Tests only what is special about impaired links. The server's conformance suite tests what all links have in common.
 */
import { describe, expect, it } from 'vitest'
import { impairLink } from '../../src/link/impaired-link.ts'
import { Impairment, type ImpairmentOptions } from '../../src/link/impairment.ts'
import type { CloseReason, Lane, Link } from '../../src/link/link.ts'
import { createLinkPair } from '../../src/link/memory-link.ts'
import { VirtualScheduler } from '../../src/time/virtual-scheduler.ts'

class Heard {
  readonly messages: { atMs: number; lane: Lane; n: number }[] = []
  readonly closes: { atMs: number; reason: CloseReason }[] = []
  constructor(link: Link, scheduler: VirtualScheduler) {
    link.attach({
      onMessage: (lane, bytes) => this.messages.push({ atMs: scheduler.now(), lane, n: bytes[0] ?? -1 }),
      onClose: (reason) => this.closes.push({ atMs: scheduler.now(), reason }),
    })
  }
}

/**
 * Returns a pair of links of which only the near end is impaired: `out` applies to what it sends, and `back` to what it
 * receives.
 */
function wrapped(out: ImpairmentOptions, back: ImpairmentOptions, ordered = true) {
  const scheduler = new VirtualScheduler()
  const [near, far] = createLinkPair(scheduler, {}, {}, { ordered })
  const models = { out: new Impairment(out), in: new Impairment(back) }
  const link = impairLink(near, scheduler, models)
  const atNear = new Heard(link, scheduler)
  const atFar = new Heard(far, scheduler)
  return { scheduler, link, far, models, atNear, atFar }
}

const reason: CloseReason = { code: 'ROOM_CLOSED', message: 'The end.' }

describe('an impaired link', () => {
  it('delays sent messages by one model, and received ones by the other', () => {
    const { scheduler, link, far, atNear, atFar } = wrapped({ delayMs: 30 }, { delayMs: 70 })
    link.send('reliable', Uint8Array.of(1))
    far.send('reliable', Uint8Array.of(2))
    scheduler.runUntil(1_000)
    expect(atFar.messages).toEqual([{ atMs: 30, lane: 'reliable', n: 1 }])
    expect(atNear.messages).toEqual([{ atMs: 70, lane: 'reliable', n: 2 }])
  })

  it('delays a ping and its answer, by which a server keeps hidden pages', () => {
    const scheduler = new VirtualScheduler()
    const [near] = createLinkPair(scheduler, {}, {})
    const link = impairLink(near, scheduler, {
      out: new Impairment({ delayMs: 30 }),
      in: new Impairment({ delayMs: 70 }),
    })
    const pongs: number[] = []
    link.attach({ onMessage: () => {}, onClose: () => {}, onPong: () => pongs.push(scheduler.now()) })
    link.ping?.()
    scheduler.runUntil(1_000)
    expect(pongs).toEqual([100])
  })

  it('loses, repeats and reorders datagrams, but nothing on the reliable lane', () => {
    const bad = { seed: 2, delayMs: 20, jitterMs: 20, loss: 0.2, duplicate: 0.1, reorder: 0.1, reorderMs: 50 }
    const { scheduler, link, atFar } = wrapped(bad, {}, false)
    for (let n = 0; n < 200; n++) {
      link.send('reliable', Uint8Array.of(n))
      link.send('datagram', Uint8Array.of(n))
      scheduler.runUntil(scheduler.now() + 10)
    }
    scheduler.runUntil(60_000)
    const on = (lane: Lane) => atFar.messages.filter((message) => message.lane === lane).map(({ n }) => n)
    expect(on('reliable')).toEqual(Array.from({ length: 200 }, (_, n) => n))
    const datagrams = on('datagram')
    expect(new Set(datagrams).size).toBeLessThan(180)
    expect(new Set(datagrams).size).toBeLessThan(datagrams.length)
    expect(datagrams.some((n, index) => n < (datagrams[index - 1] ?? 0))).toBe(true)
  })

  it('reports a close after all messages that came before it, and delivers none afterwards', () => {
    const { scheduler, link, far, atNear } = wrapped({}, { delayMs: 100, jitterMs: 50, loss: 0.3 })
    for (let n = 0; n < 20; n++) far.send('reliable', Uint8Array.of(n))
    far.close(reason)
    scheduler.runUntil(50)
    expect(atNear.closes).toEqual([])
    scheduler.runUntil(60_000)
    link.send('reliable', Uint8Array.of(9))
    expect(atNear.messages.map(({ n }) => n)).toEqual(Array.from({ length: 20 }, (_, n) => n))
    expect(atNear.closes.map((close) => close.reason)).toEqual([reason])
    expect(atNear.closes[0]?.atMs).toBeGreaterThanOrEqual(atNear.messages.at(-1)?.atMs ?? 0)
  })

  it('delivers no datagram after the close, however late it is', () => {
    const { scheduler, far, atNear } = wrapped({}, { reorder: 1, reorderMs: 500 }, false)
    far.send('datagram', Uint8Array.of(1))
    far.close(reason)
    scheduler.runUntil(1_000)
    expect([atNear.messages.length, atNear.closes.length]).toEqual([0, 1])
  })

  it('reports its own close at once, and to the peer after the delay', () => {
    const { scheduler, link, atNear, atFar } = wrapped({ delayMs: 80 }, { delayMs: 80 })
    link.close(reason)
    expect(atNear.closes).toEqual([])
    scheduler.runUntil(1_000)
    expect([atNear.closes, atFar.closes]).toEqual([[{ atMs: 0, reason }], [{ atMs: 80, reason }]])
  })

  it('counts the bytes that wait at its bottleneck, and can be changed and frozen while it runs', () => {
    const { scheduler, link, models, atFar } = wrapped({ bandwidth: 1_000 }, {})
    link.send('reliable', new Uint8Array(952))
    expect(link.bufferedBytes).toBe(1_000)
    models.out.change({ bandwidth: undefined, delayMs: 10 }, scheduler.now())
    expect(link.bufferedBytes).toBe(0)
    scheduler.runUntil(2_000)
    models.out.freeze(2_000, 300)
    link.send('reliable', Uint8Array.of(7))
    scheduler.runUntil(5_000)
    expect(atFar.messages.map(({ atMs }) => atMs)).toEqual([1_000, 2_300])
  })

  it.each(['out', 'in'] as const)('closes with TOO_SLOW if more bytes wait on the way %s than it may hold', (way) => {
    const { scheduler, link, far, atNear } = wrapped({ delayMs: 60_000 }, { delayMs: 60_000 })
    const message = new Uint8Array(65_536)
    for (let n = 0; n < 200 && atNear.closes.length === 0; n++) {
      if (way === 'out') link.send('reliable', message)
      else far.send('reliable', message)
      scheduler.runUntil(scheduler.now() + 1)
    }
    expect(atNear.closes.map((close) => close.reason.code)).toEqual(['TOO_SLOW'])
    expect(scheduler.now()).toBeGreaterThan(100)
  })
})
