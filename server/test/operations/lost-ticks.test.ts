/** Tests what a server says about lost ticks: to load balancers, in metrics and logs, and to the doctor. */
import { expect, it } from 'vitest'
import { checkReadiness, troubleIn } from '../../src/doctor/query-running-server.ts'
import { RoomHost } from '../../src/host/room-host.ts'
import { tickHealthOf } from '../../src/host/tick-health.ts'
import type { LogLine } from '../../src/log/log-line.ts'
import { notReady, readyText } from '../../src/operations/health-route.ts'
import { STRAINED_LOAD } from '../../src/tick/reported-load.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { BusyMachine } from '../tick/busy-machine.ts'

function answerOf({ runner }: RoomHost<Walkers>, hasCalmOthers?: boolean): string {
  const source = {
    ...tickHealthOf(runner),
    phase: 'serving',
    connections: 0,
    maxConnections: 100,
    hasCalmOthers,
  } as const
  const reason = notReady(source)
  return reason === undefined ? `200 ${readyText(source, true)}` : `503 ${reason}`
}

/** One played room, beside three empty ones. */
function playedServer() {
  const server = new TestServer(walkers, { ...walkerRules, onTick: () => {} })
  const player = server.join()
  for (let n = 0; n < 3; n++) server.host.runner.openRoom(`empty-${n}`, { created: { mode: 'duel' } })
  /** Lets seconds pass, in each of which the process stands still once. Returns the status after each. */
  const seconds = (count: number, stallMs: number): string[] =>
    Array.from({ length: count }, () => {
      server.spentMs += stallMs
      server.play([player], Math.round(0.06 * Math.max(0, 1000 - stallMs)) + 1)
      return answerOf(server.host).slice(0, 3)
    })
  return { server, seconds }
}

it('a server whose played room keeps losing ticks is not ready, although most of its rooms are empty', () => {
  const { server, seconds } = playedServer()
  seconds(10, 0)
  expect(answerOf(server.host)).toBe('200 ready')
  seconds(5, 400)
  expect(answerOf(server.host)).toMatch(/^503 overloaded: played rooms lost 1\d % of their ticks in the last 10 s$/)
  expect(server.host.runner.load).toBe(STRAINED_LOAD)

  const lastShard = answerOf(server.host, false)
  expect(lastShard).toMatch(/^200 ready, but overloaded: played rooms lost .*, and no other shard has time$/)
  expect(checkReadiness('', troubleIn(lastShard.slice(4)))).toMatchObject({ level: 'warning', code: 'BUSY' })
})

it('a single stall leaves a server ready, however long it is', () => {
  const { server, seconds } = playedServer()
  expect(new Set([...seconds(3, 0), ...seconds(1, 4_000), ...seconds(12, 0)])).toEqual(new Set(['200']))
  expect(server.host.counts.play.skippedTicks).toBeGreaterThan(200)
})

it('readiness changes once in each direction while the loss swings around its threshold', { tags: ['long'] }, () => {
  const { seconds } = playedServer()
  const statuses = seconds(10, 0)
  for (let n = 0; n < 3; n++) statuses.push(...seconds(4, 250), ...seconds(8, 0))
  statuses.push(...seconds(5, 0))
  expect(statuses.filter((status, at) => status !== statuses[at - 1])).toEqual(['200', '503', '200'])
})

it('a server whose empty rooms lose ticks stays ready and says so, and these rooms still run timers and end', () => {
  const machine = new BusyMachine()
  const lines: LogLine[] = []
  let timersRun = 0
  const host = new RoomHost<Walkers>(
    walkers,
    {
      ...walkerRules,
      onCreate: (room) => void room.schedule('count', 500),
      timers: { count: () => void timersRun++ },
      onTick: () => machine.work(20),
    },
    { timer: machine, seed: 1, log: (line) => lines.push(line) },
  )
  for (let n = 0; n < 10; n++) host.runner.openRoom(`empty-${n}`)
  machine.pass(8_000)
  const answer = answerOf(host)
  expect(answer).toMatch(/^200 ready, but empty rooms lost \d+ % of their ticks in the last 10 s$/)
  expect(checkReadiness('', troubleIn(answer.slice(4))).remedy).toContain('--room-idle-ms')
  expect(host.runner.load).toBeLessThan(STRAINED_LOAD)
  expect(host.counts.play.skippedTicks).toBe(0)
  expect(host.counts.emptyTicksSkipped).toBeGreaterThan(2_000)
  machine.pass(20_000)
  expect([timersRun, host.stats.rooms, host.counts.play.skippedTicks]).toEqual([10, 0, 0])
  expect(lines.filter(({ event }) => event === 'timeline-shifted')).toEqual([])
  expect(lines.filter(({ event }) => event === 'empty-rooms-slow')).toHaveLength(1)
  expect(answerOf(host)).toBe('200 ready')
})
