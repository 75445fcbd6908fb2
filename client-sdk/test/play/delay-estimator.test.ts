import { expect, it } from 'vitest'
import { DelayEstimator } from '../../src/clock-sync/delay-estimator.ts'

/** Sends 20 messages a second for a minute, which take 20 ms and `moreMs`. Returns the buffer above 22 ms, by time. */
function buffers(moreMs: (sentMs: number) => number, limitMs = Number.POSITIVE_INFINITY) {
  const model = Object.assign(new DelayEstimator(), { limitMs })
  const seen: { atMs: number; ms: number }[] = []
  for (let sentMs = 0, atMs = 0; sentMs < 60_000; sentMs += 50) {
    atMs = Math.max(atMs, sentMs + 20 + moreMs(sentMs))
    model.add(atMs, atMs - sentMs)
    seen.push({ atMs, ms: model.targetMs - 22 })
  }
  return (fromS: number, toS = 60) => [
    ...new Set(seen.filter(({ atMs }) => atMs >= fromS * 1000 && atMs < toS * 1000).map(({ ms }) => ms)),
  ]
}

const during = (fromS: number, seconds: number, ms: number) => (atMs: number) =>
  atMs >= fromS * 1000 && atMs < (fromS + seconds) * 1000 ? ms : 0
const stalls = (ms: number, everyMs: number) => (atMs: number) => (atMs > 5_000 && atMs % everyMs === 0 ? ms : 0)

it.each([
  [100, 40_000],
  [300, 40_000],
  [5_000, 40_000],
  [150, 11_000],
  [600, 2_000],
])('does not buffer against a stall of %i ms every %i ms', (ms, everyMs) => {
  expect(buffers(stalls(ms, everyMs))(0)).toEqual([0])
})

it('covers short stalls that recur, and forgets them 4 s after the last one', () => {
  const between = buffers((atMs) => (atMs <= 30_000 ? stalls(120, 1_000)(atMs) : 0))
  expect([between(10, 31), between(34.2)]).toEqual([[119], [0]])
})

it.each([30, 150, 400])('follows a step of %i ms in either direction', (ms) => {
  const between = buffers(during(20, 20, ms))
  expect([between(0, 20), between(21.2, 40), between(41)]).toEqual([[0], [ms], [0]])
})

it.each([0, 1, 10])('forgets a stutter of a second that begins at %i s', (fromS) => {
  expect(buffers((atMs) => during(fromS, 1, atMs % 100 === 0 ? 30 : 0)(atMs))(fromS + 5)).toEqual([0])
})

it('keeps the limit of lag compensation, unless the usual delay exceeds it', () => {
  expect(buffers(stalls(200, 1_000), 122)(10)).toEqual([100])
  expect(buffers(() => 200, 122)(10)).toEqual([200])
})
