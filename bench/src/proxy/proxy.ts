/**
 * `npm run bench -- proxy` measures what a player on a WebSocket costs the TLS proxy, beside what it costs the server.
 *   --players 160 (rounded up to whole rooms)   --warm-up 10   --seconds 4   --rounds 3   --json
 *
 * Caddy terminates TLS in front of the deployed server of `peers --workload defaults`. The bench takes the Caddy of
 * CADDY_PATH or of this machine, or unpacks Debian's. Players steer all the time, and decode no snapshots. CPU is the
 * user and system time of each process, and memory its resident set. Linux only. The exit code is 1 if a round is invalid.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { ensureServers } from '../../../scripts/install/servers.mjs'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { Certificate, RealProxy } from '../../../test/proxies/real-proxy.ts'
import { clientsProblem } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { sum } from '../figures.ts'
import { BenchServer } from '../harness/bench-server.ts'
import type { SocketClass } from '../harness/raw-player.ts'
import { RawSocket } from '../harness/raw-socket.ts'
import { RoomsCrowd } from '../harness/rooms-crowd.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from '../load/load-game.ts'
import { option, readOptions } from '../options.ts'
import { DEFAULT_RATES } from '../peers/driving/rates.ts'
import { MIN_SHARE } from '../peers/measurement.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { finish, heading, table } from '../report.ts'

export interface ProxyResult {
  readonly caddyVersion: string
  readonly players: number
  readonly seconds: number
  readonly rounds: readonly ProxyRound[]
}

/** CPU times are per player and second. */
export type ProxyRound = Awaited<ReturnType<typeof measure>>

/** `RealProxy` replaces the name and the address. */
const CADDYFILE = 'game.example {\n  bind 127.0.0.1\n  reverse_proxy 10.0.0.4:8080\n}\n'
/** Linux reports CPU time in hundredths of a second. */
const MICROS_PER_CLOCK_TICK = 10_000
/** These players do not adapt their lead, so it is long enough for a batch of ticks on a busy server. */
const LEAD_TICKS = 6

export async function run(args: readonly string[]): Promise<void> {
  const { players, warmUp, seconds, rounds } = readOptions(args, {
    players: option.number(160, 1, 2_000),
    warmUp: option.number(10, 0, 600),
    seconds: option.number(4, 1, 600),
    rounds: option.number(3, 1, 20),
  })
  if (process.platform !== 'linux') throw new Error("This bench reads Caddy's CPU time from /proc. Run it on Linux.")
  const [caddy] = ensureServers(['caddy'])
  if (caddy === undefined) throw new Error('This bench needs Caddy. Install it, or set CADDY_PATH.')
  const caddyVersion = /[\d.]+/.exec(execFileSync(caddy, ['version'], { encoding: 'utf8' }))?.[0] ?? ''
  const rooms = Math.ceil(players / PLAYERS_PER_ROOM)
  heading(`Proxy: ${rooms * PLAYERS_PER_ROOM} players on WebSockets, behind Caddy ${caddyVersion}`)

  const measured: ProxyRound[] = []
  await behindCaddy(rooms, async (server, proxy, crowd) => {
    await wait(warmUp * 1000)
    while (measured.length < rounds) measured.push(await measure(server, proxy, crowd, seconds))
  })
  table([
    ['Caddy, µs per player and second', 'server, µs', 'Caddy, MB', 'check'],
    ...measured.map(({ proxyMicros, serverMicros, proxyMb, problem }) => [
      ...[proxyMicros, serverMicros, proxyMb].map((value) => value.toFixed(0)),
      problem ?? 'valid',
    ]),
  ])
  if (measured.some(({ problem }) => problem !== undefined)) process.exitCode = 1
  finish(args, { caddyVersion, players: rooms * PLAYERS_PER_ROOM, seconds, rounds: measured } satisfies ProxyResult)
}

async function behindCaddy(
  rooms: number,
  use: (server: BenchServer, proxy: RealProxy, crowd: RoomsCrowd) => Promise<void>,
) {
  const certificate = new Certificate()
  process.once('exit', () => certificate.remove())
  const port = await freePort()
  const server = await BenchServer.start(
    { name: 'load', hz: DEFAULT_RATES.ticks, statesHz: DEFAULT_RATES.states },
    'tickmesh-deployed',
  )
  const proxy = new RealProxy('caddy', certificate.dir, port, [server.port], CADDYFILE)
  const crowd = tlsCrowd(rooms, certificate.text)
  try {
    await proxy.ready(async () => proxy.printed.includes('serving initial configuration'))
    await crowd.join(port)
    await use(server, proxy, crowd)
  } finally {
    crowd.leave()
    await Promise.all([proxy.stop(), server.stop()])
  }
}

function tlsCrowd(rooms: number, certificate: string): RoomsCrowd {
  const { ticks, states } = DEFAULT_RATES
  const orderedSocket: SocketClass = class extends RawSocket {
    constructor(...[port, path, host, onOpen]: ConstructorParameters<SocketClass>) {
      super(port, path, host, onOpen, certificate)
    }
  }
  const wire = {
    ...wireOf(makeLoadGame(ticks, PLAYERS_PER_ROOM, states)),
    leadTicks: LEAD_TICKS,
    orderedSocket,
  }
  return new RoomsCrowd(ticks, rooms, (place) => new WirePlayer(wire, place))
}

async function measure(server: BenchServer, proxy: RealProxy, crowd: RoomsCrowd, seconds: number) {
  function count() {
    const [counted, beforeMicros] = [crowd.count(), cpuMicrosOf(proxy)]
    return () => ({ ...counted(), proxyMicros: cpuMicrosOf(proxy) - beforeMicros })
  }
  const { served, played } = await server.measure({ count }, seconds * 1000)
  const { states, inputs, proxyMicros, wallMs, clientsBusyShare } = played
  const perPlayerSecond = (total: number, ms = wallMs) => (1000 * total) / ms / crowd.players.length
  const share = Math.min(perPlayerSecond(states) / DEFAULT_RATES.states, perPlayerSecond(inputs) / DEFAULT_RATES.ticks)
  return {
    proxyMicros: perPlayerSecond(proxyMicros),
    serverMicros: perPlayerSecond(served.cpuMicros, served.wallMs),
    proxyMb: residentMbOf(proxy),
    serverMb: served.rssMb,
    problem: clientsProblem(clientsBusyShare) ?? (share < MIN_SHARE ? 'snapshots or inputs missing' : undefined),
  }
}

function cpuMicrosOf({ pid }: RealProxy): number {
  // After the program's name in parentheses, `utime` and `stime` are the 12th and 13th fields.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? []
  return MICROS_PER_CLOCK_TICK * sum(fields.slice(11, 13).map(Number))
}

function residentMbOf({ pid }: RealProxy): number {
  return (1024 * Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])) / 1e6
}
