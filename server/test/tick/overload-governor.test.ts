/** Tests the overload governor with artificial loads, in models of one room, and of many, on one processor core. */
import { describe, expect, it } from 'vitest'
import { type GovernorLevel, OverloadGovernor } from '../../src/tick/overload-governor.ts'
import { LoadedProcess, LoadedRoom } from './loaded-process.ts'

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

describe('a process with time left sheds nothing', () => {
  const WELL = { highestLevel: 0, lostShare: 0 }

  it.each([
    [3, 0.5],
    [3, 0.9],
    [7, 0.75],
    [7, 0.95],
    [20, 0.95],
  ])('with %i rooms at a load of %f, and refuses players from 0.8', (count, share) => {
    const process = new LoadedProcess()
    process.open(count, { share })
    expect(process.watch(3_000)).toMatchObject({ ...WELL, isFull: share > 0.8 })
  })

  it('with mixed tick rates and batch sizes', () => {
    const process = new LoadedProcess()
    process.open(4, { share: 0.225 })
    process.open(3, { share: 0.225, rate: 30, batchTicks: 2 })
    process.open(3, { share: 0.225, rate: 128, batchTicks: 4 })
    process.open(3, { share: 0.225, rate: 10, batchTicks: 1 })
    expect(process.watch(3_000)).toMatchObject(WELL)
  })

  it('with one very heavy room among light ones', () => {
    const process = new LoadedProcess()
    for (const { handle } of process.open(1, { share: 0.7 })) handle.batch(1)
    process.open(10, { share: 0.2 })
    expect(process.watch(3_000)).toMatchObject(WELL)
  })

  it('while rooms turn batching off and on', () => {
    const process = new LoadedProcess()
    const rooms = process.open(12, { share: 0.9 })
    for (const every of [1, 2, 3, 13]) {
      for (const [n, { handle }] of rooms.entries()) handle.batch((n + 1) % every === 0 ? 1 : 3)
      expect(process.watch(1_000)).toMatchObject(WELL)
    }
  })

  it('when idle rooms wake at once', () => {
    const process = new LoadedProcess()
    const rooms = process.open(12, { share: 0.9 })
    for (const room of rooms) room.idlesAt = 30
    process.watch(1_000)
    expect(process.watch(1_000).snapshotsPerSecond).toBe(0)
    for (const { handle } of rooms) handle.wake()
    expect(process.watch(3_000)).toMatchObject({ ...WELL, snapshotsPerSecond: expect.closeTo(20, 0) })
  })

  it('when migrations have brought rooms whose batches are all due at the same moment', () => {
    const process = new LoadedProcess()
    process.rooms = Array.from(
      { length: 12 },
      () => new LoadedRoom(process, { share: 0.075 }, { tickZeroMs: 0, nextTick: 1 }),
    )
    for (const { handle } of process.rooms) {
      handle.open(false)
      handle.batch(3)
    }
    const seen = process.watch(3_000)
    expect(seen).toMatchObject(WELL)
    expect(seen.lateMs).toBeGreaterThan(INTERVAL_MS)
  })

  it('and does not count as starved, if migrating rooms arrive with overdue ticks', () => {
    const process = new LoadedProcess()
    for (let n = 0; n < 10; n++) {
      const timeline = { tickZeroMs: process.machine.nowMs() - 100, nextTick: 1 }
      new LoadedRoom(process, { share: 0.01 }, timeline).handle.open(false)
      process.machine.pass(100)
    }
    expect(process.loop.backlog.starvedMs).toBe(0)
  })

  it('and admits players, with a timer as coarse as that of Windows', () => {
    const process = new LoadedProcess()
    process.machine.timerStepMs = 15.625
    process.open(24, { share: 0.2 })
    expect(process.watch(3_000)).toMatchObject({ ...WELL, isFull: false })
  })

  it('just below its CPU quota', () => {
    const process = new LoadedProcess()
    process.machine.quotaMs = 50
    process.open(10, { share: 0.48 })
    expect(process.watch(3_000)).toMatchObject(WELL)
  })
})

describe('a full process', () => {
  it.each([
    { share: 1.1, maxBusyShare: 0.8, least: 8, most: 14 },
    { share: 1.5, maxBusyShare: 0.8, least: 4.9, most: 8 },
    { share: 1.5, maxBusyShare: 1, least: 4.9, most: 8 },
  ])('sheds at a load of $share, keeps its ticks, and recovers (maxBusyShare $maxBusyShare)', (row) => {
    const process = new LoadedProcess(row.maxBusyShare)
    const rooms = process.open(7, row)
    expect(process.watch(1_500).isFull).toBe(row.maxBusyShare < 1)
    process.watch(2_500)
    const seen = process.watch(8_000)
    expect(seen.isFull).toBe(row.maxBusyShare < 1)
    expect(seen.snapshotsPerSecond).toBeGreaterThan(row.least)
    expect(seen.snapshotsPerSecond).toBeLessThan(row.most)
    expect(seen.lostShare).toBeLessThan(0.03)
    for (const room of rooms) room.share = 0.6 / rooms.length
    process.watch(15_000)
    expect(process.watch(1_000)).toMatchObject({ highestLevel: 0, lostShare: 0, isFull: false })
  })

  it.each([
    ['its own work exceeds half a core', { quotaMs: 50 }, 0.55],
    ['its own work exceeds a tenth of a core', { quotaMs: 10 }, 0.12],
    ['other threads take half of the time', { throttledFromMs: 50 }, 0.45],
    ['other threads take most of the time', { throttledFromMs: 20 }, 0.15],
  ])('refuses players and sheds under a CPU quota, without knowing of it, if %s', (_name, quota, share) => {
    const process = new LoadedProcess()
    Object.assign(process.machine, quota)
    process.open(10, { share })
    const looks = Array.from({ length: 8 }, () => process.watch(250))
    expect(looks.some(({ isFull }) => isFull)).toBe(true)
    expect(process.watch(1_000).highestLevel).toBeGreaterThan(0)
  })
})
