import { describe, expect, it } from 'vitest'
import { TickLoop } from '../../src/tick/tick-loop.ts'
import { BusyMachine } from './busy-machine.ts'
import { LoadedProcess, LoadedRoom } from './loaded-process.ts'

/** Opens rooms one after another, and watches them for a second. */
function play(count: number, tickMs: number, batchTicks = 3) {
  const machine = new BusyMachine()
  const loop = new TickLoop(machine, { onFailure() {} })
  const rooms = Array.from({ length: count }, () => {
    const room = {
      ticks: 0,
      lateMs: 0,
      tick(_tick: number, lateMs: number) {
        room.ticks++
        room.lateMs = lateMs
        machine.work(tickMs)
      },
      timelineShifted() {},
    }
    const handle = loop.add(room, 60, 1, batchTicks)
    handle.batch(batchTicks)
    machine.pass(107)
    // Without the 0.01, a pair at 6.25 ms would round to two different moments.
    return Object.assign(room, { moment: ((handle.dueMs(3) + 0.01) % 50).toFixed(1) })
  })
  for (const room of rooms) room.ticks = 0
  machine.wakes = 0
  machine.pass(1_000)
  return { rooms, wakes: machine.wakes, moments: new Set(rooms.map(({ moment }) => moment)).size }
}

it('eight light rooms with groups wake the process as often as four, and the older four do not wait', () => {
  const { rooms, wakes } = play(8, 0.1)
  expect(wakes).toBe(80)
  expect(rooms.map(({ ticks }) => ticks)).toEqual(Array(8).fill(60))
  expect(rooms.map(({ lateMs }) => lateMs.toFixed(1)).join()).toBe('0.2,0.2,0.2,0.2,0.5,0.5,0.5,0.5')
})

it.each([
  ['four rooms', 4, 0.1, 3],
  ['heavy rooms', 6, 2.1, 3],
  ['rooms that cannot group their ticks', 8, 0.1, 1],
])('%s each keep a moment of their own', (_name, count, tickMs, batchTicks) => {
  expect(play(count, tickMs, batchTicks).moments).toBe(count)
})

it('a pair gets no third room', () => {
  expect(play(12, 0.1).moments).toBe(6)
})

/** A loop whose new rooms are empty, as on a server. */
function emptyRooms() {
  const machine = new BusyMachine()
  const loop = new TickLoop(machine, { onFailure() {} })
  const open = (batchTicks = 1) => {
    const handle = loop.add({ tick() {}, timelineShifted() {} }, 60, 1, batchTicks)
    handle.markEmpty(1)
    return handle
  }
  return { machine, open }
}

it.each([
  [8, 1, 0, '1,1,1,1,1,1,1,1'],
  [24, 1, 0, '3,3,3,3,3,3,3,3'],
  [8, 3, 0, '2,2,2,2'],
  [8, 3, 4, '2,2,2,2'],
  [8, 1, 2, '1,1,1,1,1,1,1,1'],
])(
  '%i rooms that open at once spread evenly (groups of %i, %i have players)',
  (count, batchTicks, played, expected) => {
    const { machine, open } = emptyRooms()
    machine.pass(1.01)
    const crowds = new Map<string, number>()
    for (let n = 0; n < count; n++) {
      const handle = open(batchTicks)
      if (n < played) handle.markActive()
      const moment = (handle.dueMs(1) % ((batchTicks * 1000) / 60)).toFixed(1)
      crowds.set(moment, (crowds.get(moment) ?? 0) + 1)
    }
    expect([...crowds.values()].join()).toBe(expected)
  },
)

it.each(['is closed', 'stays empty'])('a new room that %s gives up its moment', (fate) => {
  const { machine, open } = emptyRooms()
  open().markActive()
  const unused = open()
  if (fate === 'is closed') unused.remove()
  else machine.pass(11_000)
  const ticksApart = ((open().dueMs(1) - unused.dueMs(1)) * 60) / 1000
  expect(ticksApart).toBeCloseTo(Math.round(ticksApart))
})

describe('batches are spread over their period', () => {
  /** The most rooms whose batches are due within the same tick of the period. */
  function largestCrowd({ rooms }: LoadedProcess): number {
    const slots = rooms.map(({ handle }) => Math.floor(((handle.dueMs(0) + 1_000.01) % 50) / (50 / 3)))
    return Math.max(...[0, 1, 2].map((slot) => slots.filter((other) => other === slot).length))
  }

  function server(count: number, apartMs = 0): LoadedProcess {
    const process = new LoadedProcess()
    process.open(count, { share: 0.7 }, apartMs)
    return process
  }

  it.each([
    [3, 0, 2],
    [24, 0, 9],
    [24, 50, 9],
    [60, 0, 22],
  ])('when %i rooms open %i ms apart', (count, apartMs, most) => {
    expect(largestCrowd(server(count, apartMs))).toBeLessThanOrEqual(most)
  })

  it('when new rooms replace those that have closed', () => {
    const process = server(48)
    const closed = process.rooms.filter(({ handle }) => handle.dueMs(1) % 50 < 25)
    for (const { handle } of closed) handle.remove()
    process.rooms = process.rooms.filter((room) => !closed.includes(room))
    process.open(closed.length, { share: 0.3 }, 50)
    expect(largestCrowd(process)).toBeLessThanOrEqual(18)
  })

  it('after a stall, and after a pause of all rooms', () => {
    const process = server(24)
    const { machine, loop, rooms } = process
    const slots = () => rooms.map(({ handle }) => ((handle.dueMs(0) + 1_000.01) % 50).toFixed(1))
    const before = slots()
    machine.pass(200)
    machine.work(310)
    machine.pass(500)
    expect(loop.lostPlayed.total).toBeGreaterThan(24 * 12)
    expect(slots()).toEqual(before)
    loop.pause()
    machine.pass(777)
    loop.release()
    expect(slots()).toEqual(before)
  })

  it('when rooms resume at once, each within one period', () => {
    const process = new LoadedProcess()
    process.machine.pass(5_000)
    for (let n = 0; n < 24; n++) {
      const room = new LoadedRoom(process, { share: 0.03 }, { tickZeroMs: 0.7 * n, nextTick: 1 })
      process.rooms.push(room)
      const skipped = room.handle.open(true)
      expect(room.handle.dueMs(1)).toBeCloseTo(0.7 * n + ((skipped + 1) * 50) / 3)
      expect(room.handle.dueMs(1) - process.machine.nowMs()).toBeLessThan(50.01)
    }
    expect(largestCrowd(process)).toBeLessThanOrEqual(9)
  })
})
