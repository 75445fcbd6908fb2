/** The figures of one measurement under a workload, and the check that is the same for all servers. */

import { percentile, sum } from '../../figures.ts'
import type { Timing } from '../client.ts'
import { IN_TIME_MS, MIN_SHARE } from '../measurement.ts'
import type { PlayersFigures } from './players.ts'
import type { Served } from './servers.ts'
import type { Workload } from './workload.ts'

type Rules = Pick<Workload, 'playersPerRoom' | 'acts' | 'rates'>
type Load = { readonly rooms: number; readonly rollMs: number }

/** CPU times and bytes are for one player and one second. */
export type Cost = ReturnType<typeof costOf>

export function costOf(workload: Rules, load: Load, served: Served, played: PlayersFigures, idle?: Served) {
  const players = load.rooms * workload.playersPerRoom
  const each = (total: number, { wallMs }: { wallMs: number }) => total / players / (wallMs / 1000)
  const ageP99Ms = percentile(played.agesMs, 0.99)
  const timing = (name: keyof Timing) => sum(played.timings.map((client) => client[name])) / played.timings.length

  function problem(): string | undefined {
    const { acts, rates } = workload
    if (played.failure !== undefined) return `a connection ended: ${played.failure}`
    if (played.unseen > 0 || played.acts === 0) return `${acts} not seen`
    if (ageP99Ms > IN_TIME_MS) return `${acts} late`
    if (rates === undefined) {
      const due = Math.floor((load.rooms * played.wallMs) / load.rollMs)
      return played.acts < MIN_SHARE * due ? `${acts} missing` : undefined
    }
    if (each(served.clientTicks, served) < MIN_SHARE * rates.ticks) return 'ticks missing'
    return each(played.states, played) < MIN_SHARE * rates.states ? 'states missing' : undefined
  }

  return {
    serverMicros: each(served.cpuMicros, served),
    /** The part of `serverMicros` that a cluster also takes without any room. NaN for a single server. */
    idleMicros: idle === undefined ? Number.NaN : each(idle.cpuMicros, idle),
    rssMb: served.rssMb,
    clientMicros: each(played.cpuMicros, played),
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
