/** A worker with players of a load test. They are real clients, on real sockets, with different round trips. */
import { performance } from 'node:perf_hooks'
import { setTimeout as wait } from 'node:timers/promises'
import { join, type Room } from '@tickmesh/client'
import { type CloseReason, type Game, NetError, type Shape } from '@tickmesh/shared'
import { realTime } from '../../../platform/real-time.ts'
import { percentile, sum } from '../../../testing/statistics.ts'
import { benchPlayer, factsOf, type GameFacts, type PlayChoices } from '../bench-player.ts'
import { busyMeter } from '../client-load.ts'
import { answerTasks } from '../game-worker.ts'
import { gameCopy } from '../load-game-in-worker.ts'
import { roundTripMsOf, withRoundTrip } from '../round-trips.ts'
import { shareOut } from '../workers.ts'

export interface WantedRoom {
  readonly id: string
  readonly players: number
}

export interface Fill {
  readonly link: 'auto' | 'websocket'
  readonly choices: PlayChoices
  readonly url: string
  readonly rooms: readonly WantedRoom[]
  readonly maxMs: number
}

export interface Filled {
  readonly players: number
  /** Why the server did not let a player in. No more players were tried after that. */
  readonly refusal?: CloseReason
}

export interface PlayerFigures {
  /** The sum of the seconds that each player was in its room. */
  readonly playerSeconds: number
  readonly bytesIn: number
  readonly lateInputs: number
  readonly tickLatenessP99Ms: number
  /** The share of the time in which the server said that it sends fewer snapshots. */
  readonly overloadShare: number
  /** The share of the time in which this process was busy. */
  readonly busyShare: number
  /** How many players used WebRTC at the end. */
  readonly onWebRtc: number
  /** How many players lost their connection. */
  readonly dropped: number
}

export interface PlayersTasks {
  facts(choices: PlayChoices): Promise<GameFacts>
  /** Joins and leaves until just these rooms are played. */
  fill(task: Fill): Promise<Filled>
  measure(ms: number): Promise<PlayerFigures>
}

const SAMPLE_EVERY_MS = 250
const JOIN_TIMEOUT_MS = 10_000
const ROOMS_AT_ONCE = 4
/** The game itself has ended such a player's match. */
const BY_THE_RULES: ReadonlySet<string> = new Set(['ROOM_CLOSED', 'KICKED', 'TRAVEL', 'LEFT'])

const played = new Map<string, Room<Shape>[]>()
let seeds = 0
let dropped = 0
let unpredicted: Game | undefined

async function fill(task: Fill): Promise<Filled> {
  const untilMs = performance.now() + task.maxMs
  const leaving = [...played].filter(([id]) => !task.rooms.some((room) => room.id === id))
  for (const [id] of leaving) played.delete(id)
  await Promise.all(leaving.flatMap(([, players]) => players.map((player) => player.leave())))
  let refusal: CloseReason | undefined
  const mayJoin = () => refusal === undefined && performance.now() < untilMs
  await shareOut(Array.from({ length: ROOMS_AT_ONCE }), task.rooms, async (_lane, room) => {
    const players = (played.get(room.id) ?? []).filter(({ open }) => open)
    played.set(room.id, players)
    try {
      while (players.length < room.players && mayJoin()) players.push(await joinRoom(task, room.id, players.length))
    } catch (error) {
      if (!(error instanceof NetError)) throw error
      refusal ??= { code: error.code, message: error.text }
    }
  })
  return { players: [...played.values()].flat().length, ...(refusal && { refusal }) }
}

async function joinRoom({ choices, url, link }: Fill, id: string, index: number): Promise<Room<Shape>> {
  const module = await gameCopy(choices.file, 'page')
  // To predict costs each client as much as the whole match costs the server, so few would fit on this machine.
  unpredicted ??= { ...module.game, predict: () => false }
  const roundTripMs = roundTripMsOf(index)
  const place = { index, seed: choices.seed * 1000 + seeds++, scheduler: realTime }
  const player = benchPlayer({ ...module, game: unpredicted }, choices, place)
  const room = await join(unpredicted, url, {
    ...player.joinOptions,
    link,
    // The bench's network loses nothing, but the capacity must hold if all players' networks do.
    preferWebRtc: true,
    room: id,
    timeoutMs: JOIN_TIMEOUT_MS,
    wrapLink: (dialled, scheduler) => withRoundTrip(dialled, scheduler, roundTripMs),
  })
  room.onClose(({ code }) => {
    if (!BY_THE_RULES.has(code)) dropped++
  })
  player.play(room)
  return room
}

async function measure(ms: number): Promise<PlayerFigures> {
  const rooms = [...played.values()].flat()
  const before = rooms.map(({ stats }) => stats)
  const busyShare = busyMeter()
  const lateMs: number[] = []
  let overloaded = 0
  let playerMs = 0
  dropped = 0
  for (let atMs = performance.now(), untilMs = atMs + ms; atMs < untilMs;) {
    await wait(SAMPLE_EVERY_MS)
    const passedMs = performance.now() - atMs
    atMs += passedMs
    for (const { open, stats } of rooms) {
      if (!open) continue
      playerMs += passedMs
      lateMs.push(stats.serverTickLateMs)
      if (stats.serverOverload > 0) overloaded++
    }
  }
  const grown = (name: 'bytesIn' | 'lateInputs') =>
    sum(rooms.map(({ stats }, index) => stats[name] - (before[index]?.[name] ?? 0)))
  return {
    playerSeconds: playerMs / 1000,
    bytesIn: grown('bytesIn'),
    lateInputs: grown('lateInputs'),
    tickLatenessP99Ms: lateMs.length === 0 ? 0 : percentile(lateMs, 0.99),
    overloadShare: overloaded / Math.max(1, lateMs.length),
    busyShare: busyShare(),
    onWebRtc: rooms.filter(({ open, stats }) => open && stats.link === 'webrtc').length,
    dropped: dropped + rooms.filter(({ open, connection }) => open && connection.state !== 'connected').length,
  }
}

answerTasks<PlayersTasks>({
  facts: async (choices) => factsOf(await gameCopy(choices.file, 'page'), choices),
  fill,
  measure,
})
