/**
 * Runs one workload on the chosen servers, one after the other, and prints its table.
 *
 *   waiting              --rooms 75   --warm-up 15   --seconds 15   --roll-seconds 3   --quick (6 s each)
 *   defaults, keyboard   --rooms 8    --warm-up 10   --seconds 10   --quick (4 s each)
 *   all                  --rounds 1   --only a,b
 *
 * Each measurement starts a new server and a new process with all clients. Both are compiled, and talk over loopback.
 * `defaults` and `keyboard` make two passes on each server. The first measures the server and the bytes, with all rooms.
 * Tickmesh's clients have different round trips there. The second measures the clients and the age of dashes, with two
 * rooms on loopback, whose players dash five times as often.
 * Figures are medians of the rounds that pass the check, and ratios are taken within each round.
 *
 * - CPU is the user and system time of whole processes. That of the clients includes the bench's own timers.
 * - Bytes are the payload of TCP, so they include WebSocket headers and pings. Those of WebRTC are not counted.
 * - The age of a roll or a dash is the time from `send`, or from reading the key, until another player's client has it.
 * - Lead, lateness of snapshots and interpolation delay are means of `room.stats`, read at the start and at the end.
 * - The check: no connection ends, and each player sees each roll or dash of the others, 99 % of them within 250 ms.
 *   95 % of the due rolls, ticks and states must happen. No player may switch to WebRTC by itself. The clients' process
 *   may be busy for 95 % of the time, or for half of it while it measures ages.
 */

import { buildBench } from '../../load/build-servers.ts'
import { option, readOptions } from '../../options.ts'
import { problemText } from '../../problem-text.ts'
import { finish, heading, progress } from '../../report.ts'
import { buildPeers } from '../build-peers.ts'
import { machineText } from '../markdown-table.ts'
import { type CostRow, costRowOf, costTable, type Measured, timingTable } from './cost-table.ts'
import { measureEntry, type Pace } from './measure-entry.ts'
import type { Builds, Workload } from './workload.ts'

export interface WorkloadResult extends Pace {
  readonly workload: string
  readonly players: number
  /** The players of the pass that measures the clients. */
  readonly timedPlayers: number
  readonly machine: string
  readonly servers: readonly CostRow[]
}

const OUR_PROGRAMS = [
  'workloads/players-process',
  '../load/server-process',
  'tickmesh-client',
  'hand-written-client',
  'dice/dice-server-process',
  'dice/dice-shard-process',
  'dice/tickmesh-dice-client',
  'dice/hand-written-dice-client',
]

function buildsOnFirstUse(): Builds {
  let peers: Promise<URL> | undefined
  return { ours: () => buildBench('peers', OUR_PROGRAMS), peers: () => (peers ??= buildPeers()) }
}

export async function runWorkload(workload: Workload, args: readonly string[]): Promise<void> {
  const { rounds, only, ...given } = readOptions(args, {
    workload: option.text,
    only: option.list(workload.entries.map(({ id }) => id)),
    rooms: option.number(workload.rooms, 1, 1000),
    rollSeconds: option.number(3, 0.5, 14),
    warmUp: option.number(undefined, 0, 600),
    seconds: option.number(undefined, 1, 600),
    rounds: option.number(1, 1, 20),
    quick: option.flag,
  })
  const share = given.quick ? 0.4 : 1
  const pace: Pace = {
    rooms: Math.floor(given.rooms),
    rollMs: 1000 * given.rollSeconds,
    warmUpMs: 1000 * (given.warmUp ?? share * workload.warmUpSeconds),
    measureMs: 1000 * (given.seconds ?? share * workload.seconds),
  }
  const measured = workload.entries
    .filter(({ id }) => only.includes(id))
    .map((entry) => ({ entry, rounds: [] as Measured['rounds'] }))
  const players = pace.rooms * workload.playersPerRoom
  const timedPlayers = Math.min(pace.rooms, workload.clientRooms ?? pace.rooms) * workload.playersPerRoom
  heading(`Peers: ${players} ${workload.title}, in rooms of ${workload.playersPerRoom}`)
  const builds = buildsOnFirstUse()
  for (let round = 0; round < rounds; round++) {
    progress(`round ${round + 1} of ${rounds}`)
    for (const { entry, rounds: costs } of measured) {
      const cost = await measureEntry(workload, entry, pace, builds).catch(problemText)
      costs.push(cost)
      const line =
        typeof cost === 'string'
          ? cost
          : `server ${cost.serverMicros.toFixed(0)} µs  client ${cost.clientMicros.toFixed(0)} µs  age ${cost.ageP50Ms.toFixed(0)} and ${cost.ageP99Ms.toFixed(0)} ms  clients busy ${cost.clientsBusyPct.toFixed(0)} %  ${cost.problem ?? ''}`
      progress(`${entry.id.padEnd(18)} ${line}`)
    }
  }
  const servers = measured.map((one) => costRowOf(one, measured))
  const machine = machineText()
  console.log(`\n${timingTable(servers)}${costTable(servers, workload.acts)}\n`)
  const rolls = workload.rates === undefined ? ` Each room rolls every ${pace.rollMs / 1000} s.` : ''
  console.log(
    `CPU and bytes for each player and second. Client CPU and ages are for ${timedPlayers} players.${rolls} Medians of ${rounds} × ${pace.measureMs / 1000} s, on ${machine}.`,
  )
  finish(args, { workload: workload.id, players, timedPlayers, ...pace, machine, servers } satisfies WorkloadResult)
}
