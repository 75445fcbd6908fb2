/** Tests how the tick loop shares a busy process between played, empty and resting rooms, in virtual time. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { RoomDeadlineHeap } from '../../src/tick/room-deadline-heap.ts'
import { TickLoop } from '../../src/tick/tick-loop.ts'
import { BusyMachine } from './busy-machine.ts'

function serverProcess() {
  const machine = new BusyMachine()
  const asked = { players: 0 }
  const loop = new TickLoop(machine, {
    onFailure: (_room, error) => {
      throw error
    },
    playersOf: () => ++asked.players && 1,
  })
  const add = (workMs: number) => {
    const room = {
      ticks: 0,
      lastTick: 0,
      maxLateMs: 0,
      shifts: 0,
      after: (_tick: number): unknown => undefined,
      tick(tick: number, lateMs: number) {
        if (machine.nowMs() < room.handle.dueMs(tick)) throw new Error(`tick ${tick} ran early`)
        room.ticks++
        room.lastTick = tick
        room.maxLateMs = Math.max(room.maxLateMs, lateMs)
        machine.work(workMs)
        room.after(tick)
      },
      timelineShifted: () => void room.shifts++,
      get handle() {
        return handle
      },
    }
    const handle: ReturnType<TickLoop['add']> = loop.add(room, 60)
    return room
  }
  const played = (count: number, workMs: number) => Array.from({ length: count }, () => add(workMs))
  const empty = (count: number, workMs: number) =>
    Array.from({ length: count }, () => {
      const room = add(workMs)
      room.handle.markEmpty(6)
      return room
    })
  return { machine, loop, asked, played, empty }
}

it.each([
  [1, 0.5],
  [200, 0.05],
])(
  '%i played rooms lose no tick beside 2,000 empty ones that would need four cores',
  { tags: ['long'] },
  (count, workMs) => {
    const { machine, loop, played, empty } = serverProcess()
    const rooms = played(count, workMs)
    const others = empty(2_000, 0.033)
    machine.pass(3_000)
    for (const { ticks, shifts, maxLateMs } of rooms) {
      expect(ticks).toBeGreaterThanOrEqual(179)
      expect(shifts).toBe(0)
      expect(maxLateMs).toBeLessThan(3)
    }
    expect(loop.lateness.count).toBe(rooms.reduce((sum, { ticks }) => sum + ticks, 0))
    expect(machine.longestRunMs).toBeLessThan(4)
    // The empty rooms get all the time that is left, in turns, and leave no tick out.
    const leftMs = 3_000 * (1 - (count * workMs * 60) / 1000)
    expect(others.reduce((sum, { ticks }) => sum + ticks * 0.033, 0)).toBeGreaterThan(0.9 * leftMs)
    expect(others.every(({ ticks, lastTick }) => ticks >= 6 && ticks === lastTick)).toBe(true)
    expect(others.every(({ shifts, maxLateMs }) => shifts === 0 && maxLateMs === 0)).toBe(true)
  },
)

it('a long tick of an empty room does not start shortly before a played room is due', () => {
  const { machine, played, empty } = serverProcess()
  const [room] = played(1, 0.5)
  const others = empty(20, 7)
  machine.pass(5_000)
  // Only the first tick of each empty room has a length that the loop does not know yet.
  if (room !== undefined) room.maxLateMs = 0
  machine.pass(5_000)
  expect(room?.maxLateMs).toBeLessThan(0.1)
  expect(Math.min(...others.map(({ ticks }) => ticks))).toBeGreaterThan(40)
})

it('empty rooms get a twentieth of the time if played rooms could use all of it', () => {
  const { machine, played, empty } = serverProcess()
  played(20, 2)
  const others = empty(50, 0.1)
  machine.pass(10_000)
  const share = others.reduce((sum, { ticks }) => sum + ticks * 0.1, 0) / 10_000
  expect(share).toBeGreaterThan(0.035)
  expect(share).toBeLessThan(0.06)
  expect(Math.min(...others.map(({ ticks }) => ticks))).toBeGreaterThan(50)
})

it('an empty room whose ticks are longer than their interval does not keep the other empty rooms out', () => {
  const { machine, empty } = serverProcess()
  empty(1, 30)
  const [other] = empty(1, 0.1)
  machine.pass(5_000)
  expect(other?.ticks).toBeGreaterThan(60)
})

it('a starved room runs at once when it is roused, on a schedule that holds from then on', { tags: ['long'] }, () => {
  const { machine, loop, empty } = serverProcess()
  const rooms = empty(2_000, 0.1)
  machine.pass(4_000)
  const [room] = rooms.toSorted((a, b) => a.handle.dueMs(a.lastTick) - b.handle.dueMs(b.lastTick))
  if (room === undefined) throw new Error('there is no room')
  expect(machine.nowMs() - room.handle.dueMs(room.lastTick)).toBeGreaterThan(1_000)
  room.handle.markActive()
  const { tickZeroMs } = room.handle
  machine.pass(3)
  expect(room.handle.dueMs(room.lastTick + 1)).toBeGreaterThan(machine.nowMs() - 2)
  machine.pass(1_000)
  expect([room.handle.tickZeroMs, room.shifts, loop.lostPlayed.total]).toEqual([tickZeroMs, 0, 0])
  expect(room.maxLateMs).toBeLessThan(2)
  expect(loop.lostEmpty.total).toBe(rooms.reduce((sum, { handle }) => sum + handle.skippedTicks, 0))
})

it('slow work between ticks waits only for played rooms', () => {
  const { machine, loop, played, empty } = serverProcess()
  empty(100, 1)
  machine.pass(500)
  expect(loop.nextTickMs).toBe(Number.POSITIVE_INFINITY)
  const [room] = played(1, 0.1)
  expect(loop.nextTickMs).toBe(room?.handle.dueMs(1))
})

it('resting rooms cause no wake-up and no look, and a roused one counts as played', () => {
  const { machine, loop, asked, played, empty } = serverProcess()
  const rooms = [...played(100, 0), ...empty(100, 0)]
  for (const room of rooms) room.after = (tick) => room.handle.idle(tick, tick + 600)
  machine.pass(200)
  machine.wakes = 0
  machine.pass(4_000)
  expect([machine.wakes, loop.played.length]).toEqual([0, 0])

  const [room] = rooms
  if (room === undefined) throw new Error('there is no room')
  room.after = () => {}
  asked.players = 0
  room.handle.markActive()
  machine.pass(1_000)
  expect(loop.played).toEqual([room.handle])
  expect(room.ticks).toBe(1 + 60)
  expect(asked.players).toBeLessThanOrEqual(3)

  machine.pass(5_000)
  expect(rooms.slice(1).every(({ ticks, lastTick }) => ticks === 2 && lastTick === 601)).toBe(true)
  expect(loop.lostPlayed.total + loop.lostEmpty.total).toBe(0)
})

it('resting rooms that wake late, because they all wake at once, do not count as losing ticks', () => {
  const { machine, loop, played, empty } = serverProcess()
  for (const room of [...played(100, 5), ...empty(100, 5)]) room.after = (tick) => room.handle.idle(tick, tick + 60)
  machine.pass(8_000)
  expect(Math.min(loop.lostPlayed.total, loop.lostEmpty.total)).toBeGreaterThan(100)
  expect([loop.lostPlayed.share(machine.nowMs()), loop.lostEmpty.share(machine.nowMs())]).toEqual([0, 0])
})

it('the queue always has the earliest entry first', async () => {
  const step = fc.tuple(fc.nat(19), fc.option(fc.nat(50), { freq: 3 }))
  const property = fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
    const entries = Array.from({ length: 20 }, () => ({ wakeMs: 0, queueIndex: 0 }))
    const queue = new RoomDeadlineHeap<(typeof entries)[number]>()
    const held = new Set<(typeof entries)[number]>()
    for (const [index, wakeMs] of steps) {
      const entry = entries[index] ?? { wakeMs: 0, queueIndex: 0 }
      if (wakeMs === null) {
        queue.delete(entry)
        held.delete(entry)
      } else {
        entry.wakeMs = wakeMs
        queue.put(entry)
        held.add(entry)
      }
      const earliestMs = Math.min(...[...held].map((other) => other.wakeMs))
      if (queue.entries.length !== held.size || (queue.first?.wakeMs ?? Infinity) !== earliestMs) return false
    }
    return true
  })
  await fc.assert(property)
})
