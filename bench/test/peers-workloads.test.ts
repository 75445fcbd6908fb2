/** Tests the parts of the workloads of `peers` that play and judge: the hands, the check of acts, and the table. */
import { defineGame } from '@tickmesh/shared'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { TickMeter } from '../src/harness/tick-meter.ts'
import { FLOATS_PER_PLAYER, HandWrittenRooms } from '../src/load/hand-written-rooms.ts'
import { Driver, isNews } from '../src/peers/driving/driver.ts'
import { DEFAULT_RATES } from '../src/peers/driving/rates.ts'
import { writeInput } from '../src/peers/hand-written-format.ts'
import { run } from '../src/peers/peers.ts'
import { ActionMonitor } from '../src/peers/workloads/action-monitor.ts'
import { combinedCost, costOf } from '../src/peers/workloads/cost.ts'
import { costRowOf, costTable } from '../src/peers/workloads/cost-table.ts'
import type { Pass, PlayersFigures } from '../src/peers/workloads/players.ts'

describe('the check of acts', () => {
  it('measures the time until each other player has a state that counts the act', () => {
    const watch = new ActionMonitor(3)
    watch.acted(0, 100)
    watch.saw(0, 1, 105)
    watch.saw(1, 1, 120)
    watch.acted(1, 200)
    watch.saw(2, 2, 230)
    expect(watch.isAllSeen).toBe(false)
    expect(watch.between(0, 300)).toEqual({ acts: 2, agesMs: [20, 130, 30], unseen: 1 })
    expect(watch.between(0, 200)).toEqual({ acts: 1, agesMs: [20, 130], unseen: 0 })
    watch.saw(0, 2, 240)
    watch.saw(1, 2, 240)
    expect(watch.isAllSeen).toBe(true)
  })
})

describe('the players who drive', () => {
  /** The inputs of one minute. */
  function inputs(readsPerSecond: number) {
    const driver = new Driver(7, 60, 0)
    return Array.from({ length: 60 * readsPerSecond + 1 }, (_, read) => driver.read((1000 * read) / readsPerSecond))
  }

  it('have the rates of a game that sets none', () => {
    const { tickRate, snapshotRate } = defineGame({ id: 'plain', input: {}, entities: {} })
    expect(DEFAULT_RATES).toEqual({ ticks: tickRate, states: snapshotRate })
  })

  it('change each input', () => {
    expect(inputs(60).filter((input, at, all) => isNews(input, all[at - 1] ?? input))).toHaveLength(3600)
  })

  it('dash equally often, however often a client reads them', () => {
    const dashes = (readsPerSecond: number) => inputs(readsPerSecond).filter(({ dash }) => dash).length
    expect(dashes(20)).toBeGreaterThan(3)
    expect(dashes(144)).toBe(dashes(20))
  })
})

it('a hand-written room with fewer states than ticks sends only changed players, and all after a join', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const rooms = new HandWrittenRooms(50, new TickMeter(20), 10)
  const sentIds: number[][] = []
  function send(state: Buffer): void {
    const length = (state.length - 8) / (4 * FLOATS_PER_PLAYER)
    sentIds.push(Array.from({ length }, (_, row) => state.readFloatLE(8 + 4 * FLOATS_PER_PLAYER * row)))
  }
  rooms.join('den', { send })
  const second = rooms.join('den', { send() {} })
  vi.advanceTimersByTime(190)
  second.read(writeInput(1, { x: 1, y: 0, aim: 0, fire: false, dash: false }))
  vi.advanceTimersByTime(100)
  rooms.join('den', { send() {} })
  vi.advanceTimersByTime(100)
  expect(sentIds).toEqual([[1, 2], [], [2], [1, 2, 3]])
})

const DICE = { playersPerRoom: 4, acts: 'rolls' }
const DRIVING = { playersPerRoom: 4, acts: 'dashes', rates: DEFAULT_RATES }
const LOAD = { rooms: 25, rollMs: 2500, link: undefined }

/** Ten seconds of 100 players in which nothing is missing. */
function cost(
  changes: Partial<PlayersFigures> = {},
  workload = DICE,
  cpuMicros = 100_000,
  clientTicks = 60_000,
  pass: Pass = 'both',
) {
  const wallMs = 10_000
  const counts = { cpuMicros: 50_000, bytesDown: 7000, bytesUp: 2000, states: 20_000, acts: 100, unseen: 0 }
  const played = {
    wallMs,
    ...counts,
    busyShare: 0.2,
    onWebRtc: 0,
    agesMs: [10, 20, 40],
    lateInputs: 0,
    timings: [],
    failure: undefined,
    ...changes,
  }
  return costOf(workload, { ...LOAD, pass }, { wallMs, cpuMicros, clientTicks, rssMb: 80 }, played)
}

describe('the verdict on a workload', () => {
  it('gives the figures for one player and one second', () => {
    const figures = { serverMicros: 100, clientMicros: 50, bytesDown: 7, bytesUp: 2, ageP50Ms: 20, problem: undefined }
    expect(cost()).toMatchObject(figures)
    expect(cost({}, DRIVING)).toMatchObject(figures)
  })

  it('names what is wrong', () => {
    expect(cost({ failure: 'kicked' }).problem).toBe('a connection ended: kicked')
    expect(cost({ unseen: 1 }).problem).toBe('rolls not seen')
    expect(cost({ acts: 0 }, DRIVING).problem).toBe('dashes not seen')
    expect(cost({ agesMs: [251] }).problem).toBe('rolls late')
    expect(cost({ acts: 94 }).problem).toBe('rolls missing')
    expect(cost({}, DRIVING, 100_000, 56_000).problem).toBe('ticks missing')
    expect(cost({ states: 18_000 }, DRIVING).problem).toBe('states missing')
    expect(cost({ onWebRtc: 2 }, DRIVING).problem).toBe('2 players switched to WebRTC')
  })

  const passOf = (pass: Pass, changes: Partial<PlayersFigures>, cpuMicros = 100_000) =>
    cost(changes, DRIVING, cpuMicros, 60_000, pass)

  it('blames its own clients if they are saturated, and sooner while they measure latency', () => {
    expect(passOf('server', { busyShare: 0.9 }).problem).toBeUndefined()
    expect(passOf('server', { busyShare: 0.99, agesMs: [900] }).problem).toMatch(/clients are the bottleneck.* 99 %/)
    expect(passOf('clients', { busyShare: 0.6 }).problem).toMatch(/clients are the bottleneck/)
  })

  it("takes the server's figures from the full load, and latency from the clients' own pass", () => {
    const full = passOf('server', { agesMs: [300], cpuMicros: 90_000 })
    const few = passOf('clients', { bytesDown: 1 }, 900_000)
    const expected = { serverMicros: 100, bytesDown: 7, clientMicros: 50, ageP50Ms: 20, problem: undefined }
    expect(combinedCost(full, few)).toMatchObject(expected)
    expect(combinedCost(passOf('server', { unseen: 1 }), few).problem).toBe('dashes not seen')
    expect(combinedCost(full, passOf('clients', { unseen: 1 })).problem).toBe('dashes not seen')
  })
})

it('the table of a workload shows each ratio beside its goal, and says which goals are missed', () => {
  const entry = (id: string) => ({ id, title: id, against: 'peer' })
  const ours = cost({}, DICE, 120_000)
  const all = [
    { entry: entry('peer'), rounds: [cost()] },
    { entry: { ...entry('ours'), serverGoal: 1, clientGoal: 3 }, rounds: [ours] },
    { entry: entry('broken'), rounds: ['cannot start'] },
  ]
  const rows = all.map((measured) => costRowOf(measured, all))
  expect(costTable(rows, 'rolls').replaceAll(/ +/g, ' ').split('\n').slice(2)).toEqual([
    '| peer | 100 | peer | 1.00 | 50 | 1.00 | 7.0 | 2.0 | 20 | 40 | passes |',
    '| ours | 120 | peer | 1.20 (goal 1, missed) | 50 | 1.00 (goal 3) | 7.0 | 2.0 | 20 | 40 | passes |',
    '| broken | - | peer | - | - | - | - | - | - | - | fails in 1 of 1: cannot start |',
  ])
})

it('a failed round enters no median or ratio, but its unseen acts count', () => {
  const failed = cost({ unseen: 1 }, DICE, 1000)
  const all = [
    { entry: { id: 'a', title: 'a', against: 'b' }, rounds: [failed, failed, cost({}, DICE, 200_000)] },
    { entry: { id: 'b', title: 'b', against: 'a' }, rounds: [cost(), cost(), cost()] },
  ]
  expect(all.map((measured) => costRowOf(measured, all))).toMatchObject([
    { serverMicros: 200, serverRatio: { value: 2 }, actsUnseen: 2 },
    { serverMicros: 100, serverRatio: { value: 0.5 } },
  ])
})

it('refuses an unknown workload or server, and an option of another workload', async () => {
  const problem = (args: string) => expect(async () => run(args.split(' '))).rejects
  await problem('--workload chess').toThrow('busy, waiting, defaults')
  await problem('--workload waiting --only tickmesh-ws').toThrow('tickmesh-60')
  await problem('--workload waiting --hz 60').toThrow('--hz does not apply')
  await problem('--roll-seconds=2').toThrow('--roll-seconds does not apply')
})
