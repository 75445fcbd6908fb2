/** Tests the overload governor with artificial loads, in a model of one room on one processor core. */
import { describe, expect, it } from 'vitest'
import { type GovernorLevel, OverloadGovernor } from '../../src/tick/overload-governor.ts'

const INTERVAL_MS = 1000 / 60
const MAX_LATE_MS = 4 * INTERVAL_MS

interface Load {
  readonly simulateMs: number
  readonly sendMs: number
}

/** A simulated processor core. At overload level 0 it sends a snapshot every third tick, at higher levels fewer. */
class Core {
  readonly governor = new OverloadGovernor()
  levels: GovernorLevel[] = []
  lateMs = 0
  tick = 0

  run(seconds: number, load: (second: number) => Load): void {
    const ticks = Math.round(seconds * 60)
    for (let n = 0; n < ticks; n++) {
      const { simulateMs, sendMs } = load(n / 60)
      const sends = this.tick++ % (3 * this.governor.snapshotDivisor) === 0
      const durationMs = simulateMs + (sends ? sendMs : 0)
      this.levels.push(this.governor.update(durationMs, this.lateMs, INTERVAL_MS))
      this.lateMs = Math.min(MAX_LATE_MS, Math.max(0, this.lateMs + durationMs - INTERVAL_MS))
    }
  }

  get changes(): number {
    return this.levels.filter((level, n) => n > 0 && level !== this.levels[n - 1]).length
  }
}

describe('the overload governor', () => {
  it('does not change a room whose ticks fit', () => {
    const core = new Core()
    core.run(600, () => ({ simulateMs: 6, sendMs: 9 }))
    expect(core.changes).toBe(0)
  })

  it('ignores a stall of 60 ms every five seconds', () => {
    const core = new Core()
    core.run(600, (second) => ({ simulateMs: Math.round(second * 60) % 300 === 0 ? 60 : 4, sendMs: 2 }))
    expect(core.changes).toBe(0)
  })

  it('ignores a stall of 200 ms every second in a room with 20 ticks a second', () => {
    const governor = new OverloadGovernor()
    for (let n = 0; n < 1_200; n++) expect(governor.update(1, Math.max(0, 200 - (n % 20) * 50), 50)).toBe(0)
  })

  it('sends all snapshots again two seconds after a short overload, although some ticks are still late', () => {
    const governor = new OverloadGovernor()
    while (governor.level === 0) governor.update(1, 60, 50)
    for (let n = 0; n < 40; n++) governor.update(1, n % 15 === 14 ? 200 : 1, 50)
    expect(governor.level).toBe(0)
  })

  it('halves the snapshots within two seconds if sending them takes too long, and does no more than that', () => {
    const core = new Core()
    core.run(5, () => ({ simulateMs: 7, sendMs: 31 }))
    expect(core.governor.level).toBe(1)
    expect(core.lateMs).toBe(0)
    expect(core.levels.indexOf(1)).toBeLessThan(120)
    expect(core.governor.overloaded).toBe(false)
  })

  it('reduces snapshots further under a higher load', () => {
    const core = new Core()
    core.run(5, () => ({ simulateMs: 11, sendMs: 20 }))
    expect(core.governor.level).toBe(2)
    expect(core.governor.overloaded).toBe(false)
  })

  it('reports overload if fewer snapshots do not help, and keeps the highest level', () => {
    const core = new Core()
    core.run(120, () => ({ simulateMs: 25, sendMs: 1 }))
    expect(core.governor.overloaded).toBe(true)
    expect(core.changes).toBe(3)
    expect(core.governor.snapshotDivisor).toBe(4)
  })

  it('also reacts to ticks that are late for other reasons', () => {
    const governor = new OverloadGovernor()
    for (let n = 0; n < 120; n++) governor.update(1, 12, INTERVAL_MS)
    expect(governor.level).toBeGreaterThan(0)
  })

  it('returns to normal level by level, within half a minute after the load is gone', () => {
    const core = new Core()
    core.run(30, () => ({ simulateMs: 25, sendMs: 1 }))
    core.levels = []
    core.run(30, () => ({ simulateMs: 4, sendMs: 1 }))
    expect(core.governor.level).toBe(0)
    expect(core.levels.filter((level, n) => n > 0 && level !== core.levels[n - 1])).toEqual([1, 0])
  })

  it('returns within four seconds after many ups and downs, if the process has time again', () => {
    const core = new Core()
    core.run(200, () => ({ simulateMs: 1, sendMs: 45 }))
    core.run(5, () => ({ simulateMs: 25, sendMs: 1 }))
    for (let look = 0; look < 16; look++) {
      core.run(0.25, () => ({ simulateMs: 1, sendMs: 1 }))
      core.governor.processHasTime()
    }
    expect(core.governor.level).toBe(0)
  })

  it('returns as quickly as at first when ten minutes of ups and downs are long over', () => {
    const core = new Core()
    const calm = () => ({ simulateMs: 4, sendMs: 1 })
    const secondsUntilNormal = (): number => {
      core.run(3, () => ({ simulateMs: 25, sendMs: 1 }))
      let seconds = 0
      for (; core.governor.level > 0; seconds++) core.run(1, calm)
      return seconds
    }
    const atFirst = secondsUntilNormal()
    core.run(600, () => ({ simulateMs: 1, sendMs: 36 }))
    core.run(180, calm)
    expect(secondsUntilNormal()).toBe(atFirst)
  })

  it('rarely changes its level if one level is too low and the next one is enough', () => {
    const core = new Core()
    core.run(1_800, () => ({ simulateMs: 2, sendMs: 46 }))
    // The test covers half an hour.
    expect(core.changes).toBeLessThan(80)
    const lastTenMinutes = core.levels.slice(-36_000)
    expect(lastTenMinutes.filter((level, n) => n > 0 && level !== lastTenMinutes[n - 1]).length).toBeLessThan(24)
    expect(lastTenMinutes.filter((level) => level === 0).length).toBeLessThan(36_000 * 0.1)
  })
})
