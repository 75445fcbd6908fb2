import { describe, expect, it } from 'vitest'
import { canUseKernel } from '../src/links/kernel-path.ts'
import { figuresOf, type PlayerTally } from '../src/links/link-figures.ts'
import { compareLinks } from '../src/links/links.ts'
import { withoutCandidates } from '../src/links/signal-relay.ts'

const TALLY: PlayerTally = {
  lateInputs: 3,
  refusedPresses: 1,
  ticks: 600,
  starvedFrames: 6,
  drawnFrames: 600,
  framesLost: 10,
  frames: 190,
  reconnects: 0,
  rttMs: 100,
  leadMs: 80,
  interpolationDelayMs: 60,
  bytesDownPerSecond: 1000,
  bytesUpPerSecond: 500,
}

describe('the links bench', () => {
  it('plays over WebSocket and WebRTC at once, with all traffic through the relays', { timeout: 60_000 }, async () => {
    const plan = { rttMs: 60, jitterMs: 0, lossPct: 0, lossBurst: 1, players: 1, seconds: 2, warmUpSeconds: 2, seed: 1 }
    const { links } = await compareLinks(plan)
    for (const figures of [links.websocket, links.webrtc]) {
      expect(figures.players).toBe(1)
      // A shorter round trip would mean that traffic went around the relay.
      expect(figures.rttMs).toBeGreaterThan(59)
      expect(figures.snapshotAgeP50Ms).toBeGreaterThan(29)
      expect(figures.bytesDownPerSecond).toBeGreaterThan(0)
      expect(figures.reconnects).toBe(0)
    }
  })

  it.skipIf(!canUseKernel())('loses real packets between network namespaces', { timeout: 90_000 }, async () => {
    const plan = { rttMs: 60, jitterMs: 0, lossPct: 3, lossBurst: 1, players: 1, seconds: 4, warmUpSeconds: 2, seed: 1 }
    const { links, droppedPct } = await compareLinks({ ...plan, kernel: true })
    expect(droppedPct).toBeGreaterThan(0)
    expect(links.websocket.snapshotsLostShare).toBe(0)
    for (const { rttMs } of [links.websocket, links.webrtc]) expect(rttMs).toBeGreaterThan(59)
  })

  it('computes shares from the sums over all players', () => {
    const quiet = { ...TALLY, lateInputs: 0, starvedFrames: 0, framesLost: 0, rttMs: 50 }
    const figures = figuresOf([30, 10, 20, 40], [TALLY, quiet])
    expect(figures).toMatchObject({ players: 2, snapshotAgeP50Ms: 20, snapshotAgeMaxMs: 40, rttMs: 75 })
    expect(figures.lateInputShare).toBeCloseTo(3 / 1200, 5)
    expect(figures.starvedShare).toBeCloseTo(6 / 1200, 5)
    expect(figures.snapshotsLostShare).toBeCloseTo(10 / 390, 5)
  })

  it('removes the addresses from an offer, and nothing else', () => {
    const offer = 'v=0\r\na=ice-ufrag:x\r\na=candidate:1 1 UDP 1 10.0.0.1 5000 typ host\r\na=setup:actpass\r\n'
    expect(withoutCandidates(offer)).toBe('v=0\r\na=ice-ufrag:x\r\na=setup:actpass\r\n')
  })
})
