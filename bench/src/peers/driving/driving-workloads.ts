/** The workloads that run the load game at a game's default rates, and the servers that run them. */
import { PLAYERS_PER_ROOM } from '../../load/load-game.ts'
import type { ServerKind, ServerSetup } from '../../load/messages.ts'
import { type PeerId, type PeerSetup, titleOf } from '../contenders.ts'
import { type Entry, singleServer, type Workload } from '../workloads/workload.ts'
import { DEFAULT_RATES } from './rates.ts'

const { ticks: hz, states: statesHz } = DEFAULT_RATES

function ours(kind: ServerKind, library: 'ws' | 'uws'): Entry {
  const setup: ServerSetup = { kind, hz, statesHz, transport: library === 'ws' ? 'ws' : 'uWebSockets.js' }
  const id = `${kind}-${library}` as const
  return { id, title: titleOf(id), hz, against: `hand-written-${library}`, start: singleServer('ours', '', setup) }
}

function peer(id: PeerId): Entry {
  const setup: PeerSetup = { kind: id, hz, statesHz }
  return { id, title: titleOf(id), hz, against: 'hand-written-ws', start: singleServer('peers', '', setup) }
}

export const DEFAULTS: Workload = {
  id: 'defaults',
  title: 'players who steer and aim all the time, at 60 ticks and 20 states a second',
  playersPerRoom: PLAYERS_PER_ROOM,
  acts: 'dashes',
  rooms: 8,
  warmUpSeconds: 10,
  seconds: 10,
  rates: DEFAULT_RATES,
  entries: [
    ours('hand-written', 'ws'),
    { ...ours('tickmesh', 'ws'), serverGoal: 0.85 },
    ours('hand-written', 'uws'),
    { ...ours('tickmesh', 'uws'), serverGoal: 1 },
    peer('colyseus'),
    peer('socket-io'),
    peer('nengi'),
  ],
}

export const KEYBOARD: Workload = {
  ...DEFAULTS,
  id: 'keyboard',
  title: 'players who only steer by keys, at 60 ticks and 20 states a second',
}
