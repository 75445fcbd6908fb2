import { NETWORK_PROFILES, type NetworkTrace, profileTrace } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { ClockDriftDetector } from '../../src/clock-sync/clock-drift-detector.ts'

const steady = (oneWayMs: number) => ({ up: () => oneWayMs, down: () => oneWayMs })

/** `serverAt` gives the server's clock at a time of ours. Returns each new verdict, with its time in seconds. */
function verdicts(serverAt: (ms: number) => number, path: ReturnType<NetworkTrace> = steady(1), everyMs = 50) {
  const detector = new ClockDriftDetector()
  const all: { driftPct: number | undefined; seconds: number }[] = []
  let receivedMs = 0
  for (let sentMs = 0; sentMs < 300_000; sentMs += everyMs) {
    const arrivedMs = sentMs + path.up(sentMs, 0)
    const backMs = arrivedMs + path.down(arrivedMs, 0)
    if (!Number.isFinite(backMs)) continue
    receivedMs = Math.max(receivedMs, backMs)
    detector.onSample(sentMs, serverAt(arrivedMs), serverAt(arrivedMs), receivedMs)
    const { driftPct } = detector
    if (driftPct !== all.at(-1)?.driftPct) all.push({ driftPct, seconds: receivedMs / 1000 })
  }
  return all
}

it.each([1, 3, 7, 30, -1, -3, -30])(
  'a drift of %d percent is measured, also with an exchange every 2 s',
  (driftPct) => {
    for (const everyMs of [50, 2_000])
      expect(verdicts((ms) => ms * (1 + driftPct / 100), steady(20), everyMs)).toMatchObject([{ driftPct }])
  },
)

it('a drift is noticed when it begins during play, and forgotten after it ends', () => {
  const all = verdicts((ms) => ms + 0.03 * Math.min(60_000, Math.max(0, ms - 100_000)))
  expect(all).toMatchObject([{ driftPct: 3 }, { driftPct: undefined }])
  expect(all[0]?.seconds).toBeLessThan(110)
})

it.each(NETWORK_PROFILES)('the stalls of %s neither fake a drift nor hide one', { tags: ['long'] }, (profile) => {
  const path = profileTrace(profile)(1, 0)
  expect(verdicts((ms) => ms, path)).toEqual([])
  const found = verdicts((ms) => ms * 1.03, path)
  expect(found[0]?.seconds).toBeLessThan(30)
  for (const { driftPct } of found) expect([2, 3, 4]).toContain(driftPct)
})

it.each<[string, (ms: number) => number]>([
  ['a bad crystal', (ms) => ms * 1.003],
  ['a suspend every five seconds', (ms) => ms + 400 * Math.floor(ms / 5_000)],
  ['failovers to clocks that are ever further behind', (ms) => ms - 150 * Math.floor(ms / 4_000)],
  ['a clock that wavers', (ms) => ms + 50 * Math.sin(ms / 1_000)],
  ['timestamps in steps of 100 ms', (ms) => 100 * Math.floor(ms / 100)],
])('%s is no drift', (_, serverAt) => {
  expect(verdicts(serverAt)).toEqual([])
})

it('a queue that keeps growing in one direction is no drift', () => {
  const queue = (ms: number) => 0.06 * ms
  for (const path of [{ up: queue }, { down: queue }])
    expect(verdicts((ms) => ms, { ...steady(1), ...path })).toEqual([])
})

it('a jump between the rare exchanges of an idle client is no drift', () => {
  expect(verdicts((ms) => ms + (ms > 20_000 ? 600 : 0), steady(20), 5_000)).toEqual([])
})
