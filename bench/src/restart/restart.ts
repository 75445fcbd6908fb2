/**
 * `npm run bench -- restart` measures what `keepMatches` gives and costs, on real sockets and files.
 *   --starter strike   --restarts 20   --hosts volume,overlap   --rooms 2   --seconds 30   --json
 *
 * Two players with random inputs play a starter, with its bots. A player is back when it gets a new tick in its old seat.
 *
 * - `volume`: the server gets SIGTERM and SIGKILL in turn, `--restarts` times each, and starts again on the same folder.
 *   `backMs` counts from when it is ready. The time that a host takes to start the process adds to the pause.
 * - `overlap`: the next server starts beside the old one, and shares only a real PostgreSQL with it. A proxy switches to
 *   it, a newcomer joins, and the old server gets SIGTERM. `backMs` and `newcomerMs` count from the switch.
 *
 * Then two servers run side by side, with and without journals, each with `--rooms` rooms of eight players and no bots.
 * Their CPU time, with all threads, is compared in three parts of `--seconds`.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { pipeline } from 'node:stream'
import { setTimeout as wait } from 'node:timers/promises'
import { join, type Room } from '@tickmesh/client'
import type { Game, InputSample, Shape } from '@tickmesh/shared'
import { randomPlayer } from '../../../tickmesh/src/testing/random-player.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { median, round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { figuresTable, finish, heading } from '../report.ts'
import { postgresDatabase } from './postgres.ts'
import type { RestartServer } from './server-process.ts'
import { loadStarter, STARTERS } from './starter.ts'

type Sample = () => InputSample<Shape['inputs']>
type Start = (name: string, hasBots: boolean, options?: object) => Promise<ServerChild<RestartServer>>

export type RestartPauses = Partial<
  Awaited<ReturnType<typeof measureVolume>> & Awaited<ReturnType<typeof measureOverlap>>
>

const SCRIPT = new URL('./server-process.ts', import.meta.url)
const PLAY_MS = 1_500
const WARM_UP_MS = 45_000

export async function run(args: readonly string[]): Promise<void> {
  const { starter, restarts, hosts, rooms, seconds } = readOptions(args, {
    starter: option.choice(STARTERS),
    restarts: option.number(20, 0, 1_000),
    hosts: option.list(['volume', 'overlap']),
    rooms: option.number(2, 1, 100),
    seconds: option.number(30, 0, 600),
  })
  const { game, rules } = await loadStarter(starter)
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-restart-`)
  const servers: ServerChild<RestartServer>[] = []
  const start: Start = async (name, hasBots, own) => {
    const saves = ('character' in rules || 'lasting' in rules) && { database: `${folder}/${name}.db` }
    const options = { keepMatches: true, matchesDir: `${folder}/${name}`, ...saves, ...own }
    const server = await startServerChild<RestartServer>(SCRIPT, { starter, hasBots, options })
    servers.push(server)
    return server
  }
  try {
    const pauses: RestartPauses = {
      ...(restarts > 0 && hosts.includes('volume') && (await measureVolume(game, start, restarts))),
      ...(restarts > 0 && hosts.includes('overlap') && (await measureOverlap(game, start, restarts))),
    }
    const cpu = seconds === 0 ? undefined : await measureCpu(game, start, rooms, seconds)
    finish(args, { kind: 'restart', starter, pauses, cpu })
  } finally {
    await Promise.all(servers.map((server) => server.stop()))
    rmSync(folder, { recursive: true })
  }
}

function crowd(game: Game, url: string, room: string, length: number): Promise<Room<Shape>[]> {
  const one = (at: number) =>
    join(game, url, { room, link: 'websocket', sample: randomPlayer(game, at + 1) as Sample, retryMs: 30_000 })
  return Promise.all(Array.from({ length }, (_, at) => one(at)))
}

async function measureVolume(game: Game, start: Start, restarts: number) {
  heading(`${restarts} deploys and ${restarts} kills on a volume`)
  let server = await start('restarted', true)
  const players = await crowd(game, server.url, 'main', 2)
  const rows: { signal: string; stopMs: number; backMs: number; undoneMs: number }[] = []
  for (let at = 0; at < 2 * restarts; at++) {
    await wait(PLAY_MS * (1 + Math.random()))
    const [signal, fromMs] = [at % 2 === 0 ? 'SIGTERM' : 'SIGKILL', performance.now()] as const
    server.signal(signal)
    await server.gone
    const stopMs = performance.now() - fromMs
    const [next, ...back] = await Promise.all([
      start('restarted', true, { port: server.port }),
      ...players.map(whenBack),
    ])
    server = next
    const lastKept = (await server.ask('resumedTick', undefined)) - 1
    for (const { backAt, seen } of back)
      rows.push({
        signal,
        stopMs,
        backMs: backAt - server.readyAt,
        undoneMs: (Math.max(0, seen - lastKept) * 1000) / game.tickRate,
      })
  }
  await Promise.all(players.map((player) => player.leave()))
  await server.stop()
  const of = (signal: string) =>
    figuresOf(
      rows.filter((row) => row.signal === signal),
      ['stopMs', 'backMs', 'undoneMs'],
    )
  const figures = { deploy: of('SIGTERM'), kill: of('SIGKILL') }
  figuresTable(figures)
  return figures
}

async function measureOverlap(game: Game, start: Start, restarts: number) {
  heading(`${restarts} deploys beside the old server`)
  const postgres = await postgresDatabase()
  const startNext = (at: number) => start(`overlap-${at}`, true, { database: postgres.where })
  const rows: { stopMs: number; backMs: number; newcomerMs: number }[] = []
  let port = 0
  // A failed connection closes both sockets, and the client dials again.
  const proxy = createServer({ noDelay: true }, (near) =>
    pipeline(near, connect({ host: '127.0.0.1', port, noDelay: true }), near, () => {}),
  )
  try {
    let server = await startNext(0)
    port = server.port
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
    const url = server.url.replace(`:${port}`, `:${(proxy.address() as AddressInfo).port}`)
    const players = await crowd(game, url, 'main', 2)
    for (let at = 1; at <= restarts; at++) {
      const [next] = await Promise.all([startNext(at), wait(PLAY_MS * (1 + Math.random()))])
      port = next.port
      const switchedAt = Date.now()
      const enter = async () => {
        const newcomers = await crowd(game, url, 'main', 1)
        const ms = Date.now() - switchedAt
        await Promise.all(newcomers.map((newcomer) => newcomer.leave()))
        return ms
      }
      const [newcomerMs, ...back] = await Promise.all([enter(), ...players.map(whenBack)])
      const fromMs = performance.now()
      server.signal('SIGTERM')
      await server.gone
      const stopMs = performance.now() - fromMs
      for (const { backAt } of back) rows.push({ stopMs, backMs: backAt - switchedAt, newcomerMs })
      server = next
    }
    await Promise.all(players.map((player) => player.leave()))
    await server.stop()
  } finally {
    proxy.close()
    await postgres.end()
  }
  const figures = { overlap: figuresOf(rows, ['stopMs', 'backMs', 'newcomerMs']) }
  figuresTable(figures)
  return figures
}

function figuresOf<Name extends string>(rows: readonly Record<Name, number>[], names: readonly Name[]) {
  return Object.fromEntries(
    names.flatMap((name) => {
      const values = rows.map((row) => row[name])
      return [
        [`${name}Median`, round(median(values), 0)],
        [`${name}Max`, round(Math.max(...values), 0)],
      ]
    }),
  )
}

/** `seen` is the last tick that the player got from the previous server. */
async function whenBack(player: Room<Shape>) {
  const { serverTick: seen, reconnects } = player.stats
  const until = async (isSo: () => boolean): Promise<void> => {
    while (player.open && !isSo()) await wait(5)
    if (!player.open) throw new Error('A player has lost its seat.')
  }
  await until(() => player.stats.reconnects > reconnects)
  const welcomed = player.stats.serverTick
  await until(() => player.stats.serverTick !== welcomed && player.stats.serverTick > 0)
  return { backAt: Date.now(), seen }
}

async function measureCpu(game: Game, start: Start, rooms: number, seconds: number) {
  heading('CPU per room, in ms a second')
  const servers = await Promise.all([start('plain', false, { keepMatches: false }), start('kept', false)])
  const players: Room<Shape>[] = []
  for (let at = 1; at <= rooms; at++)
    for (const { url } of servers) players.push(...(await crowd(game, url, `main-${at}`, Math.min(8, game.maxPlayers))))
  await wait(WARM_UP_MS)
  const read = () => Promise.all(servers.map((server) => server.ask('cpuMicros', undefined)))
  const parts: Record<string, object> = {}
  for (const part of ['first', 'second', 'third']) {
    const before = await read()
    await wait(seconds * 1000)
    const [without = 0, kept = 0] = (await read()).map(
      (micros, at) => (micros - (before[at] ?? 0)) / 1000 / seconds / rooms,
    )
    parts[part] = { without: round(without, 1), withJournals: round(kept, 1), ratio: round(kept / without, 2) }
  }
  await Promise.all(players.map((player) => player.leave()))
  figuresTable(parts)
  return parts
}
