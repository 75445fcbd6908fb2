/**
 * `npm run bench -- handover` measures how `keepMatches` moves a full server's rooms through a real PostgreSQL.
 *   --game strike|idle|…   --rooms 300   --played 8   --delay-ms 0   --kbps 0   --json
 *
 * Each of `--played` rooms has a player with random inputs. The other rooms have their level and their world, and wait
 * for a player with a reservation. A relay before the database adds `--delay-ms` each way, and limits each connection
 * to `--kbps`. A newcomer joins a second server, which takes the rooms. Then that server gets SIGTERM.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { join, type Room } from '@tickmesh/client'
import type { InputSample, Shape } from '@tickmesh/shared'
import { randomPlayer } from '../../../tickmesh/src/testing/random-player.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { startTcpRelay } from '../relay/tcp-relay.ts'
import { figuresTable, finish } from '../report.ts'
import { GAMES, loadGame } from './handover-games.ts'
import type { HandoverServer } from './handover-process.ts'
import { postgresDatabase } from './postgres.ts'

const SCRIPT = new URL('./handover-process.ts', import.meta.url)
const PLAY_MS = 3_000
const RESUME_MS = 120_000

export type HandoverResult = Record<'rooms' | 'roomsMoved' | 'newcomerMs' | 'allRoomsMs', number>

export async function run(args: readonly string[]): Promise<void> {
  const {
    game: name,
    rooms,
    played,
    delayMs,
    kbps,
  } = readOptions(args, {
    game: option.choice(GAMES),
    rooms: option.number(300, 1, 10_000),
    played: option.number(8, 0, 1_000),
    delayMs: option.number(0, 0, 1_000),
    kbps: option.number(0, 0, 1_000_000),
  })
  const { game } = await loadGame(name)
  const postgres = await postgresDatabase()
  const line = { delayMs, ...(kbps > 0 && { bandwidth: kbps * 125 }) }
  const relay = await startTcpRelay({ listenPort: 0, toHost: '127.0.0.1', toPort: postgres.port, out: line, in: line })
  const database = postgres.where.replace(`:${postgres.port}`, `:${relay.port}`)
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-handover-`)
  const servers: ServerChild<HandoverServer>[] = []
  const players: Room<Shape>[] = []
  async function start() {
    const options = { database, matchesDir: `${folder}/${servers.length}`, maxRooms: rooms + 1 }
    const server = await startServerChild<HandoverServer>(SCRIPT, { name, options })
    servers.push(server)
    return server
  }
  async function play(url: string, room: string): Promise<void> {
    const sample = randomPlayer(game, players.length + 1) as () => InputSample<Shape['inputs']>
    players.push(await join(game, url, { room, sample, link: 'websocket', retryMs: 60_000 }))
  }
  try {
    const [old, next] = [await start(), await start()]
    for (let at = 0; at < rooms; at++)
      await (at < played ? play(old.url, `room-${at}`) : old.ask('reserve', `room-${at}`))
    await wait(PLAY_MS)
    const cpuMs = async () =>
      Promise.all(servers.map(async (server) => (await server.ask('cpuMicros', undefined)) / 1000))
    const [[oldMs = 0, nextMs = 0], bytes, askedMs] = [await cpuMs(), relay.totals.outBytes, performance.now()]
    await play(next.url, 'room-0')
    const newcomerMs = round(performance.now() - askedMs, 0)
    const sentKb = round((relay.totals.outBytes - bytes) / 1000, 0)
    while (Number(await next.ask('rooms', undefined)) < rooms && performance.now() < askedMs + RESUME_MS)
      await wait(100)
    const allRoomsMs = round(performance.now() - askedMs, 0)
    const [oldLaterMs = 0, nextLaterMs = 0] = await cpuMs()
    const [roomsLeft, roomsMoved] = [await old.ask('rooms', undefined), await next.ask('rooms', undefined)]
    await wait(PLAY_MS)
    const stoppedMs = performance.now()
    next.signal('SIGTERM')
    await next.gone
    const exitMs = round(performance.now() - stoppedMs, 0)
    const cpu = { oldCpuMs: round(oldLaterMs - oldMs, 0), newCpuMs: round(nextLaterMs - nextMs, 0) }
    const figures = { roomsMoved, roomsLeft, sentKb, newcomerMs, allRoomsMs, ...cpu, exitMs }
    figuresTable({ [name]: figures })
    finish(args, {
      kind: 'handover',
      game: name,
      played,
      delayMs,
      kbps,
      ...({ rooms, ...figures } satisfies HandoverResult),
    })
  } finally {
    for (const player of players) void player.leave()
    await Promise.all(servers.map((server) => server.stop()))
    await relay.close()
    await postgres.end()
    rmSync(folder, { recursive: true })
  }
}
