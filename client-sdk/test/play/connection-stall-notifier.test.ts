import { describe, expect, it } from 'vitest'
import { ConnectionStallNotifier, type Stall } from '../../src/play/connection-stall-notifier.ts'

function watch() {
  const told: Stall[] = []
  return { told, stall: new ConnectionStallNotifier((what) => told.push(what)) }
}

describe('stalls', () => {
  it('are reported once when they begin, and once when they end', () => {
    const { told, stall } = watch()
    stall.waits(100)
    stall.waits(150)
    expect(stall.resume(400, 12)).toBe(false)
    expect(stall.resume(599, 0)).toBe(false)
    expect(stall.resume(600, 0)).toBe(true)
    expect(stall.resume(616, 0)).toBe(false)
    expect(told).toEqual([{ kind: 'waiting' }, { kind: 'resynced', waitedMs: 300, skippedTicks: 12 }])
  })

  it('end only after play has continued for a while, because delayed data arrives in bursts', () => {
    const { told, stall } = watch()
    for (const nowMs of [100, 300, 500]) {
      stall.waits(nowMs)
      expect(stall.resume(nowMs + 150, 3)).toBe(false)
    }
    expect(stall.resume(850, 0)).toBe(true)
    expect(told).toEqual([{ kind: 'waiting' }, { kind: 'resynced', waitedMs: 550, skippedTicks: 9 }])
  })

  it('are not reported if the page was busy, and what had arrived meanwhile is read at once', () => {
    const { told, stall } = watch()
    stall.resume(100, 0)
    for (const nowMs of [1_400, 1_416, 1_432]) stall.waits(nowMs)
    stall.resume(1_440, 0)
    stall.resume(2_000, 0)
    expect(told).toEqual([])
  })

  it('are reported a moment later if the page was busy, and nothing has arrived', () => {
    const { told, stall } = watch()
    stall.resume(100, 0)
    for (let nowMs = 1_400; nowMs < 1_640; nowMs += 16) stall.waits(nowMs)
    expect(told).toEqual([])
    stall.waits(1_660)
    expect(told).toEqual([{ kind: 'waiting' }])
  })

  it('are also reported in a hidden page, which looks only once a second', () => {
    const { told, stall } = watch()
    for (const nowMs of [1_000, 2_000, 3_000]) stall.waits(nowMs)
    expect(told).toEqual([{ kind: 'waiting' }])
  })

  it('are reported only at their end if the page was frozen meanwhile', () => {
    const { told, stall } = watch()
    expect(stall.resume(100, 0)).toBe(false)
    expect(stall.resume(900, 40)).toBe(true)
    expect(told).toEqual([{ kind: 'resynced', waitedMs: 0, skippedTicks: 40 }])
  })
})
