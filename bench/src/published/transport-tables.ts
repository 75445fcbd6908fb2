/** What the WebSocket library and the TLS proxy cost. */
import { problemOf, type Turn } from '../peers/measurement.ts'
import type { ProxyRound } from '../proxy/proxy.ts'
import { spreadOf, spreadText, tableText } from './cells.ts'
import type { Sources } from './sources.ts'

const SERVERS = [
  ['tickmesh', 'Tickmesh'],
  ['hand-written', 'hand-written'],
] as const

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
  const cell = (all: readonly number[], digits = 0) => spreadText(spreadOf(all), digits)
  const rows = SERVERS.map(([id, title]) => {
    const onWs = values(`${id}-ws`, 'microsPerClientTick')
    const onUws = values(`${id}-uws`, 'microsPerClientTick')
    const savedPct = onUws.map((micros, round) => 100 * (1 - micros / (onWs[round] ?? Number.NaN)))
    const memory = ['ws', 'uws'].map((library) => cell(values(`${id}-${library}`, 'rssMb')))
    return [title, cell(onWs, 1), cell(onUws, 1), cell(savedPct), ...memory]
  })
  const headings = ['server', 'CPU on ws, µs', 'on uWebSockets.js', 'saved, %', 'memory on ws, MB', 'on uWebSockets.js']
  return `${tableText(headings, rows)}\n\nCPU time is per player and tick, with ${result.players} players. Each cell has the median and range of ${result.servers[0]?.rounds} rounds. Savings are taken within each round.`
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
