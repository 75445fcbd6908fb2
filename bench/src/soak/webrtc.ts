/**
 * `npm run bench -- webrtc` checks that the native WebRTC library neither crashes nor leaks, and measures its CPU time.
 *   --joins 20000   --rounds 5   --players 40   --seconds 10   --json
 *
 * One server process takes all joins. In equal shares, clients join and leave, switch from a WebSocket, cancel at a random
 * moment, or destroy their peer without leaving. After each round, `--players` more join, and their process is killed,
 * so they go silent. Memory is read once the server has dropped them.
 *
 * Then `--players` play in rooms of ten for `--seconds`, on each transport in turn, twice. `ws` runs without TLS.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { Child, type ServerChild, startServerChild } from '../child.ts'
import { round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { finish, heading, progress, table } from '../report.ts'
import type { SoakServerSetup } from './messages.ts'
import type { SoakServer } from './soak-server-process.ts'
import type { WebRtcCrowd } from './webrtc-crowd-process.ts'

type Server = ServerChild<SoakServer>

const ROUND_MS = 3_600_000
const WARM_UP_MS = 3_000

export async function run(args: readonly string[]): Promise<void> {
  const { joins, rounds, players, seconds } = readOptions(args, {
    joins: option.number(20_000, 0, 1_000_000),
    rounds: option.number(5, 1, 1_000),
    players: option.number(40, 1, 1_000),
    seconds: option.number(10, 1, 600),
  })
  const setup: SoakServerSetup = { transport: 'ws', webrtc: true, leaks: [] }
  const server = await startServerChild<SoakServer>(new URL('./soak-server-process.ts', import.meta.url), setup)
  try {
    heading(`Soak: ${joins} joins over WebRTC`)
    const memory = await soak(server, joins, Math.ceil(joins / rounds), players)
    heading(`Server CPU with ${players} players`)
    const cpu = []
    for (const link of ['websocket', 'webrtc', 'websocket', 'webrtc'] as const)
      cpu.push({ link, msPerPlayerSecond: await cpuOf(server, link, players, seconds) })
    table([['', 'ms per player and second'], ...cpu.map((row) => [row.link, String(row.msPerPlayerSecond)])])
    if (memory.some(({ errors, peers }) => errors + peers > 0)) process.exitCode = 1
    finish(args, { kind: 'webrtc', memory, cpu })
  } finally {
    await server.stop()
  }
}

async function soak(server: Server, joins: number, perRound: number, players: number) {
  const rows = []
  for (let done = 0; done < joins; done += perRound) {
    const count = Math.min(perRound, joins - done)
    const errors = await withCrowd(server, done, async (crowd) => {
      const errors = await crowd.ask('visit', count, ROUND_MS)
      await crowd.ask('play', { players, link: 'webrtc' }, ROUND_MS)
      return errors
    })
    const { heapBytes, rssMb, peerConnections: peers } = await server.ask('idle', undefined)
    const row = { joins: done + count, heapMb: round(heapBytes / 1e6, 1), rssMb, peers, errors: errors.length }
    progress(`${row.joins} joins: heap ${row.heapMb} MB, RSS ${rssMb} MB, ${peers} peers left, ${row.errors} errors`)
    for (const error of new Set(errors)) progress(error)
    rows.push(row)
  }
  return rows
}

async function cpuOf(server: Server, link: 'websocket' | 'webrtc', players: number, seconds: number): Promise<number> {
  await server.ask('idle', undefined)
  return withCrowd(server, 1, async (crowd) => {
    await crowd.ask('play', { players, link }, ROUND_MS)
    await wait(WARM_UP_MS)
    const before = await server.ask('usage')
    await wait(seconds * 1000)
    const after = await server.ask('usage')
    return round(((after.cpuMs - before.cpuMs) * 1000) / (after.atMs - before.atMs) / players, 2)
  })
}

/** Starts a process with clients, and kills it after `use`. */
async function withCrowd<Result>(server: Server, seed: number, use: (crowd: Child<WebRtcCrowd>) => Promise<Result>) {
  const url = `ws://127.0.0.1:${server.port}${server.path}`
  const crowd = new Child<WebRtcCrowd>('crowd', new URL('./webrtc-crowd-process.ts', import.meta.url), { url, seed })
  try {
    return await use(crowd)
  } finally {
    crowd.signal('SIGKILL')
    await crowd.gone
  }
}
