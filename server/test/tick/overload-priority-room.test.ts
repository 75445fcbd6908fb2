/** Tests which wake-ups the tick loop calls urgent, in virtual time. */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { type TickedRoom, TickLoop } from '../../src/tick/tick-loop.ts'

interface Room extends TickedRoom {
  players: number
  /** For each tick: whether its wake-up was urgent. */
  urgent: boolean[]
}

function serverProcess() {
  const scheduler = new VirtualScheduler()
  let isUrgentNow = false
  const wakeAt = (timeMs: number, run: () => void, isUrgent = false) =>
    scheduler.at(timeMs, () => {
      isUrgentNow = isUrgent
      run()
    })
  const loop = new TickLoop(
    { nowMs: () => scheduler.now(), wakeAt },
    { onFailure: () => {}, playersOf: (room) => (room as Room).players },
  )
  const add = (players: number) => {
    const room: Room = { players, urgent: [], tick: () => void room.urgent.push(isUrgentNow), timelineShifted() {} }
    return { room, handle: loop.add(room, 60) }
  }
  return { add, pass: (ms: number) => scheduler.runUntil(scheduler.now() + ms) }
}

const lately = ({ room }: { room: Room }) => new Set(room.urgent.slice(-30))

it('a full room keeps punctual ticks at a moment of its own when many rooms with one player are opened', () => {
  const { add, pass } = serverProcess()
  const full = add(20)
  pass(1_000)
  const flood = Array.from({ length: 40 }, () => add(1))
  pass(2_000)
  expect(lately(full)).toEqual(new Set([true]))
  for (const small of flood) expect(lately(small)).toEqual(new Set([false]))
})

it.each([5, 8, 20])('no wake-up is urgent among %i rooms of about the same size', (length) => {
  const { add, pass } = serverProcess()
  const rooms = Array.from({ length }, (_, n) => add(16 - (n % 3)))
  pass(2_000)
  for (const room of rooms) expect(lately(room)).toEqual(new Set([false]))
})

it.each([
  [3, 16],
  [7, 12],
])('a room of 16 is preferred beside %i rooms of %i', (others, players) => {
  const { add, pass } = serverProcess()
  const rooms = [add(16), ...Array.from({ length: others }, () => add(players))]
  pass(2_000)
  expect(rooms.some((one) => one.room.players === 16 && lately(one).has(true))).toBe(true)
})

it('the next fullest room is preferred when the fullest one empties or ends', () => {
  const { add, pass } = serverProcess()
  const [first, second, third] = [add(20), add(10), add(5)]
  pass(2_000)
  first.room.players = 0
  pass(2_000)
  expect([lately(first), lately(second)]).toEqual([new Set([false]), new Set([true])])
  second.handle.remove()
  pass(2_000)
  expect(lately(third)).toEqual(new Set([true]))
})
