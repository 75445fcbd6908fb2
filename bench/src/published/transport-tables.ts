/** What the WebSocket library and the TLS proxy cost. */
import { coresText } from '../harness/core-placement.ts'
import { warmUpText } from '../harness/warm-up.ts'
import { problemOf, type Turn } from '../peers/measurement.ts'
import type { ProxyRound } from '../proxy/proxy.ts'
import { ratiosText, spreadOf, spreadText, tableText } from './cells.ts'
import type { Sources } from './sources.ts'

/** The id of the same server on plain `ws`. */
function onWs(id: string): string {
  return id.startsWith('colyseus') ? 'colyseus' : id.replace(/-(uws|links)$/, '-ws')
}

export function librariesTable(sources: Sources): string {
  const [result] = sources.outputs('libraries')
  if (result === undefined) return 'No figures.'
  for (const { title, problems, rounds } of result.servers)
    if (problems.length > 0)
      sources.leaveOut('libraries', `${problems.length} of ${rounds} rounds of ${title}`, problems)
  const values = (id: string, name: keyof Turn) =>
    (result.servers.find((server) => server.id === id)?.measurements ?? []).map((turn) =>
      typeof turn === 'string' || problemOf(turn) !== undefined ? Number.NaN : turn[name],
    )
  const micros = (id: string) => values(id, 'microsPerClientTick')
  const rows = result.servers.map(({ id, title }) => [
    title,
    spreadText(spreadOf(micros(id)), 1),
    ratiosText(micros(id), micros('hand-written-ws')),
    ratiosText(micros(id), micros(onWs(id))),
    spreadText(spreadOf(values(id, 'rssMb'))),
  ])
  const headings = ['server', 'CPU, µs', 'hand-written on ws = 1', 'the same server on ws = 1', 'memory, MB']
  return `${tableText(headings, rows)}\n\nCPU time is per player and tick, with ${result.players} players. Each cell has the median and range of ${result.servers[0]?.rounds} rounds, and ratios are taken within each round. ${warmUpText(result.servers)} ${coresText(result.cores)}`
}

export function proxyTable(sources: Sources): string {
  const [result] = sources.outputs('proxy')
  if (result === undefined) return 'No figures.'
  const { rounds, players, seconds, caddyVersion } = result
  const problems = rounds.flatMap(({ problem }) => problem ?? [])
  if (problems.length > 0) sources.leaveOut('proxy', `${problems.length} of ${rounds.length} rounds`, problems)
  const valid = rounds.filter(({ problem }) => problem === undefined)
  const cell = (read: (round: ProxyRound) => number) => spreadText(spreadOf(valid.map(read)))
  const row = (title: string, micros: 'proxyMicros' | 'serverMicros', mb: 'proxyMb' | 'serverMb') => [
    title,
    cell((round) => round[micros]),
    cell((round) => round[micros] / 100),
    cell((round) => round[mb]),
  ]
  const table = tableText(
    ['process', 'CPU per player and second, µs', '% of a core per 100 players', 'memory, MB'],
    [
      row(`Caddy ${caddyVersion}`, 'proxyMicros', 'proxyMb'),
      row('the server of a bare game', 'serverMicros', 'serverMb'),
    ],
  )
  return `${table}\n\n${players} players on WebSockets, at 60 ticks and 20 snapshots a second. Each cell has the median and range of ${rounds.length} rounds of ${seconds} s.`
}
