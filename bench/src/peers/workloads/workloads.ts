/** The workloads in which every player has its framework's real client. */
import type { BenchGame } from '../../harness/server-setup.ts'
import { SERVERS, type ServerId } from '../../harness/servers.ts'
import { PLAYERS_PER_ROOM } from '../../load/load-game.ts'
import { PLAYERS_PER_TABLE } from '../dice/dice-table.ts'
import { DEFAULT_RATES } from '../driving/rates.ts'
import type { WorkloadId } from './players.ts'

export interface Entry {
  readonly id: string
  readonly title: string
  readonly server: ServerId
  /** The id of the entry whose CPU time this one's is divided by. */
  readonly against: string
  /** The same for the client, if that is another entry. */
  readonly clientAgainst?: string
  /** If omitted, the run fails when a client leaves its WebSocket. */
  readonly link?: 'webrtc'
  /** The largest ratios that meet Tickmesh's goals. */
  readonly serverGoal?: number
  readonly clientGoal?: number
}

export interface Workload {
  readonly id: WorkloadId
  readonly title: string
  readonly game: BenchGame
  readonly playersPerRoom: number
  /** What the players do that the others must see: 'rolls' or 'dashes'. */
  readonly acts: string
  /** The defaults of the options. */
  readonly rooms: number
  readonly seconds: number
  /** If set, a second pass with at most this many rooms measures the clients. */
  readonly clientRooms?: number
  /** The least time that players play on a warm server before they are measured. */
  readonly settleSeconds: number
  /** The ticks that a server must run, and the states that a client must get, in a second. Absent if players wait. */
  readonly rates?: { readonly ticks: number; readonly states: number }
  readonly entries: readonly Entry[]
}

function entry(server: ServerId, against: ServerId, more: Partial<Entry> = {}): Entry {
  return { id: server, title: SERVERS[server].title, server, against, ...more }
}

/**
 * Four players take turns. A roll is a message, which changes the dice, the player's points and whose turn it is. The
 * time limit of a turn never runs out. In the warm-up, rooms roll 20 times as often, so that V8 compiles a roll's code.
 */
const WAITING: Workload = {
  id: 'waiting',
  title: 'players who take turns in a dice game',
  game: { name: 'dice', hz: 60 },
  playersPerRoom: PLAYERS_PER_TABLE,
  acts: 'rolls',
  rooms: 75,
  seconds: 15,
  settleSeconds: 10,
  entries: [
    entry('colyseus', 'colyseus'),
    entry('tickmesh-ws', 'colyseus', { id: 'tickmesh-60', title: 'Tickmesh, 60 ticks', serverGoal: 1, clientGoal: 3 }),
  ],
}

/**
 * The load game at a game's default rates. Each player changes its keys every 0.25 to 1.2 s, dashes about every 6 s, and
 * turns its aim in every tick. The clients of the hand-written servers and of socket.io get only the players who have
 * changed. Those of the deployed server have the default, `link: 'auto'`, on a clean network.
 */
const DEFAULTS: Workload = {
  id: 'defaults',
  title: 'players who steer and aim all the time, at 60 ticks and 20 states a second',
  game: { name: 'load', hz: DEFAULT_RATES.ticks, statesHz: DEFAULT_RATES.states },
  playersPerRoom: PLAYERS_PER_ROOM,
  acts: 'dashes',
  rooms: 8,
  seconds: 10,
  clientRooms: 2,
  settleSeconds: 3,
  rates: DEFAULT_RATES,
  entries: [
    entry('hand-written-ws', 'hand-written-ws'),
    entry('tickmesh-ws', 'hand-written-ws', { serverGoal: 0.85, clientAgainst: 'colyseus', clientGoal: 0.8 }),
    entry('hand-written-uws', 'hand-written-uws'),
    entry('tickmesh-uws', 'hand-written-uws', { serverGoal: 1 }),
    entry('tickmesh-deployed', 'colyseus', { serverGoal: 0.45 }),
    entry('tickmesh-deployed', 'colyseus', {
      id: 'tickmesh-webrtc',
      title: 'Tickmesh as deployed, all on WebRTC',
      link: 'webrtc',
    }),
    entry('colyseus', 'hand-written-ws'),
    entry('socket-io', 'hand-written-ws'),
    entry('nengi', 'hand-written-ws'),
  ],
}

export const WORKLOADS = [WAITING, DEFAULTS]
