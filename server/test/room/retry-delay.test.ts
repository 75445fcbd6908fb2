import { expect, it } from 'vitest'
import { retryDelayMs } from '../../src/room/effects/retry-delay.ts'

function rangeOf(failures: number, error: unknown): number[] {
  const delays = Array.from({ length: 500 }, (_, n) => retryDelayMs(`main/00000001/7/${n}`, failures, error))
  return [Math.min(...delays), Math.max(...delays)].map((ms) => Math.round(ms / 100) / 10)
}

it('effects that fail together spread over the second half of a wait that doubles up to 30 s', () => {
  expect([0, 2].map((failures) => rangeOf(failures, new Error('503')))).toEqual([
    [0.5, 1],
    [2, 4],
  ])
  expect(rangeOf(5_000, new Error('503')).map(Math.round)).toEqual([15, 30])
})

it.each([
  [2_000, [2, 3]],
  [1, [1, 2]],
  [600_000, [600, 630]],
  [Number.POSITIVE_INFINITY, [3_600, 3_630]],
])('an error with retryAfterMs %d names the wait, however often its effect has failed', (retryAfterMs, seconds) => {
  for (const failures of [0, 20]) expect(rangeOf(failures, { retryAfterMs }).map(Math.round)).toEqual(seconds)
})

it('a wait that is no positive number is ignored', () => {
  const hostile = new Proxy({}, { get: () => JSON.parse('') })
  const errors = [null, hostile, ...[0, -1, Number.NaN, '2000'].map((retryAfterMs) => ({ retryAfterMs }))]
  for (const error of errors) expect(rangeOf(2, error)).toEqual([2, 4])
})
