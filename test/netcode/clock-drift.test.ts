/** What players, rules and the log learn when the server's clock and a client's run at different speeds. */
import type { LogLine, Suspicion } from '@tickmesh/server'
import { axis, defineGame, fixed } from '@tickmesh/shared'
import { type Link, packControl, type ShapeOf } from '@tickmesh/shared/internal'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

const game = defineGame({
  id: 'drift',
  input: { side: axis() },
  entities: {
    runner: {
      fields: { x: fixed(-1, 1, 1 / 64) },
      step(runner, { side }, ctx) {
        ctx.seenBy(runner)
        runner.x = side
      },
    },
  },
})

function driftRig() {
  const lines: LogLine[] = []
  const suspicions: Suspicion[] = []
  const lab = new Lab<ShapeOf<typeof game>>({
    game,
    seed: 1,
    development: false,
    log: (line) => line.event.includes('clock') && lines.push(line),
    rules: {
      onJoin: (room, { seat }) => void room.spawn('runner', { owner: seat }),
      onSuspicion: (_room, _player, what) => void suspicions.push(what),
    },
  })
  const host = lab.clientHost()
  const accept = lab.host.accept.bind(lab.host)
  /** The server's clock runs `driftPct` faster than this client's. */
  async function join(driftPct: number, address: string) {
    const rate = 1 + driftPct / 100
    const links: Link[] = []
    const path = { rttMs: 4 }
    lab.clientHost = () => ({ ...host, now: () => host.now() / rate, at: (ms, run) => host.at(ms * rate + 0.001, run) })
    lab.host.accept = (link) => accept(link, { address })
    const room = await lab.join({
      path,
      redials: () => path,
      sample: () => ({ side: Math.sin(host.now() / 100) }),
      tapClient(link) {
        links.unshift(link)
        return link
      },
    })
    const claim = (drift: unknown) => links[0]?.send('reliable', packControl({ t: 'ping', id: 0, drift }))
    return { room, claim, cut: () => links[0]?.close({ code: 'CONNECTION_LOST', message: 'cut' }) }
  }
  return { lab, lines, suspicions, join, events: () => lines.map(({ event }) => event) }
}

it('a fast server clock is named by the clients, the log and the suspicions, also after a reconnect', async () => {
  const { lab, lines, suspicions, join } = driftRig()
  const players = [await join(3, 'a'), await join(3, 'b')]
  await lab.run(10_000)
  expect(players.map(({ room }) => room.debug.clockDriftPct)).toEqual([3, 3])
  expect(lines).toHaveLength(2)
  expect(lines[1]).toMatchObject({ level: 'warn', event: 'server-clock-drift', room: 'main' })
  expect(lines[1]?.message).toContain('3 % faster than its own (2 of 2 addresses')
  for (const { cut } of players) cut()
  await lab.run(2_000)
  suspicions.length = 0
  await lab.run(15_000)
  expect(players.map(({ room }) => room.stats.reconnects)).toEqual([1, 1])
  expect(new Set(suspicions.map((what) => what.claimedClockDriftPct))).toEqual(new Set([3]))
})

it.each([
  ['a slow server', [-7, -7, 0], 'abc', 'server-clock-drift'],
  ['a lone client', [7], 'a', 'clock-drift'],
  ['three tabs of one device', [7, 7, 7, 0], 'aaab', 'clock-drift'],
  ['clients that contradict each other', [7, -7], 'ab', 'clock-drift'],
  ['half of the clients', [7, 7, 0, 0], 'abcd', 'clock-drift'],
  ['good clocks', [0.1, -0.1], 'ab', undefined],
])(
  'the log blames the server only if most addresses agree: %s',
  { tags: ['long'] },
  async (_, drifts, addresses, event) => {
    const { lab, join, events } = driftRig()
    for (const [n, driftPct] of drifts.entries()) await join(driftPct, addresses.charAt(n))
    await lab.run(6_000)
    expect(events().at(-1)).toBe(event)
  },
)

it('a client that keeps changing its claim is logged once', async () => {
  const { lab, join, events } = driftRig()
  const { claim } = await join(0, 'a')
  for (const drift of [5, 5, -50, undefined, 0, 50]) {
    claim(drift)
    await lab.run(300)
  }
  expect(events()).toEqual(['clock-drift'])
})

it.each([51, -51, 0.5, '3', null])('a client that claims a drift of %j is dropped', async (drift) => {
  const { lab, join, events } = driftRig()
  const { room, claim } = await join(0, 'a')
  claim(drift)
  await lab.run(300)
  expect([room.open, events()]).toEqual([false, []])
})
