import { NetError } from '@tickmesh/shared'
import { createLinkPair, type Link, VirtualScheduler } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { type BadNetwork, badNetwork } from '../../src/netgraph/network-conditioner.ts'

interface Arrival {
  readonly atMs: number
  readonly first: number
}

interface Ends {
  readonly scheduler: VirtualScheduler
  readonly near: Link
  readonly nearGot: Arrival[]
  readonly far: Link
  readonly farGot: Arrival[]
}

/** Makes a perfect link, and puts the bad network in front of one end. */
function wrapped(network: BadNetwork, ordered: boolean): Ends {
  const scheduler = new VirtualScheduler()
  const [a, far] = createLinkPair(scheduler, {}, {}, { ordered })
  const near = network.wrapLink(a, scheduler)
  const nearGot: Arrival[] = []
  const farGot: Arrival[] = []
  const into = (got: Arrival[]) => ({
    onMessage: (_lane: string, bytes: Uint8Array) => got.push({ atMs: scheduler.now(), first: bytes[0] ?? 0 }),
    onClose: () => {},
  })
  near.attach(into(nearGot))
  far.attach(into(farGot))
  return { scheduler, near, nearGot, far, farGot }
}

function send(link: Link, ...numbers: readonly number[]): void {
  for (const number of numbers) link.send('datagram', Uint8Array.of(number))
}

describe('a bad network', () => {
  it('changes nothing by default', () => {
    const { scheduler, near, farGot, far, nearGot } = wrapped(badNetwork(), true)
    send(near, 1)
    send(far, 2)
    scheduler.runUntil(1)
    expect(farGot).toEqual([{ atMs: 0, first: 1 }])
    expect(nearGot).toEqual([{ atMs: 0, first: 2 }])
  })

  it('adds a profile to its values, until it is reset', () => {
    const network = badNetwork({ profile: '5g' })
    network.change({ delayMs: 100 })
    expect(() => network.change({ device: 'slow', delayMs: 0 })).toThrow('needs a browser')
    const { scheduler, near, farGot } = wrapped(network, true)
    send(near, 1)
    scheduler.runUntil(1_000)
    network.reset()
    send(near, 2)
    scheduler.runUntil(2_000)
    expect(farGot[0]?.atMs).toBeGreaterThan(122)
    expect(farGot[1]?.atMs).toBe(1_000)
  })

  it('adds its delay in each direction, and a new delay only to what is sent after that', () => {
    const network = badNetwork({ delayMs: 50 })
    const { scheduler, near, farGot, far, nearGot } = wrapped(network, false)
    send(near, 1)
    send(far, 2)
    scheduler.runUntil(1)
    network.change({ delayMs: 120 })
    send(near, 3)
    network.reset()
    send(near, 4)
    scheduler.runUntil(500)
    expect(farGot).toEqual([
      { atMs: 1, first: 4 },
      { atMs: 50, first: 1 },
      { atMs: 121, first: 3 },
    ])
    expect(nearGot).toEqual([{ atMs: 50, first: 2 }])
  })

  it('loses datagrams, but only stalls an ordered link', () => {
    const arrivals = (ordered: boolean) => {
      const { scheduler, near, farGot } = wrapped(badNetwork({ loss: 0.3, retransmitMs: 200, seed: 5 }), ordered)
      for (let n = 0; n < 200; n++) {
        send(near, n)
        scheduler.runUntil((n + 1) * 10)
      }
      scheduler.runUntil(10_000)
      return farGot
    }
    expect(arrivals(false).length).toBeGreaterThan(110)
    expect(arrivals(false).length).toBeLessThan(170)
    const stalled = arrivals(true)
    expect(stalled.map(({ first }) => first)).toEqual(Array.from({ length: 200 }, (_, n) => n))
    expect(Math.max(...stalled.map(({ atMs, first }) => atMs - first * 10))).toBeGreaterThanOrEqual(200)
  })

  it('loses different messages in each direction', () => {
    const { scheduler, near, farGot, far, nearGot } = wrapped(badNetwork({ loss: 0.3 }), false)
    for (let n = 0; n < 200; n++) {
      send(near, n)
      send(far, n)
    }
    scheduler.runUntil(100)
    expect(farGot.map(({ first }) => first)).not.toEqual(nearGot.map(({ first }) => first))
  })

  it('delivers nothing in either direction while it is frozen', () => {
    const network = badNetwork()
    const { scheduler, near, farGot, far, nearGot } = wrapped(network, true)
    scheduler.runUntil(100)
    network.freeze(1000)
    send(near, 1)
    scheduler.runUntil(700)
    send(far, 2)
    scheduler.runUntil(2000)
    send(near, 3)
    scheduler.runUntil(2001)
    expect(farGot).toEqual([
      { atMs: 1100, first: 1 },
      { atMs: 2000, first: 3 },
    ])
    expect(nearGot).toEqual([{ atMs: 1100, first: 2 }])
  })

  it('refuses values out of range, and keeps the old ones', () => {
    const network = badNetwork({ delayMs: 30 })
    expect(() => network.change({ delayMs: 10, loss: 2 })).toThrow(NetError)
    expect(network.options.delayMs).toBe(30)
    expect(() => badNetwork({ jitterMs: -1 })).toThrow(NetError)
  })

  it('reports its settings, and whether the link is ordered', () => {
    const network = badNetwork({ delayMs: 30, loss: 0.1 })
    expect(network.ordered).toBeUndefined()
    expect(() => network.freeze(100)).not.toThrow()
    wrapped(network, true)
    expect(network.ordered).toBe(true)
    network.change({ loss: undefined, bandwidth: 8000 })
    expect(network.options).toMatchObject({ delayMs: 30, bandwidth: 8000 })
    expect(network.options.loss).toBeUndefined()
    network.reset()
    expect(Object.values(network.options).filter((value) => value !== undefined)).toEqual([])
  })
})
