/**
 * `npm run bench -- restart` measures what `keepMatches` gives and costs, on real sockets and files.
 *   --starter strike   --restarts 20   --rooms 2   --seconds 30   --json
 *
 * Two players with random inputs play a starter, with its bots. Its server gets SIGTERM and SIGKILL in turn, `--restarts`
 * times each, and starts again on the same folder. A player is back when it gets a new tick in its old seat. The
 * time that a host takes to start the next process adds to the pause.
 *
 * Then two servers run side by side, with and without journals, each with `--rooms` rooms of eight players and no bots.
 * Their CPU time, with all threads, is compared in three parts of `--seconds`.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { join, type Room } from '@tickmesh/client'
import type { Game, InputSample, Shape } from '@tickmesh/shared'
import { randomPlayer } from '../../../tickmesh/src/testing/random-player.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { median, round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { figuresTable, finish, heading } from '../report.ts'
import type { RestartServer } from './server-process.ts'
import { loadStarter, STARTERS } from './starter.ts'

type Sample = () => InputSample<Shape['inputs']>
type Start = (name: string, hasBots: boolean, options?: object) => Promise<ServerChild<RestartServer>>

const SCRIPT = new URL('./server-process.ts', import.meta.url)
const PLAY_MS = 1_500
const WARM_UP_MS = 45_000

export async function run(args: readonly string[]): Promise<void> {
  const { starter, restarts, rooms, seconds } = readOptions(args, {
    starter: option.choice(STARTERS),
    restarts: option.number(20, 0, 1_000),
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
    const pauses = restarts === 0 ? undefined : await measurePauses(game, start, restarts)
    const cpu = seconds === 0 ? undefined : await measureCpu(game, start, rooms, seconds)
    finish(args, { kind: 'restart', starter, pauses, cpu })
  } finally {
    await Promise.all(servers.map((server) => server.stop()))
    rmSync(folder, { recursive: true })
  }
}

function crowd(game: Game, url: string, room: string, length: number): Promise<Room<Shape>[]> {
  const one = (at: number) => join(game, url, { room, sample: randomPlayer(game, at + 1) as Sample, retryMs: 30_000 })
  return Promise.all(Array.from({ length }, (_, at) => one(at)))
}

async function measurePauses(game: Game, start: Start, restarts: number) {
  heading(`${restarts} deploys and ${restarts} kills`)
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
  const figuresOf = (signal: string) =>
    Object.fromEntries(
      (['stopMs', 'backMs', 'undoneMs'] as const).flatMap((name) => {
        const values = rows.filter((row) => row.signal === signal).map((row) => row[name])
        return Object.entries({
          [`${name}Median`]: round(median(values), 0),
          [`${name}Max`]: round(Math.max(...values), 0),
        })
      }),
    )
  const figures = { deploy: figuresOf('SIGTERM'), kill: figuresOf('SIGKILL') }
  figuresTable(figures)
  return figures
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
