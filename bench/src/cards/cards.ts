/**
 * `npm run bench -- cards` compares the starter `werewolf` with the same game on Colyseus, in `bench/peers/src/cards`.
 *   --games 5   --rooms 1000   --warm-up 20   --seconds 20   --rounds 1   --only lines,bytes,waiting   --json
 *
 * Each measurement starts a compiled server, and a process with the framework's real clients. They talk over loopback,
 * by WebSockets on `ws`. Both servers have their defaults, except for Tickmesh's limits of rooms and connections.
 * Tickmesh runs the starter's lobby, but no database or journal, because Colyseus keeps nothing either.
 *
 * - Lines: all lines of the files as Biome formats them, with comments and blank lines. The rules are the state, who sees
 *   what, and the game's logic. For Tickmesh, the declaration that clients also load is listed apart. So is the waiting
 *   room, which Tickmesh has in its package, and which an author writes on Colyseus.
 * - Bytes: eight players play `scripted-game.ts` in each of `--games` rooms, one move at a time, 200 ms apart. Bytes are
 *   the payload of TCP for all players of a room, so they include WebSocket headers, acknowledgements and pings.
 *   The check: after each move, every player sees the same in all games, on both servers, and the village wins.
 * - Waiting: `--rooms` rooms have four connected players each, who do nothing. CPU is the user and system time of the
 *   server process. The check: no connection breaks, and the server still has all rooms and players.
 */
import { readFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { mean } from '../figures.ts'
import { BenchServer } from '../harness/bench-server.ts'
import { ClientCrowd } from '../harness/client-crowd.ts'
import { peerVersion } from '../harness/peers-folder.ts'
import { option, readOptions } from '../options.ts'
import { finish, heading, progress } from '../report.ts'
import { type Both, type CardsResult, cardsTables, type MoveBytes, type WaitingCost } from './cards-tables.ts'
import type { PlayedMove, PlayersProcess } from './players-process.ts'
import { NAMES } from './scripted-game.ts'

type Framework = keyof Both<unknown>

const PLAYERS_PER_WAITING_ROOM = 4

export async function run(args: readonly string[]): Promise<void> {
  const { games, rooms, warmUp, seconds, rounds, only } = readOptions(args, {
    games: option.number(5, 1, 100),
    rooms: option.number(1000, 1, 5000),
    warmUp: option.number(20, 0, 600),
    seconds: option.number(20, 1, 600),
    rounds: option.number(1, 1, 20),
    only: option.list(['lines', 'bytes', 'waiting']),
  })
  heading('Cards: Werewolf on Tickmesh and on Colyseus')
  const result: CardsResult = { colyseusVersion: peerVersion('@colyseus/core') }
  if (only.includes('lines')) result.lines = countLines()
  if (only.includes('bytes')) result.moves = compareMoves(await onBoth((framework) => play(framework, games)))
  if (only.includes('waiting')) {
    result.waiting = { rooms, players: rooms * PLAYERS_PER_WAITING_ROOM, warmUp, seconds, rounds: [] }
    while (result.waiting.rounds.length < rounds)
      result.waiting.rounds.push(await onBoth((framework) => measureWaiting(framework, rooms, warmUp, seconds)))
  }
  console.log(`\n${cardsTables(result)}`)
  finish(args, result)
}

async function onBoth<Value>(measure: (framework: Framework) => Promise<Value>): Promise<Both<Value>> {
  return { tickmesh: await measure('tickmesh'), colyseus: await measure('colyseus') }
}

function countLines(): NonNullable<CardsResult['lines']> {
  const count = (folder: string, ...names: string[]) =>
    names.reduce((total, name) => {
      const text = readFileSync(new URL(`../../../${folder}/${name}.ts`, import.meta.url), 'utf8')
      return total + text.trimEnd().split('\n').length
    }, 0)
  const [starter, peer] = ['examples/starters/werewolf/src', 'bench/peers/src/cards']
  return {
    rules: {
      tickmesh: count(starter, 'state', 'server'),
      colyseus: count(peer, 'colyseus-cards-schema', 'colyseus-cards-rules'),
    },
    declaration: { tickmesh: count(starter, 'game'), colyseus: 0 },
    waitingRoom: { tickmesh: 0, colyseus: count(peer, 'colyseus-waiting-room') },
  }
}

function withPlayers<Value>(
  framework: Framework,
  size: { readonly rooms: number; readonly playersPerRoom: number },
  use: (server: BenchServer, crowd: ClientCrowd<PlayersProcess>) => Promise<Value>,
): Promise<Value> {
  progress(`${framework}: ${size.rooms} rooms of ${size.playersPerRoom}`)
  // Each framework's game has its own rate.
  return BenchServer.during(
    { name: 'cards', hz: 0 },
    framework === 'tickmesh' ? 'tickmesh-ws' : framework,
    (server) => {
      const crowd = new ClientCrowd<PlayersProcess>(server, size)
      return server.play(crowd, () => use(server, crowd))
    },
  )
}

function play(framework: Framework, rooms: number): Promise<PlayedMove[]> {
  return withPlayers(framework, { rooms, playersPerRoom: NAMES.length }, (_server, crowd) =>
    crowd.child.ask('play', undefined, 120_000),
  )
}

function compareMoves(played: Both<readonly PlayedMove[]>): MoveBytes[] {
  for (const [index, { screens }] of played.tickmesh.entries()) {
    const different = new Set([...screens, ...(played.colyseus[index]?.screens ?? [])])
    if (different.size > 1)
      throw new Error(`After move ${index + 1}, the games show different things:\n${[...different].join('\n')}`)
  }
  if (!played.tickmesh.at(-1)?.screens[0]?.includes('"winner":"village"')) throw new Error('The game has not ended.')
  return (['ready', 'choose', 'say', 'all'] as const).map((kind) => {
    const ofKind = (framework: Framework) => played[framework].filter((move) => kind === 'all' || move.kind === kind)
    const means = (direction: 'down' | 'up') => ({
      tickmesh: mean(ofKind('tickmesh').map((move) => move[direction])),
      colyseus: mean(ofKind('colyseus').map((move) => move[direction])),
    })
    return { kind, count: ofKind('tickmesh').length, down: means('down'), up: means('up') }
  })
}

function measureWaiting(framework: Framework, rooms: number, warmUp: number, seconds: number): Promise<WaitingCost> {
  return withPlayers(framework, { rooms, playersPerRoom: PLAYERS_PER_WAITING_ROOM }, async (server, crowd) => {
    await wait(1000 * warmUp)
    const { served, played } = await server.measure(crowd, 1000 * seconds)
    const { sockets, bytesDown, bytesUp, wallMs } = played
    if (sockets > 0) progress(`the clients opened ${sockets} further connections, as they do when a server is silent`)
    if (served.rooms !== rooms || served.players !== rooms * PLAYERS_PER_WAITING_ROOM)
      throw new Error(`${framework} has ${served.rooms} rooms with ${served.players} players, of ${rooms} rooms.`)
    return {
      cpuMs: served.cpuMicros / served.wallMs,
      rssMb: served.rssMb,
      bytes: (1000 * (bytesDown + bytesUp)) / served.players / wallMs,
    }
  })
}
