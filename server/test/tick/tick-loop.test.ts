/** Tests the tick loop in virtual time, with timers that fire early, late, and after stalls. */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { type TickedRoom, TickLoop } from '../../src/tick/tick-loop.ts'
import type { TickTimer } from '../../src/tick/tick-timer.ts'

/**
 * A simulated clock with timers. `jitter` returns how many ms each timer fires too late, or too early if it is
 * negative.
 */
class Machine implements TickTimer {
  readonly scheduler = new VirtualScheduler()
  readonly #jitter: () => number
  #aheadMs = 0

  constructor(jitter: () => number = () => 0) {
    this.#jitter = jitter
  }

  nowMs(): number {
    return this.scheduler.now() + this.#aheadMs
  }

  /** Lets `ms` pass as if the current code had taken this long. No timer fires during this time. */
  work(ms: number): void {
    this.#aheadMs += ms
  }

  wakeAt(timeMs: number, run: () => void): () => void {
    return this.scheduler.at(Math.max(this.nowMs(), timeMs) + this.#jitter(), () => {
      this.#aheadMs = 0
      run()
    })
  }
}

class Counting implements TickedRoom {
  readonly ticks: number[] = []
  readonly lateMs: number[] = []
  shifted = 0
  onTick: (tick: number) => void = () => {}

  tick(tick: number, lateMs: number): void {
    this.ticks.push(tick)
    this.lateMs.push(lateMs)
    this.onTick(tick)
  }

  timelineShifted(skippedTicks: number): void {
    this.shifted += skippedTicks
  }
}

function fail(_room: TickedRoom, error: unknown): void {
  throw error
}

function lcg(seed: number): () => number {
  let state = seed >>> 0
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return state / 4_294_967_296
  }
}

describe('the tick loop', () => {
  it('does not drift in hours with timers that fire up to 1 ms early or 3 ms late', { tags: ['long'] }, () => {
    const hours = rounds(2, 10)
    const random = lcg(1)
    const machine = new Machine(() => random() * 4 - 1)
    const loop = new TickLoop(machine, { onFailure: fail })
    let ticks = 0
    let early = 0
    let last = 0
    const room: TickedRoom = {
      tick: (tick, lateMs) => {
        ticks++
        last = tick
        if (machine.nowMs() < handle.dueMs(tick) || lateMs < 0) early++
      },
      timelineShifted: () => {
        throw new Error('the loop postponed its ticks, but none was late enough for that')
      },
    }
    const handle = loop.add(room, 60)
    const { tickZeroMs } = handle
    machine.scheduler.runUntil(tickZeroMs + hours * 3_600_000 + 10)
    expect(early).toBe(0)
    expect(ticks).toBe(last)
    expect(last).toBe(hours * 3_600 * 60)
    expect(handle.tickZeroMs).toBe(tickZeroMs)
    expect(loop.lateness.max).toBeLessThan(4)
  })

  it('runs several ticks of a dozing room in one wake-up, none of them early, and each on time again after rouse()', () => {
    const machine = new Machine()
    let wakes = 0
    const timer: TickTimer = {
      nowMs: () => machine.nowMs(),
      wakeAt: (timeMs, run) =>
        machine.wakeAt(timeMs, () => {
          wakes++
          run()
        }),
    }
    const loop = new TickLoop(timer, { onFailure: fail })
    const room = new Counting()
    const handle = loop.add(room, 100)
    room.onTick = (tick) => expect(machine.nowMs()).toBeGreaterThanOrEqual(handle.dueMs(tick))
    machine.scheduler.runUntil(101)
    handle.markEmpty(6)
    wakes = 0
    machine.scheduler.runUntil(1_301)
    expect(wakes).toBe(20)
    expect(room.ticks).toEqual(Array.from({ length: 130 }, (_, n) => n + 1))
    machine.scheduler.runUntil(1_335)
    expect(room.ticks.at(-1)).toBe(130)
    handle.markActive()
    machine.scheduler.runUntil(1_335.1)
    expect(room.ticks.at(-1)).toBe(133)
    machine.scheduler.runUntil(1_401)
    expect(room.ticks.at(-1)).toBe(140)
    expect(Math.max(...room.lateMs)).toBeLessThan(0.2)
    expect(handle.skippedTicks).toBe(0)
  })

  it('runs dozing rooms right after a room that is awake, so that they neither delay it nor need wake-ups', () => {
    const machine = new Machine()
    let wakes = 0
    const timer: TickTimer = {
      nowMs: () => machine.nowMs(),
      wakeAt: (timeMs, run) =>
        machine.wakeAt(timeMs, () => {
          wakes++
          run()
        }),
    }
    const loop = new TickLoop(timer, { onFailure: fail })
    const rooms = Array.from({ length: 13 }, () => new Counting())
    // What is due after one played tick fits into one slice.
    for (const room of rooms) room.onTick = () => machine.work(0.01)
    const [awake = new Counting(), ...dozing] = rooms
    loop.add(awake, 60)
    for (const room of dozing) {
      machine.scheduler.runUntil(machine.scheduler.now() + 23)
      loop.add(room, 60).markEmpty(6)
    }
    machine.scheduler.runUntil(500)
    wakes = 0
    const from = rooms.map(({ ticks }) => ticks.length)
    machine.scheduler.runUntil(2_500)
    const ran = rooms.map(({ ticks }, n) => ticks.length - (from[n] ?? 0))
    expect(wakes).toBe(ran[0])
    expect(Math.max(...awake.lateMs.slice(from[0]))).toBeLessThan(0.005)
    for (const count of ran) expect(Math.abs(count - (ran[0] ?? 0))).toBeLessThanOrEqual(6)
  })

  it('numbers ticks without a gap, starts none early, and limits how late they are', { tags: ['long'] }, async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.array(
          fc.record({ rate: fc.integer({ min: 1, max: 128 }), workMs: fc.double({ min: 0, max: 40, noNaN: true }) }),
          { minLength: 1, maxLength: 6 },
        ),
        (seed, specs) => {
          const random = lcg(seed)
          const machine = new Machine(() => (random() < 0.02 ? random() * 300 : random() * 2 - 0.5))
          const loop = new TickLoop(machine, { onFailure: fail })
          const early: number[] = []
          const rooms = specs.map(({ rate, workMs }) => {
            const room = new Counting()
            const handle = loop.add(room, rate)
            room.onTick = (tick) => {
              if (machine.nowMs() < handle.dueMs(tick)) early.push(tick)
              machine.work(workMs * random())
            }
            return { room, handle, rate }
          })
          machine.scheduler.runUntil(3_000)
          expect(early).toEqual([])
          for (const { room, handle, rate } of rooms) {
            expect(room.ticks).toEqual(room.ticks.map((_, n) => n + 1))
            expect(Math.max(0, ...room.lateMs)).toBeLessThanOrEqual(
              (Math.max(4, Math.ceil(rate * 0.06)) * 1000) / rate + 1e-6,
            )
            expect(handle.skippedTicks).toBe(room.shifted)
          }
        },
      ),
      { numRuns: 100 },
    )
  })

  it('catches up after a short stall without postponing later ticks', () => {
    const machine = new Machine()
    const loop = new TickLoop(machine, { onFailure: fail })
    const room = new Counting()
    const { tickZeroMs } = loop.add(room, 100)
    room.onTick = (tick) => machine.work(tick === 10 ? 35 : 0)
    machine.scheduler.runUntil(1_000)
    expect(room.shifted).toBe(0)
    expect(room.ticks.length).toBe(Math.floor((1_000 - tickZeroMs) / 10))
    expect(room.lateMs.slice(9, 14).map(Math.round)).toEqual([0, 25, 15, 5, 0])
  })

  it('postpones all later ticks after a long stall, reports by how much, and skips no tick number', () => {
    const machine = new Machine()
    const loop = new TickLoop(machine, { onFailure: fail })
    const room = new Counting()
    const handle = loop.add(room, 100)
    const { tickZeroMs } = handle
    room.onTick = (tick) => machine.work(tick === 10 ? 505 : 0)
    machine.scheduler.runUntil(2_000)
    // At 100 ticks a second, the room may catch up with 6 ticks, which are 60 ms.
    expect(room.shifted).toBe(44)
    expect(handle.skippedTicks).toBe(44)
    expect(handle.tickZeroMs).toBeCloseTo(tickZeroMs + 440, 6)
    expect(room.ticks).toEqual(room.ticks.map((_, n) => n + 1))
    expect(room.lateMs.slice(10, 17).map(Math.round)).toEqual([55, 45, 35, 25, 15, 5, 0])
  })

  it('counts skipped ticks as late, so that operators see stalls, and reports the tick that caused one', () => {
    const machine = new Machine()
    const long: number[] = []
    const loop = new TickLoop(machine, { onFailure: fail, onLongTick: (_room, ms) => long.push(ms) })
    const room = new Counting()
    loop.add(room, 30)
    room.onTick = (tick) => machine.work(tick % 200 === 0 ? 530 : 0)
    machine.scheduler.runUntil(60_000)
    expect(loop.lateness.quantile(0.99)).toBeGreaterThan(200)
    expect(loop.lateness.max).toBeCloseTo(530 - 1000 / 30, 0)
    expect(loop.ticks).toBe(room.ticks.length)
    expect(loop.lateness.count).toBe(room.ticks.length + room.shifted)
    expect(long.map(Math.round)).toEqual(Array(long.length).fill(530))
    loop.resetLateness()
    expect([loop.ticks, loop.lateness.count]).toEqual([0, 0])
  })

  it('lets other work run while every tick is overdue', () => {
    const machine = new Machine()
    const loop = new TickLoop(machine, { onFailure: fail })
    const room = new Counting()
    room.onTick = () => machine.work(15)
    loop.add(room, 100)
    let turns = 0
    const other = (): void => {
      turns++
      machine.scheduler.at(machine.scheduler.now() + 10, other)
    }
    other()
    machine.scheduler.runUntil(10_000)
    expect(turns).toBeGreaterThan(900)
    expect(room.shifted).toBeGreaterThan(200)
    // A tick takes 15 ms, so at most 667 ticks can run in ten seconds.
    expect(room.ticks.length).toBeGreaterThan(600)
  })

  it('runs many rooms at few shared moments, evenly divided', () => {
    const machine = new Machine()
    const loop = new TickLoop(machine, { onFailure: fail })
    const handles = Array.from({ length: 64 }, () => loop.add(new Counting(), 20))
    machine.scheduler.runUntil(1_000)
    const moments = new Map<number, number>()
    for (const handle of handles) {
      const phase = Math.round((handle.tickZeroMs % 50) * 100) / 100
      moments.set(phase, (moments.get(phase) ?? 0) + 1)
    }
    expect(moments.size).toBe(16)
    expect([...moments.values()].every((rooms) => rooms === 4)).toBe(true)
  })

  it('spreads rooms over the tick interval, also after some were removed', () => {
    const machine = new Machine()
    const loop = new TickLoop(machine, { onFailure: fail })
    const handles = Array.from({ length: 16 }, () => loop.add(new Counting(), 20))
    for (const [n, handle] of handles.entries()) if (n % 3 === 0) handle.remove()
    for (let n = 0; n < 6; n++) handles.push(loop.add(new Counting(), 20))
    const times: number[] = []
    machine.scheduler.runUntil(1_000)
    const second = new TickLoop(machine, { onFailure: fail })
    const marking = (): TickedRoom => ({ tick: () => times.push(machine.nowMs()), timelineShifted: () => {} })
    for (let n = 0; n < 16; n++) second.add(marking(), 20)
    machine.scheduler.runUntil(1_000 + 100)
    const gaps = times.slice(1).map((time, n) => time - (times[n] ?? 0))
    expect(times.length).toBeGreaterThanOrEqual(31)
    // The ideal gap is 50 ms / 16 rooms = 3.1 ms.
    expect(Math.min(...gaps)).toBeGreaterThan(1.5)
  })

  it('starts within one interval, at the requested tick', () => {
    const machine = new Machine()
    machine.scheduler.runUntil(12_345.678)
    const loop = new TickLoop(machine, { onFailure: fail })
    const room = new Counting()
    const handle = loop.add(room, 60, 5_000)
    machine.scheduler.runUntil(12_345.678 + 1000 / 60 + 0.001)
    expect(room.ticks).toEqual([5_000])
    expect(handle.dueMs(5_060) - handle.dueMs(5_000)).toBeCloseTo(1_000, 6)
  })

  it('removes a room whose tick throws, and continues with the others', () => {
    const machine = new Machine()
    const failures: unknown[] = []
    const loop = new TickLoop(machine, { onFailure: (room, error) => failures.push(room, error) })
    const bad = new Counting()
    const good = new Counting()
    const error = new Error('a defect')
    bad.onTick = () => {
      throw error
    }
    loop.add(bad, 60)
    loop.add(good, 60)
    machine.scheduler.runUntil(1_000)
    expect(failures).toEqual([bad, error])
    expect(bad.ticks.length).toBe(1)
    expect(good.ticks.length).toBeGreaterThan(57)
  })

  it('lets a room remove itself and add others during a tick, and sets no timer without rooms', () => {
    const machine = new Machine()
    const loop = new TickLoop(machine, { onFailure: fail })
    const first = new Counting()
    const second = new Counting()
    const handle = loop.add(first, 60)
    first.onTick = () => {
      handle.remove()
      const other = loop.add(second, 60)
      second.onTick = (tick) => tick === 10 && other.remove()
    }
    machine.scheduler.runUntil(1_000)
    expect(first.ticks).toEqual([1])
    expect(second.ticks.length).toBe(10)
    expect(loop.nextTickMs).toBe(Number.POSITIVE_INFINITY)
    expect(machine.scheduler.pending).toBe(0)
  })

  it('refuses a tick rate outside 1 to 1000', () => {
    const loop = new TickLoop(new Machine(), { onFailure: fail })
    for (const rate of [0, -1, Number.NaN, 1_001])
      expect(() => loop.add(new Counting(), rate)).toThrow(/BAD_ARGUMENT.*Choose 1 to 1000/)
  })
})
