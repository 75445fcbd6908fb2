import { createLinkPair, VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { badNetworkPlugin, networkOptions } from '../../src/vite/network-conditioner.ts'

it('gives each player the delay, jitter and loss that dev was asked for', () => {
  const scheduler = new VirtualScheduler()
  const { wrapLink } = networkOptions([badNetworkPlugin({ rttMs: 150, jitterMs: 20, lossPct: 10 }, scheduler)])
  const players = [0, 1].map(() => {
    const [server, client] = createLinkPair(scheduler, {}, {}, { ordered: false })
    const arrivals: number[] = []
    client.attach({ onMessage: () => arrivals.push(scheduler.now()), onClose: () => {} })
    const link = wrapLink?.(server)
    for (let sent = 0; sent < 4_000; sent++) link?.send('datagram', Uint8Array.of(1))
    return arrivals
  })
  scheduler.runUntil(1_000)
  for (const arrivals of players) {
    expect(arrivals.length).toBeGreaterThan(3_440)
    expect(arrivals.length).toBeLessThan(3_760)
    expect([Math.min(...arrivals), Math.max(...arrivals)].map(Math.round)).toEqual([75, 95])
  }
  expect(players[0]).not.toEqual(players[1])
})
