/**
 * The workloads that run the load game at a game's default rates, and the servers that run them.
 *
 * Each player changes its keys every 0.25 to 1.2 s, and dashes about every 6 s. In `defaults`, it also turns its aim in
 * every tick. The clients of the hand-written servers and of socket.io send an input only if it has changed, and get
 * only the players who have changed. Those of Colyseus and nengi send an input in each tick.
 */
import { PLAYERS_PER_ROOM } from '../../load/load-game.ts'
import type { ServerKind, ServerSetup } from '../../load/messages.ts'
import { type PeerId, type PeerSetup, titleOf } from '../contenders.ts'
import { type Entry, singleServer, type Workload } from '../workloads/workload.ts'
import { deployedSetup } from './deployed-setup.ts'
import { DEFAULT_RATES } from './rates.ts'

const { ticks: hz, states: statesHz } = DEFAULT_RATES

function ours(kind: ServerKind, library: 'ws' | 'uws'): Entry {
  const transport = library === 'ws' ? 'ws' : 'uWebSockets.js'
  const setup: ServerSetup = { kind, hz, statesHz, transport }
  const id = `${kind}-${library}` as const
  return { id, title: titleOf(id), hz, against: `hand-written-${library}`, start: singleServer('ours', '', setup) }
}

function peer(id: PeerId): Entry {
  const setup: PeerSetup = { kind: id, hz, statesHz }
  return { id, title: titleOf(id), hz, against: 'hand-written-ws', start: singleServer('peers', '', setup) }
}

const startDeployed: Entry['start'] = async (builds) => singleServer('ours', '', await deployedSetup())(builds)

/** Its clients have the default, `link: 'auto'`, on a clean network. */
const DEPLOYED: Entry = {
  id: 'tickmesh-deployed',
  title: 'Tickmesh as deployed',
  hz,
  against: 'colyseus',
  serverGoal: 0.45,
  start: startDeployed,
}

const ON_WEBRTC: Entry = {
  id: 'tickmesh-webrtc',
  title: 'Tickmesh as deployed, all on WebRTC',
  hz,
  link: 'webrtc',
  against: 'colyseus',
  start: startDeployed,
}

export const DEFAULTS: Workload = {
  id: 'defaults',
  title: 'players who steer and aim all the time, at 60 ticks and 20 states a second',
  playersPerRoom: PLAYERS_PER_ROOM,
  acts: 'dashes',
  rooms: 8,
  clientRooms: 2,
  settleSeconds: 3,
  seconds: 10,
  rates: DEFAULT_RATES,
  entries: [
    ours('hand-written', 'ws'),
    { ...ours('tickmesh', 'ws'), serverGoal: 0.85, clientAgainst: 'colyseus', clientGoal: 0.8 },
    ours('hand-written', 'uws'),
    { ...ours('tickmesh', 'uws'), serverGoal: 1 },
    DEPLOYED,
    ON_WEBRTC,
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
