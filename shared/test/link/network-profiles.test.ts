import { expect, it } from 'vitest'
import { Impairment, NEVER } from '../../src/link/impairment.ts'
import { profileTrace } from '../../src/link/network-profiles.ts'
import { loopDelays } from '../../src/link/network-trace.ts'

function delaysOf(name: string, seed: number): Float64Array {
  const { up, down } = profileTrace(name)(seed, 0)
  return new Float64Array(120_000).map((_, n) => (n % 2 === 0 ? up : down)(n * 5, 0))
}

// Each profile must match its recordings. A row has their median one-way delay in ms, and the percentage of time
// in which the delay exceeds that median by more than 50 ms. Both directions count.
it.each([
  ['wifi', 23, 1.7],
  ['wifi-poor', 20, 3.7],
  ['lte', 21, 3],
  ['lte-driving', 25, 14.8],
  ['5g', 22, 0.2],
  ['starlink', 19, 0.2],
])('the profile %s has the statistics of its recordings', { tags: ['long'] }, (name, medianMs, stalledPct) => {
  const delays = delaysOf(name, 1).filter(Number.isFinite).sort()
  const median = delays[delays.length >> 1] ?? 0
  const stalled = (100 * delays.filter((ms) => ms > median + 50).length) / delays.length
  expect(Math.abs(median - medianMs)).toBeLessThan(4)
  expect(Math.abs(stalled / stalledPct - 1)).toBeLessThan(0.3)
})

it('a profile repeats with its seed', () => {
  const [first, again, other] = [1, 1, 2].map((seed) => delaysOf('lte', seed).slice(0, 100))
  expect(again).toEqual(first)
  expect(other).not.toEqual(first)
})

it('a trace keeps datagrams in order, and a stream sends again what the trace loses', () => {
  const model = () => new Impairment({ delayMs: 1 }).follow(loopDelays([100, 20, NEVER], 0))
  const [datagrams, stream] = [model(), model()]
  expect([0, 10, 20, 100].map((ms) => datagrams.datagramArrival(ms, 1))).toEqual([101, 101, NEVER, 121])
  expect([0, 10, 20, 100].map((ms) => stream.orderedArrival(ms, 1))).toEqual([101, 101, 241, 241])
})
