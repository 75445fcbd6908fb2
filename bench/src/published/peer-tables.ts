/** The comparisons with other frameworks. */
import { type CostFigure, type CostRow, methodText, validFigure } from '../peers/workloads/cost-table.ts'
import { ratiosText, type Spread, spreadOf, spreadText, tableText } from './cells.ts'
import type { Sources } from './sources.ts'

type Part = 'peers' | 'waiting'

export function serversOf(sources: Sources, part: Part): readonly CostRow[] {
  const servers = sources.outputs(part)[0]?.servers ?? []
  for (const { title, problems, rounds } of servers)
    if (problems.length > 0) sources.leaveOut(part, `${problems.length} of ${rounds} rounds of ${title}`, problems)
  return servers
}

function costs(server: CostRow | undefined, name: CostFigure): number[] {
  return server?.measurements.map((round) => validFigure(round, name)) ?? []
}

export function costSpread(server: CostRow | undefined, name: CostFigure): Spread | undefined {
  return spreadOf(costs(server, name))
}

export function peersTables(sources: Sources, part: Part): string {
  const [result] = sources.outputs(part)
  if (result === undefined) return 'No figures.'
  const servers = serversOf(sources, part)
  const colyseus = servers.find(({ id }) => id === 'colyseus')
  const cells = (server: CostRow, ...names: CostFigure[]) => names.map((name) => spreadText(costSpread(server, name)))
  const cpu = (server: CostRow, name: CostFigure) => [
    server.title,
    ...cells(server, name),
    ratiosText(costs(server, name), costs(colyseus, name)),
  ]
  const timed =
    result.timedPlayers < result.players ? ` for the servers, and ${result.timedPlayers} for the clients` : ''
  return [
    tableText(
      ['server', 'CPU, µs', 'Colyseus = 1', 'memory, MB', 'bytes down', 'bytes up'],
      servers.map((server) => [...cpu(server, 'serverMicros'), ...cells(server, 'rssMb', 'bytesDown', 'bytesUp')]),
    ),
    tableText(
      ['client', 'CPU, µs', 'Colyseus = 1', 'latency, median, ms', '99th percentile, ms'],
      servers.map((server) => [...cpu(server, 'clientMicros'), ...cells(server, 'ageP50Ms', 'ageP99Ms')]),
    ),
    `CPU time and bytes are per player and second, with ${result.players} players${timed}. Each cell has the median and range of ${servers[0]?.rounds} rounds of ${result.measureMs / 1000} s, and ratios are taken within each round. ${methodText(servers, result.cores)}`,
  ].join('\n\n')
}
