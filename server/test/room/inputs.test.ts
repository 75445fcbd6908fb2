import { describe, expect, it } from 'vitest'
import type { RawClient } from '../raw-client.ts'
import { TestServer } from '../raw-client.ts'
import { makeWalkers, type Trace, type Walkers, walkerRules } from '../test-game.ts'

const RIGHT = [127] as const
const STILL = [0] as const
const TICK_MS = 1000 / 60
/** The server does not run a late input in its own tick. */
const NO_WAIT = { maxInputWaitMs: 0 }

function setUp(options = {}) {
  const trace: Trace = { presses: [], throwAt: -1 }
  const suspicions: string[] = []
  const rules = {
    ...walkerRules,
    onSuspicion: (_r: unknown, _p: unknown, what: { kind: string }) => suspicions.push(what.kind),
  }
  const server = new TestServer<Walkers>(makeWalkers(trace), rules, options)
  const client = server.join()
  server.play([client], 10)
  const room = () => server.host.rooms.get('main')
  const walker = () => room()?.world.walker.at(0)
  const tick = () => server.run(TICK_MS)
  return { server, client, trace, suspicions, room, walker, tick }
}

const lateOf = (client: RawClient) => client.heads.reduce((sum, { lateInputs }) => sum + lateInputs, 0)

describe('the inputs of a player', () => {
  it('are used one per tick, however many are sent, so that no player moves faster than others', () => {
    const { server, client, walker } = setUp()
    const from = walker()?.x ?? 0
    for (let n = 0; n < 30; n++) {
      const next = server.nextTick(client)
      for (let again = 0; again < 5; again++) client.input(next, RIGHT)
      if (n === 0) for (let ahead = 1; ahead < 60; ahead++) client.input(next + ahead, RIGHT)
      server.run(TICK_MS)
    }
    expect((walker()?.x ?? 0) - from).toBeCloseTo(30, 5)
  })

  it('are repeated for 150 ms if the next ones are missing, then released', () => {
    const { server, client, walker } = setUp()
    server.play([client], 5, RIGHT)
    const from = walker()?.x ?? 0
    for (let n = 0; n < 30; n++) server.run(TICK_MS)
    expect((walker()?.x ?? 0) - from).toBeCloseTo(9, 5)
  })

  it('take effect even if each arrives a little late', () => {
    const { server, client, walker } = setUp(NO_WAIT)
    const from = walker()?.x ?? 0
    for (let n = 0; n < 40; n++) {
      client.input(server.nextTick(client) - 2, RIGHT)
      server.run(TICK_MS)
    }
    expect((walker()?.x ?? 0) - from).toBeGreaterThan(35)
    expect(lateOf(client)).toBeGreaterThan(30)
  })

  it('add no latency after a burst', () => {
    const { server, client, walker } = setUp()
    const first = server.nextTick(client)
    for (let n = 0; n < 20; n++) server.run(TICK_MS)
    for (let tick = first; tick < first + 20; tick++) client.input(tick, RIGHT)
    client.input(server.nextTick(client), STILL)
    server.run(TICK_MS)
    const stopped = walker()?.x ?? 0
    server.play([client], 5, STILL)
    expect(walker()?.x).toBe(stopped)
  })

  it('are acknowledged in the frame head: which were used, how early they arrived, how many were late', () => {
    const { server, client } = setUp(NO_WAIT)
    server.play([client], 30)
    const head = client.heads.at(-1)
    expect(head?.usedCount).toBe(3)
    expect(head?.usedMask).toBe(7)
    expect(head?.lateInputs).toBe(0)
    expect(head?.marginMs).toBeGreaterThan(0)
    expect(head?.marginMs).toBeLessThanOrEqual(TICK_MS)
    const before = client.heads.length
    const skipped = server.nextTick(client)
    server.run(TICK_MS)
    client.input(skipped, STILL)
    server.play([client], 6)
    const told = client.heads.slice(before)
    expect(told.reduce((sum, { lateInputs }) => sum + lateInputs, 0)).toBe(1)
    expect(told.some(({ usedMask }) => usedMask !== 7)).toBe(true)
    expect(Math.min(...told.map(({ marginMs }) => (Number.isNaN(marginMs) ? 0 : marginMs)))).toBeLessThan(0)
  })

  it('report no margin if the server reads them after their tick was due, but still uses them', () => {
    const { server, client, walker } = setUp()
    server.run(100)
    const [from, before] = [walker()?.x ?? 0, client.heads.length]
    server.spentMs = 2 * TICK_MS
    client.input(server.nextTick(client), RIGHT)
    server.run(100)
    const told = client.heads.slice(before)
    expect(walker()?.x).toBeGreaterThan(from)
    expect(told.length).toBeGreaterThan(0)
    expect(told.filter(({ marginMs, lateInputs }) => !Number.isNaN(marginMs) || lateInputs > 0)).toEqual([])
  })

  it('that arrive at once after a stall do not change how early inputs usually arrive', () => {
    const { server, client, room } = setUp()
    server.play([client], 60)
    const usualMs = room()?.players.get(1)?.stats.marginMs ?? 0
    const last = server.nextTick(client)
    for (let n = 0; n < 75; n++) server.run(TICK_MS)
    // After a stall of 17 ticks, all inputs of the client arrive at once.
    for (let tick = last + 17; tick <= server.nextTick(client); tick++) client.input(tick, STILL)
    server.play([client], 10)
    expect(Math.abs((room()?.players.get(1)?.stats.marginMs ?? 0) - usualMs)).toBeLessThan(10)
  })

  it('that are far too early are counted and ignored', () => {
    const { server, client, room, walker } = setUp()
    const from = walker()?.x
    client.input(server.nextTick(client) + 5_000, RIGHT)
    server.run(100)
    expect(room()?.players.get(1)?.stats.ignoredInputs).toBe(1)
    expect(walker()?.x).toBe(from)
  })
})

describe('a press', () => {
  it('in time is applied in its tick, once', () => {
    const { server, client, trace } = setUp()
    const tick = server.nextTick(client)
    client.input(tick, STILL, [1])
    server.run(TICK_MS)
    server.play([client], 20)
    expect(trace.presses).toMatchObject([{ tick, count: 1 }])
  })

  it('that arrives late is applied once, at the next tick', () => {
    const { server, client, trace } = setUp(NO_WAIT)
    const meant = server.nextTick(client)
    for (let n = 0; n < 6; n++) server.run(TICK_MS)
    client.input(meant, STILL, [1])
    const applied = server.nextTick(client)
    server.run(TICK_MS)
    server.play([client], 20)
    expect(trace.presses).toMatchObject([{ tick: applied, count: 1 }])
  })

  it('that arrives with a later input is not applied again when the delayed input arrives', () => {
    const { server, client, trace } = setUp()
    const lost = server.nextTick(client)
    server.run(TICK_MS)
    client.input(lost + 1, STILL, [1])
    server.run(TICK_MS)
    client.input(lost, STILL)
    server.play([client], 10)
    expect(trace.presses).toHaveLength(1)
  })

  it('that arrives too late is refused, counted and reported once, and the next press is applied', () => {
    const { server, client, trace, suspicions, room } = setUp(NO_WAIT)
    const meant = server.nextTick(client)
    for (let n = 0; n < 40; n++) server.run(TICK_MS)
    client.input(meant, STILL, [2])
    server.run(TICK_MS)
    server.play([client], 10)
    expect(trace.presses).toEqual([])
    expect(client.heads.reduce((sum, { refusedPresses }) => sum + refusedPresses, 0)).toBe(2)
    expect(room()?.players.get(1)?.stats.refusedPresses).toBe(2)
    expect(suspicions).toEqual(['press-refused'])
    client.input(server.nextTick(client), STILL, [1])
    server.run(TICK_MS)
    server.play([client], 10)
    expect(trace.presses).toMatchObject([{ count: 1 }])
  })

  it('in a burst of inputs is applied soon, and none twice', () => {
    const { server, client, trace } = setUp()
    const first = server.nextTick(client)
    for (let n = 0; n < 12; n++) server.run(TICK_MS)
    for (let n = 0; n < 12; n++) client.input(first + n, STILL, [n % 3 === 0 ? 1 : 0])
    const resumed = server.nextTick(client)
    server.play([client], 20)
    expect(trace.presses.reduce((sum, { count }) => sum + count, 0)).toBe(4)
    expect(trace.presses.at(-1)?.tick).toBeLessThan(resumed + 4)
  })

  it('is refused if the counter rises by a hundred at once', () => {
    const { server, client, trace, suspicions } = setUp()
    client.input(server.nextTick(client), STILL, [100])
    server.run(TICK_MS)
    server.play([client], 5)
    expect(trace.presses).toEqual([])
    expect(suspicions).toContain('press-refused')
  })
})

describe('the view stamp of a press', () => {
  let rival: RawClient
  /** Plays for two seconds, so that the server can measure the client's delay. */
  function warm() {
    const all = setUp()
    const { server, client, trace, room } = all
    // A client predicts its own walker, so only a rival's is rewound to the stamp.
    rival = server.join()
    const target = room()?.world.walker.ownedBy(2)
    trace.target = target?.id
    client.interpolationDelayMs = 100
    for (let n = 0; n < 120; n++) step(server, client)
    return { ...all, target }
  }
  function stampAt(client: RawClient, view: number): [number, number, number] {
    const ticks = client.heads.map(({ tick }) => tick)
    const older = ticks.findLast((tick) => tick <= view) ?? 0
    const newer = ticks.find((tick) => tick > view)
    if (newer === undefined) return [older, older, Math.floor(view - older)]
    return [older, newer, Math.round(((view - older) * 256) / (newer - older))]
  }
  function step(server: TestServer<Walkers>, client: RawClient, presses: number[] = [], shiftTicks = 0): number {
    const tick = server.nextTick(client)
    // The client's screen shows the match as it was 6 ticks (100 ms) ago.
    const view = tick - 1 - 6 + shiftTicks
    client.input(tick, RIGHT, presses, stampAt(client, view))
    rival.input(tick, RIGHT)
    server.run(TICK_MS)
    return view
  }

  it('that is possible is used to judge the shot', () => {
    const { server, client, trace, room, target } = warm()
    const view = step(server, client, [1])
    expect(room()?.players.get(1)?.stats.clampedStamps).toBe(0)
    // The walker moves one unit per tick. So its position tells which tick the server used to judge the shot.
    const { tick = 0, seen = 0 } = trace.presses[0] ?? {}
    const now = target?.x ?? 0
    expect(now - seen).toBeCloseTo(tick - view, 1)
  })

  it('that is too old is clamped, counted and reported to the game', () => {
    const { server, client, trace, suspicions, room, target } = warm()
    step(server, client, [1], -15)
    expect(room()?.players.get(1)?.stats.clampedStamps).toBeGreaterThan(0)
    expect(suspicions).toContain('stamp-clamped')
    const now = target?.x ?? 0
    const back = now - (trace.presses[0]?.seen ?? 0)
    expect(back).toBeGreaterThan(6)
    expect(back).toBeLessThan(12)
  })

  it('that is newer than expected is believed, because the client was sent those snapshots', () => {
    const { server, client, room } = warm()
    step(server, client, [1], 4.5)
    expect(room()?.players.get(1)?.stats.clampedStamps).toBe(0)
  })

  it('that lies in the future is clamped', () => {
    const { server, client, room } = warm()
    step(server, client, [1], 9)
    expect(room()?.players.get(1)?.stats.clampedStamps).toBeGreaterThan(0)
  })

  it('is accepted after a stall of the uplink', () => {
    const { server, client, trace, room } = warm()
    const first = server.nextTick(client)
    const held: (() => void)[] = []
    for (let n = 0; n < 15; n++) {
      const tick = first + n
      const stamp = stampAt(client, tick - 7)
      held.push(() => client.input(tick, RIGHT, [n === 3 ? 1 : 0], stamp))
      server.run(TICK_MS)
    }
    for (const send of held) send()
    for (let n = 0; n < 10; n++) step(server, client)
    expect(trace.presses).toHaveLength(1)
    expect(room()?.players.get(1)?.stats.clampedStamps).toBe(0)
  })
})
