/**
 * Runs one workload on the chosen servers, and prints its table.
 *
 *   waiting    --rooms 75   --seconds 15   --roll-seconds 3
 *   defaults   --rooms 8    --seconds 10   --servers-only   --cores apart | shared | any
 *   both       --rounds 1   --only a,b   --warm-up N (seconds)   --quick (4 s of warm-up, and shorter rounds)
 *
 * Each server stays up for the whole run, and warms up until its compiler rests (`harness/warm-up.ts`). Its
 * clients share another process, and reach it over loopback.
 * `defaults` makes two passes. The first measures the server and the bytes, with all rooms. Tickmesh's
 * clients have different round trips there. The servers take turns, and each round has new players, who first play for
 * 3 to 11 s, until the compiler rests again. The second pass, which `--servers-only` leaves out, measures the clients and the age of dashes, with two rooms on
 * loopback, whose players dash five times as often. That load is light, as is `waiting`, so up to four servers
 * play at once.
 * Figures are medians of the rounds that pass the check. Ratios are taken within each round, and have their range.
 *
 * - CPU is the user and system time of whole processes. That of the clients includes the bench's own timers.
 * - Bytes are the payload of TCP, so they include WebSocket headers and pings. Those of WebRTC are not counted.
 * - The age of a roll or a dash is the time from `send`, or from reading the key, until another player's client has it.
 * - Lead, lateness of snapshots and interpolation delay are means of `room.stats`, read at the start and at the end.
 * - The check: no connection ends, and each player sees each roll or dash of the others, 99 % of them within 250 ms.
 *   95 % of the due rolls, ticks and states must happen. No player may switch to WebRTC by itself. The clients' process
 *   may be busy for 95 % of the time, or for half of it while it measures ages.
 */

import { CORES, CorePlacement, type Cores } from '../../harness/core-placement.ts'
import { type Rounds, withServers } from '../../harness/rounds.ts'
import { WARM_UP } from '../../harness/warm-up.ts'
import { machineText } from '../../markdown-table.ts'
import { option, readOptions } from '../../options.ts'
import { finish, heading } from '../../report.ts'
import { type Cost, combinedCost, serverCostOnly } from './cost.ts'
import { type CostRow, costRowOf, costTable, type Measured, methodText, timingTable } from './cost-table.ts'
import { fullLoad, lightLoad, type Pace } from './passes.ts'
import type { Workload } from './workloads.ts'

export interface WorkloadResult extends Pace {
  readonly cores: Cores
  readonly workload: string
  readonly players: number
  /** The players of the pass that measures the clients. */
  readonly timedPlayers: number
  readonly machine: string
  readonly servers: readonly CostRow[]
}

export async function runWorkload(workload: Workload, args: readonly string[]): Promise<void> {
  const { rounds, only, ...given } = readOptions(args, {
    workload: option.text,
    only: option.list(workload.entries.map(({ id }) => id)),
    rooms: option.number(workload.rooms, 1, 1000),
    rollSeconds: option.number(3, 0.5, 14),
    warmUp: WARM_UP,
    cores: CORES,
    serversOnly: option.flag,
    seconds: option.number(undefined, 1, 600),
    rounds: option.number(1, 1, 20),
    quick: option.flag,
  })
  const warmUpSeconds = given.warmUp ?? (given.quick ? 4 : undefined)
  const pace: Pace = {
    rooms: Math.floor(given.rooms),
    rounds,
    rollMs: 1000 * given.rollSeconds,
    warmUpSeconds,
    settleMs: 1000 * Math.min(workload.settleSeconds, warmUpSeconds ?? Number.POSITIVE_INFINITY),
    measureMs: 1000 * (given.seconds ?? (given.quick ? 0.4 : 1) * workload.seconds),
  }
  const entries = workload.entries.filter(({ id }) => only.includes(id))
  const players = pace.rooms * workload.playersPerRoom
  const timedRooms = given.serversOnly ? 0 : Math.min(pace.rooms, workload.clientRooms ?? pace.rooms)
  const timedPlayers = timedRooms * workload.playersPerRoom
  heading(`Peers: ${players} ${workload.title}, in rooms of ${workload.playersPerRoom}`)
  const hasOnePass = workload.clientRooms === undefined
  const placement = new CorePlacement(hasOnePass ? 'any' : given.cores)
  const passed = await withServers(workload.game, entries, async (started) => {
    if (hasOnePass) return lightLoad(started, workload, pace, 'both')
    const ofServers = await fullLoad(started, workload, pace, placement)
    const ofClients =
      timedRooms > 0 ? await lightLoad(started, workload, { ...pace, rooms: timedRooms }, 'clients') : []
    return combined(ofServers, ofClients)
  })
  const measured = entries.map((entry, at): Measured => ({ entry, rounds: [], ...passed[at] }))
  const servers = measured.map((one) => costRowOf(one, measured))
  const [machine, { cores }] = [machineText(), placement]
  console.log(`\n${timingTable(servers)}${costTable(servers, workload.acts)}\n`)
  const timed = timedPlayers > 0 ? ` Client CPU and ages are for ${timedPlayers} players.` : ''
  const rolls = workload.rates === undefined ? ` Each room rolls every ${pace.rollMs / 1000} s.` : ''
  console.log(
    `CPU and bytes for each player and second.${timed}${rolls} Medians of ${rounds} × ${pace.measureMs / 1000} s, on ${machine}. ${methodText(servers, cores)}`,
  )
  const about = { workload: workload.id, players, timedPlayers, ...pace, cores, machine }
  finish(args, { ...about, servers } satisfies WorkloadResult)
}

function combined(ofServers: readonly Rounds<Cost>[], ofClients: readonly Rounds<Cost>[]) {
  return ofServers.map(({ warmUp, rounds: costs }, at) => ({
    warmUp,
    clientsWarmUp: ofClients[at]?.warmUp,
    rounds: costs.map((cost, round) => {
      const other = ofClients[at]?.rounds[round]
      if (typeof cost === 'string') return cost
      if (other === undefined) return serverCostOnly(cost)
      return typeof other === 'string' ? other : combinedCost(cost, other)
    }),
  }))
}
