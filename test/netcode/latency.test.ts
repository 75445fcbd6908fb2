/**
 * Holds the time from a press to the other player's screen. On a steady path, no server can do better than the round trip
 * and the wait for the next snapshot. Tickmesh may add only a few ms, also soon after a page or the server has stuttered.
 */
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { LinkSniffer } from '../../tickmesh/src/commands/bench/link-sniffer.ts'
import { makeTurrets, turretRules } from '../games/turret-game.ts'

const RTT_MS = 20
const SNAPSHOT_MS = 50
const MAX_ADDED_MS = 4
const PRESSES = 20

async function start(tickRate: number, maxInputWaitMs = 1_000) {
  /** How late the timers of the server, and of the player who presses, fire. */
  const lateMs = { server: 0, page: 0 }
  const timersOf = (who: keyof typeof lateMs) => (run: () => void) => (): void => {
    if (lateMs[who] === 0) run()
    else scheduler.at(scheduler.now() + lateMs[who], run)
  }
  const options = { rules: turretRules, seed: 1, development: false, groupsTicks: true, maxInputWaitMs }
  const lab = new Lab({ ...options, game: makeTurrets(tickRate), tapTimer: timersOf('server') })
  const { scheduler } = lab
  const player = { path: { rttMs: RTT_MS }, displayHz: 0, sample: () => ({ aim: (scheduler.now() / 500) % 3 }) }
  const presser = await lab.join({ ...player, tapTimer: timersOf('page') })
  let arrivedMs = 0
  const onArrive = (): void => {
    arrivedMs = scheduler.now()
  }
  const viewer = await lab.join({ ...player, tapClient: (link) => new LinkSniffer(link, { onArrive }) })
  const shots = () => [...viewer.debug.server.turret][0]?.shots

  /** Presses at moments that are spread evenly between two snapshots, and checks when the viewer has each press. */
  async function expectLeastLatency(): Promise<void> {
    const { lateInputs } = presser.stats
    const agesMs: number[] = []
    for (let press = 1; press <= PRESSES; press++) {
      const pressedMs = scheduler.now()
      presser.press('fire')
      await lab.runUntil(() => shots() === press, 1000)
      agesMs.push(arrivedMs - pressedMs)
      await lab.run(pressedMs + (2 + 1 / PRESSES) * SNAPSHOT_MS - scheduler.now())
    }
    expect(shots()).toBe(PRESSES)
    const meanMs = agesMs.reduce((sum, ms) => sum + ms) / PRESSES
    expect(meanMs).toBeLessThan(RTT_MS + SNAPSHOT_MS / 2 + MAX_ADDED_MS)
    expect(Math.max(...agesMs)).toBeLessThan(RTT_MS + SNAPSHOT_MS + MAX_ADDED_MS)
    expect(presser.stats.lateInputs).toBe(lateInputs)
  }
  return { lab, lateMs, presser, viewer, expectLeastLatency }
}

describe.each([60, 20])('at %i Hz, others see a press almost as early as possible', (tickRate) => {
  it('three seconds after joining', async () => {
    const { lab, expectLeastLatency } = await start(tickRate)
    await lab.run(3_000)
    await expectLeastLatency()
  })

  it.each([0, 1_000])(
    'five seconds after the page and the server have stuttered for a second, with a wait of %i ms',
    { tags: ['long'] },
    async (waitMs) => {
      const { lab, lateMs, presser, viewer, expectLeastLatency } = await start(tickRate, waitMs)
      await lab.run(1_000)
      for (const who of ['server', 'page'] as const) {
        lateMs[who] = 30
        await lab.run(500)
        lateMs[who] = 0
      }
      // A server that waits does not count an input that is only a little late.
      expect(presser.stats.lateInputs > 0).toBe(waitMs === 0)
      expect(viewer.stats.interpolationDelayMs).toBeGreaterThan(RTT_MS / 2 + SNAPSHOT_MS + 10)
      await lab.run(5_000)
      await expectLeastLatency()
      expect(viewer.stats.interpolationDelayMs).toBeLessThan(RTT_MS / 2 + SNAPSHOT_MS + MAX_ADDED_MS)
    },
  )
})
