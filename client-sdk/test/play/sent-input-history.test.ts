import { describe, expect, it } from 'vitest'
import { ClockSync } from '../../src/clock-sync/clock-sync.ts'
import { SentInputHistory } from '../../src/input/sent-input-history.ts'

describe('the list of sent inputs', () => {
  it('finds an input by the low 8 bits of its tick', () => {
    const sent = new SentInputHistory()
    expect(sent.sentAt(44)).toBeNaN()
    sent.add(300, 5000, 40)
    expect(sent.sentAt(300 & 255)).toBe(5000)
    sent.add(556, 9000, 40)
    expect(sent.sentAt(300 & 255)).toBe(9000)
  })

  it('returns the smallest lead of the inputs that a reported margin covers, each of them once', () => {
    const sent = new SentInputHistory()
    const clock = new ClockSync()
    for (const [tick, leadMs] of [
      [10, 40],
      [11, 5],
      [12, 40],
      [13, 41],
      [14, 42],
    ] as const)
      sent.add(tick, tick, leadMs)
    expect(sent.leadUpTo(12, clock)).toBe(5)
    expect(sent.leadUpTo(14, clock)).toBe(41)
    expect(sent.leadUpTo(14, clock)).toBeNaN()
    expect(sent.leadUpTo(2 ** 31 - 1, clock)).toBeNaN()
  })

  it('ignores inputs that a pause of the page delayed', () => {
    const sent = new SentInputHistory()
    const clock = new ClockSync()
    clock.observe(0)
    clock.observe(3000)
    clock.onSample(3000, 3020, 3020, 3040)
    sent.add(10, 3001, -200)
    sent.add(11, 3150, 40)
    expect(sent.leadUpTo(11, clock)).toBeNaN()
    sent.add(12, 3160, 40)
    expect(sent.leadUpTo(12, clock)).toBe(40)
  })
})
