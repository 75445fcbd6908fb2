/** Checks the client's clock against the true server time. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { ClockSync } from '../../src/clock-sync/clock-sync.ts'
import { ClockPath, type Path, quantile, symmetric } from './clock-path.ts'

const WARM_UP_S = 10
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8].slice(0, rounds(3, 8))
const fast = symmetric({ delayMs: 10, jitterMs: 2 })
const slow = symmetric({ delayMs: 100, jitterMs: 2 })
const near = symmetric({ delayMs: 30, jitterMs: 5 })

/** Returns a clock that has run for `seconds`. */
function running(path: Path, seed = 1, driftPpm = 0, seconds = WARM_UP_S): ClockPath {
  const lab = new ClockPath(path, seed, driftPpm)
  lab.run(seconds)
  return lab
}

it.each([-0.08, -0.01, 0.01, 0.08])('an idle client follows a drift of %f with each of its rare exchanges', (drift) => {
  const clock = new ClockSync()
  clock.gapMs = 10_000
  for (let sentMs = 0; sentMs < 60_000; sentMs += 8_500) {
    const serverMs = (sentMs + 5) * (1 + drift)
    clock.onSample(sentMs, serverMs, serverMs, sentMs + 10)
    // A small error is slewed away, which takes a few seconds.
    expect(Math.abs(clock.serverNow(sentMs + 8_000) - (serverMs + 7_995))).toBeLessThan(1)
  }
})

describe('the server time on a client, after ten seconds', () => {
  it.each([
    { shape: 'uniform', meanMs: 10, p99: 0.7 },
    { shape: 'exponential', meanMs: 10, p99: 0.5 },
    { shape: 'exponential', meanMs: 20, p99: 0.8 },
    { shape: 'uniform', meanMs: 25, p99: 1.2 },
    { shape: 'exponential', meanMs: 25, p99: 0.9 },
    { shape: 'exponential', meanMs: 50, p99: 1.5 },
  ] as const)(
    'is within $p99 ms in 99 % of cases, with $shape jitter of $meanMs ms on average each way and 5 % loss',
    { tags: ['long'] },
    ({ shape, meanMs, p99 }) => {
      const path = symmetric({ delayMs: 50, jitterMs: meanMs, jitterShape: shape, loss: 0.05, lossBurst: 3 })
      for (const seed of SEEDS) {
        const lab = running(path, seed)
        lab.run(120)
        expect(quantile(lab.errors, 0.99)).toBeLessThan(p99)
        expect([lab.clock.steps, lab.backwards]).toEqual([1, 0])
      }
    },
  )

  it.each([-200, 200])(
    'follows a drift of %i ppm within 1.2 ms at first, and within 0.5 ms once the drift is measured',
    (ppm) => {
      const lab = running(symmetric({ delayMs: 30, jitterMs: 10 }), 1, ppm)
      lab.run(30)
      expect(quantile(lab.errors, 0.99)).toBeLessThan(1.2)
      lab.run(10)
      lab.run(300)
      expect(quantile(lab.errors, 0.99)).toBeLessThan(0.5)
      expect([lab.clock.steps, lab.backwards]).toEqual([1, 0])
    },
  )

  it('is off by half of the difference between the two directions, and never by more than its error bound', () => {
    const lab = running({ up: { delayMs: 20, jitterMs: 5 }, down: { delayMs: 80, jitterMs: 5 } })
    lab.run(30)
    expect(Math.abs(quantile(lab.errors, 0.5) - 30)).toBeLessThan(0.5)
    expect(quantile(lab.errors, 1)).toBeLessThan(lab.clock.errorBoundMs)
    expect(lab.clock.errorBoundMs).toBeCloseTo(50, 0)
  })

  it('is hardly affected by jitter in one direction only', () => {
    const lab = running({ up: { delayMs: 30, jitterMs: 30 }, down: { delayMs: 30, jitterMs: 1 } })
    lab.run(60)
    expect(quantile(lab.errors, 0.99)).toBeLessThan(2)
  })
})

describe('a change of route', () => {
  it.each([
    ['20 to 200', fast, slow],
    ['200 to 20', slow, fast],
  ])('of the round trip from %s ms moves the clock by at most 1 ms, without a step', (_, before, after) => {
    const lab = running(before)
    lab.reroute(after)
    lab.run(30)
    expect(quantile(lab.errors, 1)).toBeLessThan(1)
    expect([lab.clock.steps, lab.backwards]).toEqual([1, 0])
    expect(Math.abs(lab.clock.delayMs - 2 * (after.up.delayMs ?? 0))).toBeLessThan(3)
  })

  it('in one direction only moves the clock slowly by half of the difference, and back', () => {
    const lab = running(fast)
    lab.reroute({ up: fast.up, down: { delayMs: 100, jitterMs: 2 } })
    lab.run(9)
    expect(quantile(lab.errors, 1)).toBeLessThan(3)
    lab.run(20)
    expect(quantile(lab.errors, 1)).toBeLessThan(47)
    lab.run(10)
    expect(Math.abs(quantile(lab.errors, 0.5) - 45)).toBeLessThan(2)
    lab.reroute(fast)
    lab.run(5)
    lab.run(10)
    expect(quantile(lab.errors, 1)).toBeLessThan(2)
    expect([lab.clock.steps, lab.backwards]).toEqual([1, 0])
  })
})

describe('a jump of the local clock', () => {
  it.each([
    { byMs: 30_000, exchanges: 3, steps: 2 },
    { byMs: -30_000, exchanges: 0, steps: 1 },
  ])('of $byMs ms is followed within $exchanges exchanges', ({ byMs, exchanges, steps }) => {
    for (const seed of SEEDS) {
      const lab = running(near, seed)
      lab.setLocalClock(byMs)
      lab.run(5)
      expect(lab.exchangesUntilRight).toBeLessThanOrEqual(exchanges)
      lab.run(10)
      expect(quantile(lab.errors, 0.99)).toBeLessThan(1)
      expect([lab.clock.steps, lab.backwards]).toEqual([steps, 0])
    }
  })

  it('that is too small to be noticed directly is followed when three exchanges agree on it', () => {
    for (const seed of SEEDS) {
      const lab = running(near, seed)
      lab.setLocalClock(240)
      lab.run(5)
      expect(lab.exchangesUntilRight).toBeLessThanOrEqual(6)
      expect([lab.clock.steps, lab.backwards]).toEqual([2, 0])
    }
  })

  it('leaves the clock unsettled until an exchange has corrected it, and for a moment longer', () => {
    const lab = running(near)
    lab.setLocalClock(30_000)
    lab.run(0.02)
    expect(lab.clock.isSettled(lab.localMs + 1e9)).toBe(false)
    lab.run(1)
    expect(lab.clock.isSettled(lab.localMs)).toBe(true)
  })
})

describe('a sleep of an hour', () => {
  it.each([
    { how: 'runs', exchanges: 3 },
    { how: 'stands', exchanges: 8 },
  ] as const)(
    'that happens twice, and in which the local clock $how, costs at most $exchanges exchanges each time',
    ({ how, exchanges }) => {
      for (const seed of SEEDS) {
        const lab = running(near, seed)
        for (let n = 1; n <= 2; n++) {
          lab.sleep(3_600_000, how)
          lab.run(5)
          expect(lab.exchangesUntilRight).toBeLessThanOrEqual(exchanges)
          lab.run(10)
          expect(quantile(lab.errors, 0.99)).toBeLessThan(1)
        }
        expect(lab.backwards).toBe(0)
      }
    },
  )

  it('does not make the client trust an answer that waited meanwhile', () => {
    const clock = new ClockSync()
    for (let now = 0; now < 5_000; now += 50) clock.onSample(now - 60, now + 470, now + 470, now)
    // The client sent this question before the sleep. The server answered after 30 ms, but the client read the answer
    // only two seconds later.
    clock.onSample(4_990, 5_520, 5_520, 7_000)
    expect(clock.serverNow(7_000)).toBeCloseTo(7_500, 0)
    clock.onSample(7_000, 7_530, 7_530, 7_060)
    expect(clock.serverNow(7_060)).toBeCloseTo(7_560, 0)
    expect([clock.wasSuspended(7_400), clock.wasSuspended(7_600)]).toEqual([true, false])
  })
})

describe('a server time that differs from the clock', () => {
  it.each([-3_600_000, -30_000, -400, 400, 30_000, 3_600_000])(
    'is ignored if only one message contains it, here one that is %i ms off',
    (lieMs) => {
      const lab = running(near)
      lab.lieMs = lieMs
      lab.run(10)
      expect(quantile(lab.errors, 1)).toBeLessThan(2)
      expect([lab.clock.steps, lab.backwards]).toEqual([1, 0])
    },
  )

  it('is accepted if three messages in a row agree, and the smallest difference of the three counts', () => {
    const lab = running(near)
    const { clock, localMs, serverMs } = lab
    clock.onServerTime(serverMs + 50_000, localMs)
    clock.onServerTime(serverMs + 3_600_000, localMs)
    expect(Math.abs(clock.serverNow(localMs) - serverMs)).toBeLessThan(2)
    expect(clock.wasSuspended(serverMs + 3_600_000)).toBe(true)
    clock.onServerTime(serverMs + 50_010, localMs)
    expect(clock.serverNow(localMs)).toBeCloseTo(serverMs + 50_000, 3)
    clock.onSample(localMs - 60, serverMs, serverMs, localMs + 1)
    expect(clock.serverNow(localMs + 1)).toBeCloseTo(serverMs + 50_001, 3)
    clock.onSample(localMs + 1, serverMs + 50_131, serverMs + 50_131, localMs + 61)
    expect(clock.serverNow(localMs + 61)).toBeCloseTo(serverMs + 50_161, 3)
  })

  it('must occur three times in a row: a message with the expected time starts the count again', () => {
    const lab = running(near)
    const { clock, localMs, serverMs } = lab
    for (const aheadMs of [50_000, 50_000, -30, 50_000, 50_000, Number.NaN, 50_000, 50_000]) {
      clock.onServerTime(serverMs + aheadMs, localMs)
    }
    expect(Math.abs(clock.serverNow(localMs) - serverMs)).toBeLessThan(2)
  })
})

describe('the server time on a client', () => {
  const event = fc.oneof(
    fc.record({ what: fc.constant('run' as const), seconds: fc.double({ min: 0.05, max: 8, noNaN: true }) }),
    fc.record({ what: fc.constant('set' as const), byMs: fc.double({ min: -60_000, max: 60_000, noNaN: true }) }),
    fc.record({ what: fc.constant('nudge' as const), byMs: fc.double({ min: -200, max: 200, noNaN: true }) }),
    fc.record({
      what: fc.constant('sleep' as const),
      ms: fc.double({ min: 0, max: 10_000, noNaN: true }),
      stands: fc.boolean(),
    }),
    fc.record({ what: fc.constant('lie' as const), byMs: fc.double({ min: -60_000, max: 60_000, noNaN: true }) }),
    fc.record({
      what: fc.constant('reroute' as const),
      up: fc.double({ min: 0, max: 200, noNaN: true }),
      down: fc.double({ min: 0, max: 200, noNaN: true }),
      jitterMs: fc.double({ min: 0, max: 60, noNaN: true }),
    }),
  )

  it('never runs backwards except in a counted step, and is right again after fifteen quiet seconds', async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 12 }), fc.integer({ min: 1, max: 1e6 }), (events, seed) => {
        const lab = running(near, seed, 0, 1)
        for (const one of events) {
          if (one.what === 'run') lab.run(one.seconds)
          else if (one.what === 'set' || one.what === 'nudge') lab.setLocalClock(one.byMs)
          else if (one.what === 'sleep') lab.sleep(one.ms, one.stands ? 'stands' : 'runs')
          else if (one.what === 'lie') lab.lieMs = one.byMs
          else {
            const { up, down, jitterMs } = one
            lab.reroute({ up: { delayMs: up, jitterMs }, down: { delayMs: down, jitterMs } })
          }
          lab.run(0.1)
        }
        lab.reroute(near)
        lab.run(15)
        lab.run(1)
        expect(lab.backwards).toBe(0)
        expect(quantile(lab.errors, 1)).toBeLessThan(5)
      }),
      { numRuns: rounds(20, 60) },
    )
  })

  it('does not count a message as late if the page was frozen when it arrived', () => {
    const clock = new ClockSync()
    clock.onSample(0, 1020, 1020, 40)
    clock.observe(200)
    // The page did not run for three seconds.
    clock.onServerTime(1500, 3200)
    expect(clock.wasSuspended(1500)).toBe(true)
    expect(clock.wasSuspended(4300)).toBe(false)
  })
})
