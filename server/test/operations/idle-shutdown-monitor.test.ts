import { expect, it } from 'vitest'
import { type IdleServer, IdleShutdownMonitor } from '../../src/operations/idle-shutdown-monitor.ts'

const UNUSED = {
  connections: 0,
  seatsOfPeople: 0,
  size: 0,
  running: 0,
  isEmpty: true,
  isBusy: false,
  problem: undefined,
}

function watching(use: object, keepsMatches = false) {
  const state = { ...UNUSED, seats: 0, afterMs: undefined, ...use }
  const rooms = new Map([['main', { parts: { effects: state }, lifecycle: { calls: state } }]])
  const host = {
    stats: state,
    bots: state,
    runner: { rooms, unfinished: state },
  }
  const watch = new IdleShutdownMonitor(
    {
      host,
      keepsMatches,
      parking: state,
      saves: { database: state, outbox: state, unsavedRooms: 0 },
    } as unknown as IdleServer,
    100,
  )
  watch.maySleep(0)
  return { watch, state }
}

it.each([
  ['a client', 100, { connections: 1 }],
  ['a seat that a restart would lose', 100, { seatsOfPeople: 1 }],
  ['an effect', 0, { size: 1 }],
  ['an async hook', 0, { running: 1 }],
  ['the work of an ended room', 0, { isEmpty: false }],
  ['a call from the outbox', 0, { isBusy: true }],
  ['an outage of the database', 0, { problem: 'down' }],
])('%s keeps a server awake, and for %i ms more', (_name, ms, use) => {
  const { watch, state } = watching(use)
  expect(watch.maySleep(500)).toBe(false)
  Object.assign(state, UNUSED)
  expect([watch.maySleep(599), watch.maySleep(600)]).toEqual([ms === 0, true])
})

it('a seat in a kept match lets the server sleep, and a request restarts the wait', () => {
  const { watch } = watching({ seatsOfPeople: 1 }, true)
  expect(watch.maySleep(100)).toBe(true)
  watch.visited()
  expect([200, 299, 300].map((ms) => watch.maySleep(ms))).toEqual([false, false, true])
})

it("a parked player's seat lets the server sleep, but another player's does not", () => {
  expect([1, 2].map((seatsOfPeople) => watching({ seatsOfPeople, seats: 1 }).watch.maySleep(100))).toEqual([
    true,
    false,
  ])
})

it('parks clients by default, and an option wins', () => {
  const uses = [{}, { afterMs: 0 }, { afterMs: 7 }]
  expect(uses.map((use) => watching(use).state.afterMs)).toEqual([300, 0, 7])
})
