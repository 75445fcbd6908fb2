/** Runs a small bench of all peers with real sockets and processes. It installs the peers from npm. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { ownCheckout } from '../../scripts/rigs/own-checkout.ts'
import { whyNot } from '../../server/test/transport/native-uws.ts'
import type { DuelResult } from '../src/latency/duel/duel-table.ts'
import { CONTENDER_IDS } from '../src/peers/peers.ts'
import type { Standing } from '../src/peers/standings.ts'
import type { CostRow } from '../src/peers/workloads/cost-table.ts'
import { WORKLOADS } from '../src/peers/workloads/workloads.ts'
import type { ProxyResult } from '../src/proxy/proxy.ts'

const TIMEOUT_MS = 240_000
const INSTALL = "import('./bench/src/harness/peers-folder.ts').then((peers)=>peers.installPeers())"
const BENCH = '--conditions=source bench/src/main.ts'
const root = ownCheckout()
const node = (args: string) => promisify(execFile)(process.execPath, args.split(' '), { cwd: root })

const canRun = (id: string) => !id.endsWith('-uws') || whyNot('uWebSockets.js') === undefined

async function jsonOf(command: string) {
  const { stdout } = await node(`${BENCH} ${command} --json`)
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '{}')
}

const bench = async <Row>(options: string): Promise<Row[]> => (await jsonOf(`peers ${options}`)).servers

/** On a busy machine a round may be late, and then has no medians. */
function firstRound<Round>({ measurements: [round] }: { measurements: (Round | string)[] }): Round {
  if (round === undefined || typeof round === 'string') throw new Error(`Nothing was measured: ${round}`)
  return round
}

beforeAll(() => node(`--conditions=source --eval ${INSTALL}`), TIMEOUT_MS)

it('on every server, real clients see all moves of the other players', { timeout: TIMEOUT_MS }, async () => {
  const ids = CONTENDER_IDS.filter(canRun)
  const servers = await bench<Standing>(`--quick --rooms 3 --seconds 1 --only ${ids}`)
  expect(servers.map(({ id }) => id)).toEqual(ids)
  for (const server of servers) {
    const about = JSON.stringify(server)
    expect(server.movesSeen, about).toBeGreaterThan(0)
    expect(server.movesUnseen, about).toBe(0)
    expect(server.problems, about).not.toContain('no motion seen')
    expect(firstRound(server).bytesPerClientPerSecond, about).toBeGreaterThan(0)
    expect(firstRound(server).microsPerClientTick, about).toBeGreaterThan(0)
  }
})

const SIZES = { waiting: '--rooms 3 --roll-seconds 0.5', defaults: '--rooms 1' }

it.for(WORKLOADS)(
  'in the workload $id, real clients see all $acts on every server',
  { timeout: TIMEOUT_MS },
  async (workload) => {
    const ids = workload.entries.map(({ id }) => id).filter(canRun)
    const options = `--workload ${workload.id} ${SIZES[workload.id]} --warm-up 0.5 --seconds 2 --only ${ids}`
    const servers = await bench<CostRow>(options)
    expect(servers.map(({ id }) => id)).toEqual(ids)
    for (const server of servers) {
      const about = JSON.stringify(server)
      expect(server.actsSeen, about).toBeGreaterThan(0)
      expect(server.actsUnseen, about).toBe(0)
      const round = firstRound(server)
      const bytes = server.id === 'tickmesh-webrtc' ? [] : [round.bytesDown, round.bytesUp]
      for (const figure of [round.serverMicros, round.clientMicros, ...bytes]) expect(figure, about).toBeGreaterThan(0)
    }
  },
)

// The bench fails by itself unless both servers show every player the same after each move.
it('Werewolf plays the same on Tickmesh and on Colyseus, and its rules fit into 150 lines', async () => {
  const { lines, moves, waiting } = await jsonOf('cards --games 2 --rooms 5 --warm-up 0 --seconds 1')
  expect(lines.rules.tickmesh).toBeLessThanOrEqual(150)
  expect(lines.rules.tickmesh).toBeLessThan(lines.rules.colyseus)
  expect(moves.at(-1).down.tickmesh).toBeLessThan(moves.at(-1).down.colyseus)
  expect(waiting.rounds[0].colyseus.cpuMs).toBeGreaterThan(0)
})

it('the proxy bench plays through Caddy, and reads its CPU time', { timeout: TIMEOUT_MS }, async ({ skip }) => {
  skip(findServer('caddy') === undefined, 'there is no caddy')
  // The exit code is 1 if a busy machine makes the round invalid.
  const { stdout } = await node(`${BENCH} proxy --players 16 --warm-up 1 --seconds 2 --rounds 1 --json`).catch(
    (failed) => failed,
  )
  const { rounds }: ProxyResult = JSON.parse(stdout.trim().split('\n').at(-1))
  expect(rounds[0]?.proxyMicros).toBeGreaterThan(0)
  expect(rounds[0]?.proxyMb).toBeGreaterThan(0)
})

it('the code for the peers fits the types of their packages', { timeout: TIMEOUT_MS }, async () => {
  const { stdout } = await node('node_modules/typescript/bin/tsc -p bench/peers').catch((failed) => failed)
  expect(stdout).toBe('')
})

/** The figures of Tickmesh, and of Colyseus with its long and its short buffer. */
async function duel(options: string) {
  const { rows }: DuelResult = await jsonOf(`latency --duel --rounds 1 ${options}`)
  expect(rows).toHaveLength(3)
  return rows.flatMap(({ rounds }) => rounds)
}

it('on a clean path, both frameworks hit, and a longer buffer shows as latency', { timeout: TIMEOUT_MS }, async () => {
  const figures = await duel('--virtual --only clean --seconds 15')
  for (const { hitsPct, correctionsPerMinute, hitAgeMs, latencyMs, ...rest } of figures) {
    expect(rest).toMatchObject({ jumpsPerMinute: 0, misplacedHitsPct: 0, phantomHitsPct: 0, redialsPerMinute: 0 })
    // A place reaches the rival's screen, and then the shot reaches the server.
    expect(hitAgeMs).toBeGreaterThan(latencyMs)
    expect(hitAgeMs).toBeLessThan(latencyMs + 80)
    expect(hitsPct).toBeGreaterThan(95)
    expect(correctionsPerMinute).toBeLessThan(5)
  }
  const [tickmesh = 0, long = 0, short = 0] = figures.map(({ latencyMs }) => latencyMs)
  expect(Math.abs(long - short - 50)).toBeLessThan(20)
  expect(tickmesh).toBeGreaterThan(90)
  expect(tickmesh).toBeLessThan(long)
})

it('the duel runs in real time, never faster than the profile allows', { timeout: TIMEOUT_MS }, async () => {
  for (const { hitsPct, latencyMs, bytesUp } of await duel('--only lte --warm-up 6 --seconds 5')) {
    expect(hitsPct).toBeGreaterThan(0)
    expect(latencyMs).toBeGreaterThan(90)
    expect(bytesUp).toBeGreaterThan(100)
  }
})

it('after an outage of 10 s, the clients of both frameworks redial and play on', { timeout: TIMEOUT_MS }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'duel-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  // Only the first player gets to the outage, from 5 s to 15 s.
  const delaysMs = Array.from({ length: 6000 }, (_, line) => 20 + (line >= 500 && line < 1500 ? 15_000 - 10 * line : 0))
  writeFileSync(join(folder, 'tunnel.txt'), delaysMs.map((ms) => `${ms} ${ms}`).join('\n'))
  for (const figures of await duel(`--virtual --network ${join(folder, 'tunnel.txt')} --warm-up 3 --seconds 25`)) {
    expect(figures).toMatchObject({ lostPlayers: 0, unshownTurns: 0 })
    expect(figures.redialsPerMinute).toBeGreaterThan(0)
    expect(figures.hitsPct).toBeGreaterThan(50)
    // For a fifth of all frames, the rival is frozen because the own link is down. For another, it stands still.
    expect(figures.unevenFramesPct).toBeGreaterThan(30)
  }
})
