/** Tests the timer of the tick loop in real time. The bounds are wide, because the machine may be busy. */
import { describe, expect, it } from 'vitest'
import { RealTickTimer } from '../src/real-timer.ts'

const wake = (timer: RealTickTimer, timeMs: number): Promise<number> =>
  new Promise((resolve) => timer.wakeAt(timeMs, () => resolve(timer.nowMs())))

describe('the real tick timer', () => {
  // Retry, because other tests may use the processor at the same moment.
  it('is mostly accurate to half a millisecond, and never early', { retry: 20 }, async () => {
    const timer = new RealTickTimer({ maxShare: 1 })
    const lateMs: number[] = []
    for (let n = 0; n < 60; n++) {
      const timeMs = timer.nowMs() + 3 + (n % 7) * 1.3
      lateMs.push((await wake(timer, timeMs)) - timeMs)
    }
    lateMs.sort((a, b) => a - b)
    expect(lateMs[0]).toBeGreaterThanOrEqual(0)
    expect(lateMs[30]).toBeLessThan(0.5)
  })

  it('also works without naps, and calls back soon for a past time, but not from inside the call', async () => {
    const timer = new RealTickTimer({ precisionMs: 0 })
    const timeMs = timer.nowMs() + 5
    expect((await wake(timer, timeMs)) - timeMs).toBeGreaterThan(-2)
    let woken = false
    const past = new Promise<void>((resolve) =>
      timer.wakeAt(timer.nowMs() - 100, () => {
        woken = true
        resolve()
      }),
    )
    expect(woken).toBe(false)
    await past
  })

  it('naps only for urgent wake-ups once its share of the core is used up', () => {
    const timer = new RealTickTimer()
    const nowMs = timer.nowMs()
    while (timer.nap(0, nowMs));
    expect([timer.nap(0, nowMs + 1_000), timer.nap(0, nowMs + 1_000, true)]).toEqual([false, true])
    expect(timer.nap(0, nowMs + 6_000)).toBe(true)
    expect(new RealTickTimer({ precisionMs: 0 }).nap(0, nowMs, true)).toBe(false)
  })

  it('does not call back after it was cancelled', async () => {
    const timer = new RealTickTimer({ maxShare: 1 })
    let woken = 0
    for (const aheadMs of [-1, 0.5, 1.5, 5]) timer.wakeAt(timer.nowMs() + aheadMs, () => woken++)()
    await wake(timer, timer.nowMs() + 12)
    expect(woken).toBe(0)
  })
})
