/** The figures of one measurement under a workload, and the check that is the same for all servers. */

import { clientsProblem, MAX_BUSY_SHARE } from '../../../../tickmesh/src/commands/bench/client-load.ts'
import { ROUND_TRIPS_MS } from '../../../../tickmesh/src/commands/bench/round-trips.ts'
import { percentile, sum } from '../../figures.ts'
import type { ServerFigures } from '../../harness/measured-process.ts'
import type { Timing } from '../client.ts'
import { IN_TIME_MS, MIN_SHARE } from '../measurement.ts'
import type { PlayersFigures, PlayersSetup } from './players.ts'
import type { Workload } from './workloads.ts'

type Rules = Pick<Workload, 'playersPerRoom' | 'acts' | 'rates'>
type Served = Pick<ServerFigures, 'wallMs' | 'cpuMicros' | 'clientTicks' | 'rssMb'>
type Load = Pick<PlayersSetup, 'rooms' | 'rollMs' | 'pass' | 'link'>

/** In a busier process, messages wait for other clients' work, and that counts as latency. */
const MAX_BUSY_SHARE_FOR_LATENCY = 0.5

/** CPU times and bytes are for one player and one second. */
export type Cost = ReturnType<typeof costOf>

export function costOf(workload: Rules, load: Load, served: Served, played: PlayersFigures) {
  const players = load.rooms * workload.playersPerRoom
  const each = (total: number, { wallMs }: { wallMs: number }) => total / players / (wallMs / 1000)
  const ageP99Ms = percentile(played.agesMs, 0.99)
  const timing = (name: keyof Timing) => sum(played.timings.map((client) => client[name])) / played.timings.length

  function problem(): string | undefined {
    const { acts, rates } = workload
    if (played.failure !== undefined) return `a connection ended: ${played.failure}`
    const isTimed = load.pass !== 'server'
    const ofClients = clientsProblem(played.busyShare, isTimed ? MAX_BUSY_SHARE_FOR_LATENCY : MAX_BUSY_SHARE)
    if (ofClients !== undefined) return ofClients
    if (load.link === undefined && played.onWebRtc > 0) return `${played.onWebRtc} players switched to WebRTC`
    if (played.unseen > 0 || played.acts === 0) return `${acts} not seen`
    if (ageP99Ms > IN_TIME_MS + (isTimed ? 0 : Math.max(...ROUND_TRIPS_MS))) return `${acts} late`
    if (rates === undefined) {
      const due = Math.floor((load.rooms * played.wallMs) / load.rollMs)
      return played.acts < MIN_SHARE * due ? `${acts} missing` : undefined
    }
    if (each(served.clientTicks, served) < MIN_SHARE * rates.ticks) return 'ticks missing'
    return each(played.states, played) < MIN_SHARE * rates.states ? 'states missing' : undefined
  }

  return {
    serverMicros: each(served.cpuMicros, served),
    rssMb: served.rssMb,
    clientMicros: each(played.cpuMicros, played),
    clientsBusyPct: 100 * played.busyShare,
    bytesDown: each(played.bytesDown, played),
    bytesUp: each(played.bytesUp, played),
    ageP50Ms: percentile(played.agesMs, 0.5),
    ageP99Ms,
    /** Means of the clients. NaN if they do not know their timing. */
    leadMs: timing('leadMs'),
    snapshotLatenessMs: timing('snapshotLatenessMs'),
    interpolationDelayMs: timing('interpolationDelayMs'),
    lateInputsPct: (100 * each(played.lateInputs, played)) / each(served.clientTicks, served),
    actsSeen: played.agesMs.length,
    actsUnseen: played.unseen,
    /** Why the measurement fails the check. */
    problem: problem(),
  }
}

/** Takes the server's figures from the pass at full load, and the clients' from their own pass. Both must be valid. */
export function combinedCost(ofServer: Cost, ofClients: Cost): Cost {
  const { serverMicros, rssMb, bytesDown, bytesUp } = ofServer
  return {
    ...ofClients,
    ...{ serverMicros, rssMb, bytesDown, bytesUp },
    actsSeen: ofServer.actsSeen + ofClients.actsSeen,
    actsUnseen: ofServer.actsUnseen + ofClients.actsUnseen,
    problem: ofServer.problem ?? ofClients.problem,
  }
}

/** At full load, the clients' figures include the queue of their process and the delay of their round trips. */
export function serverCostOnly(cost: Cost): Cost {
  const none = Number.NaN
  const timing = { leadMs: none, snapshotLatenessMs: none, interpolationDelayMs: none, lateInputsPct: none }
  return { ...cost, ...timing, clientMicros: none, ageP50Ms: none, ageP99Ms: none }
}
