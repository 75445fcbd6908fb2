/** Tests that the simulated network causes the faults that other tests ask it for. */
import { expect, it } from 'vitest'
import { type Lane, SimulatedNetwork, type Weather } from './simulated-network.ts'
import { SimulatedProcess } from './simulated-process.ts'

const IDLE = { nextMs: Number.POSITIVE_INFINITY, tick: () => {} }
const upTo = (count: number) => Array.from({ length: count }, (_, number) => number)

function twoProcesses(weather: Weather = { delayMs: 1 }, seed = 1) {
  const network = new SimulatedNetwork({ weather, seed })
  const [a, b] = [new SimulatedProcess(network), new SimulatedProcess(network)]
  a.start(IDLE)
  b.start(IDLE)
  const [arrived, refused]: [number[], number[]] = [[], []]
  /** Sends numbered messages from a to b, one each millisecond, and waits a second more. */
  const send = (lane: Lane, count: number) => {
    for (const number of upTo(count)) {
      a.send(
        b,
        lane,
        () => arrived.push(number),
        () => refused.push(number),
      )
      network.run(1)
    }
    network.run(1_000)
    return arrived
  }
  return { network, a, b, send, arrived, refused }
}

it('datagrams are lost, duplicated and reordered, in the same way for the same seed', () => {
  const weather = { delayMs: 1, loss: 0.2, duplicate: 0.1, reorder: 0.1 }
  const arrived = twoProcesses(weather).send('datagram', 2_000)
  const different = new Set(arrived).size
  expect(different / 2_000).toBeCloseTo(0.8, 1)
  expect(arrived.length / different).toBeCloseTo(1.1, 1)
  expect([...new Set(arrived)]).not.toEqual([...new Set(arrived)].sort((x, y) => x - y))
  expect(twoProcesses(weather).send('datagram', 2_000)).toEqual(arrived)
  expect(twoProcesses(weather, 2).send('datagram', 2_000)).not.toEqual(arrived)
})

it('losses come in bursts of the given mean length', () => {
  const arrived = twoProcesses({ delayMs: 1, loss: 0.2, lossBurst: 3 }).send('datagram', 10_000)
  const bursts = arrived.filter((number, at) => number !== (arrived[at - 1] ?? -1) + 1).length
  expect(arrived.length / 10_000).toBeCloseTo(0.8, 1)
  expect((10_000 - arrived.length) / bursts).toBeCloseTo(3, 0)
})

it('a stream delivers each message once and in order, unless it breaks', () => {
  const { network, send, arrived } = twoProcesses({ delayMs: 1, spreadMs: 50, loss: 0.3, duplicate: 0.3 })
  send('stream', 100)
  network.run(7_000)
  expect(arrived).toEqual(upTo(100))
  const rest = twoProcesses({ delayMs: 5, breaks: 0.05 }).send('stream', 1_000)
  expect(rest.length).toBeLessThan(900)
  expect(rest).toEqual([...new Set(rest)].sort((x, y) => x - y))
})

it.each([
  [2_000, [0]],
  [20_000, []],
])('after a cut of the way back for %i ms, a stream has delivered %j', (cutMs, expected) => {
  const { network, send, arrived } = twoProcesses()
  network.cut(1, 0)
  expect(send('stream', 1)).toEqual([])
  network.run(cutMs)
  network.mend(1, 0)
  network.run(5_000)
  expect(arrived).toEqual(expected)
})

it.each([
  ['kill', [0]],
  ['silence', []],
] as const)('after %s, a process gets nothing, and the refused messages are %j', (end, expected) => {
  const { b, send, refused } = twoProcesses()
  b[end]()
  expect([send('stream', 1), refused]).toEqual([[], expected])
})

it('a process ticks by its own clock, and its timers and messages wait while it stalls', () => {
  const { network, b, send, arrived } = twoProcesses()
  const ticks: number[] = []
  b.rate = 2
  b.start({
    get nextMs() {
      return (ticks.at(-1) ?? 0) + 100
    },
    tick: (nowMs) => ticks.push(nowMs),
  })
  network.run(100)
  b.stall(2_000)
  expect(send('datagram', 2)).toEqual([])
  network.run(1_000)
  expect(arrived).toEqual([0, 1])
  expect(ticks).toEqual([100, 200, 4_200])
})
