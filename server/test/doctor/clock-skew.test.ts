import { expect, test } from 'vitest'
import { checkClock } from '../../src/doctor/clock-skew.ts'

const NOW_MS = 1_000_000_000

/** The answer of a machine whose clock is `aheadMs` ahead of this one. Dates have whole seconds. */
function reading(aheadMs: number, from = 'game.example') {
  return { from, dateMs: Math.floor((NOW_MS + aheadMs) / 1_000) * 1_000, askedMs: NOW_MS - 40, answeredMs: NOW_MS + 40 }
}

test('a clock that differs by less than a second is right', () => {
  for (let aheadMs = -900; aheadMs <= 900; aheadMs += 100)
    expect(checkClock([reading(aheadMs)], true)?.level).toBe('ok')
})

test('a clock that is off by minutes is a problem', () => {
  expect(checkClock([reading(120_000)], true)).toMatchObject({ level: 'problem', code: 'CLOCK' })
  expect(checkClock([reading(120_000)], true)?.message).toContain('120 s behind that of game.example')
  expect(checkClock([reading(0), reading(-60_000, '10.0.0.4:7946')], true)?.message).toMatch(
    /(59|60) s ahead of that of 10/,
  )
})

test('a small difference is a warning', () => {
  expect(checkClock([reading(4_000)], true)?.level).toBe('warning')
})

test('a shard says if there was no clock to compare with', () => {
  expect(checkClock([], true)?.message).toContain('could not be compared')
  expect(checkClock([], false)).toBeUndefined()
})
