import { expect, it } from 'vitest'
import { SnapshotExtras } from '../../src/tick/snapshot-extras.ts'
import { BusyServer } from '../host/busy-server.ts'

/** A process with ten rooms, of which `lossy` take `cost` times as long with extras. Returns the seconds at which that switches. */
function switches(seconds: number, busyAt: (second: number) => number, { lossy = 10, cost = 1.9, limit = 0.8 } = {}) {
  const extras = new SnapshotExtras()
  const times: number[] = []
  for (let second = 0; second < seconds; second += 0.25) {
    const { areAllowed } = extras
    for (let room = 0; room < 10; room++) extras.countBatch(room < lossy)
    extras.look(1000 * second, busyAt(second) * (areAllowed ? 1 + ((cost - 1) * lossy) / 10 : 1), limit, false)
    if (extras.areAllowed !== areAllowed) times.push(Math.round(second))
  }
  return times
}

it.each([0.4, 0.8, 1])('extras switch at most once under any steady load, with a limit of %d', (limit) => {
  for (let busy = 0.02; busy < 1; busy += 0.02)
    expect(switches(60, () => busy, { limit })).toEqual(1.9 * busy < (limit === 0.4 ? 0.25 : 0.5) ? [] : [1])
})

it('extras return after a peak if the process has time for the rooms that want them', () => {
  const busyAt = (second: number) => (second < 10 ? 0.7 : 0.3)
  expect([1, 10].map((lossy) => switches(60, busyAt, { lossy }))).toEqual([[1, 15], [1]])
})

it('extras that cost more than expected return ever more rarely', () => {
  const returns = switches(1_000, () => 0.15, { cost: 4 }).filter((_second, n) => n % 2 === 1)
  expect(returns).toEqual([6, 16, 37, 78, 159, 319, 640, 961])
})

it('a server keeps its extras through a stall, and gives them up before it refuses anyone', async () => {
  const busy = new BusyServer(200)
  const { host } = busy.server
  const { extras } = host.runner.loop
  busy.rush(40)
  await busy.run(1_000)
  busy.stoodMs += 600
  await busy.run(1_500)
  expect(extras.areAllowed).toBe(true)
  busy.taken = 1
  await busy.run(750)
  expect(extras.areAllowed).toBe(false)
  busy.taken = 0.3
  busy.rush(1)
  await busy.run(750)
  expect(host.stats.players).toBe(41)
})
