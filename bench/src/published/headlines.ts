/** The README's timed rows. They use the same functions as their pages, and name the costly cases, too. */
import type { CostFigure } from '../peers/workloads/cost-table.ts'
import { corePercent, highestLoad } from './capacity-tables.ts'
import { NO_FIGURE, numberText, spreadText, tableText } from './cells.ts'
import type { Starter } from './parts.ts'
import { clusterPauses, machinePauses, type Pause } from './pause-tables.ts'
import { costSpread, serversOf } from './peer-tables.ts'
import type { Sources } from './sources.ts'

export function headlinesTable(sources: Sources): string {
  const servers = new Map(serversOf(sources, 'peers').map((server) => [server.id, server]))
  const compared = (name: CostFigure) => {
    const of = (id: string) => spreadText(costSpread(servers.get(id), name))
    return `${of('tickmesh-ws')} on WebSocket, ${of('tickmesh-deployed')} with WebRTC and kept matches; hand-written ${of('hand-written-ws')}, Colyseus ${of('colyseus')}`
  }
  const held = (starter: Starter) => {
    const row = highestLoad(sources, starter)
    return `\`${starter}\`: ${row ? `${numberText(row.players)} at ${spreadText(corePercent(row))} % of a core, in ${numberText(row.memoryMb)} MB` : NO_FIGURE}`
  }
  const pause = (of: Pause | undefined) => (of ? `${numberText(of.medianMs)} / ${numberText(of.longestMs)}` : NO_FIGURE)
  const kills = clusterPauses(sources, 'failover')
  const vanishes = clusterPauses(sources, 'vanish')
  return tableText(
    ['what', 'on loopback, without a TLS proxy; ranges in brackets'],
    [
      [
        '[Players on one core](docs/benchmarks/starters.md), as deployed, with a lossy player in each WebRTC room',
        `${held('strike')}; ${held('football')}; ${held('quest')}. Games with many rigid bodies hold fewer`,
      ],
      [
        '[Latency from an input to other clients](docs/benchmarks/servers.md#other-frameworks), without loss, before interpolation: median, ms',
        compared('ageP50Ms'),
      ],
      [
        '[Pause when a shard dies](docs/benchmarks/cluster.md): median / longest, ms',
        `${pause(machinePauses(sources)?.kill)} on one machine, from disk. With standbys: ${pause(kills?.supervised)} under a supervisor, ${pause(kills?.unsupervised)} without, ${pause(vanishes?.unsupervised)} if its machine vanishes`,
      ],
    ],
  )
}
