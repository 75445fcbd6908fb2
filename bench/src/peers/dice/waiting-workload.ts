/**
 * The workload of the waiting players, and the servers that run it.
 *
 * Four players take turns. A roll is a message, which changes the dice, the player's points and whose turn it is. The
 * time limit of a turn never runs out. In the warm-up, rooms roll 20 times as often, so that the
 * engine compiles the code of a roll.
 *
 * With standbys, players dial all of three shards, and the CPU time is that of all three. The bench also measures them
 * before any room exists. The cluster is only seconds old then, so its gossip has not slowed down yet.
 */
import type { Transport } from '../../load/messages.ts'
import { type PeerId, titleOf } from '../contenders.ts'
import { startCluster } from '../workloads/servers.ts'
import { type Entry, singleServer, type Workload } from '../workloads/workload.ts'
import { PLAYERS_PER_TABLE } from './dice-table.ts'

const against = 'colyseus'
const GOALS = { serverGoal: 1, clientGoal: 3 }

function ours(kind: 'tickmesh' | 'hand-written', hz: number, transport: Transport, hasOnTick = false) {
  const setup = { kind, hz, transport, hasOnTick }
  return { hz, against, start: singleServer('ours', 'dice-', setup) }
}

function peer(id: PeerId): Entry {
  return { id, title: titleOf(id), hz: 20, against, start: singleServer('peers', 'dice-', { kind: id }) }
}

const withStandbys: Entry['start'] = async (builds) => {
  const built = await builds.ours()
  const servers = await startCluster(new URL('dice-shard-process.js', built), 20)
  return { servers, client: new URL('tickmesh-dice-client.js', built) }
}

export const WAITING: Workload = {
  id: 'waiting',
  title: 'players who take turns in a dice game',
  playersPerRoom: PLAYERS_PER_TABLE,
  acts: 'rolls',
  rooms: 75,
  settleSeconds: 10,
  seconds: 15,
  entries: [
    peer('colyseus'),
    { id: 'tickmesh-20', title: 'Tickmesh, 20 ticks', ...GOALS, ...ours('tickmesh', 20, 'ws') },
    { id: 'tickmesh-60', title: 'Tickmesh, 60 ticks', ...GOALS, ...ours('tickmesh', 60, 'ws') },
    {
      id: 'tickmesh-standbys',
      title: 'Tickmesh, 20 ticks, three shards with standbys',
      ...GOALS,
      serverGoal: 3,
      hz: 20,
      against,
      start: withStandbys,
    },
    { id: 'tickmesh-on-tick', title: 'Tickmesh, 20 ticks, with onTick', ...ours('tickmesh', 20, 'ws', true) },
    { id: 'hand-written-ws', title: titleOf('hand-written-ws'), ...ours('hand-written', 20, 'ws') },
    { id: 'hand-written-uws', title: titleOf('hand-written-uws'), ...ours('hand-written', 20, 'uWebSockets.js') },
    peer('socket-io'),
    peer('nengi'),
  ],
}
