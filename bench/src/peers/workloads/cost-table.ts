/** Turns the measurements of a workload into its result, and into a table in Markdown with Tickmesh's goals. */
import { sum } from '../../figures.ts'
import { type Cores, coresText } from '../../harness/core-placement.ts'
import { type WarmUp, warmUpText } from '../../harness/warm-up.ts'
import { type Column, checkText, figure, middle, tableOf } from '../../markdown-table.ts'
import { type Spread, spreadOf, spreadText } from '../../published/cells.ts'
import type { Cost } from './cost.ts'
import type { Entry } from './workloads.ts'

/** Each round has a measurement, or the reason why there is none. */
export interface Measured {
  readonly entry: Omit<Entry, 'server'>
  readonly rounds: (Cost | string)[]
  readonly warmUp?: WarmUp | undefined
  readonly clientsWarmUp?: WarmUp | undefined
}

export type CostFigure = Exclude<keyof Cost, 'problem'>

/** NaN for a failed round, in which the server may have saved CPU time by doing less. */
export function validFigure(round: Cost | string | undefined, name: CostFigure): number {
  return typeof round === 'object' && round.problem === undefined ? round[name] : Number.NaN
}

/** The figures are medians of the valid rounds, or null if there is none. Ratios are taken within each round. */
export function costRowOf({ entry, rounds, warmUp, clientsWarmUp }: Measured, all: readonly Measured[]) {
  const roundsOf = (id: string) => all.find((other) => other.entry.id === id)?.rounds
  const values = (name: CostFigure) => rounds.map((round) => validFigure(round, name))
  const total = (name: CostFigure) => sum(rounds.map((round) => (typeof round === 'object' ? round[name] : 0)))
  const ratios = (name: CostFigure, against = entry.against) =>
    values(name).map((value, round) => value / validFigure(roundsOf(against)?.[round], name))
  return {
    id: entry.id,
    title: entry.title,
    against: entry.against,
    clientAgainst: entry.clientAgainst,
    warmUp,
    clientsWarmUp,
    serverMicros: middle(values('serverMicros'), 0),
    serverRatio: spreadOf(ratios('serverMicros')),
    serverGoal: entry.serverGoal ?? null,
    clientMicros: middle(values('clientMicros'), 0),
    clientRatio: spreadOf(ratios('clientMicros', entry.clientAgainst)),
    clientGoal: entry.clientGoal ?? null,
    bytesDown: middle(values('bytesDown'), 1),
    bytesUp: middle(values('bytesUp'), 1),
    ageP50Ms: middle(values('ageP50Ms'), 0),
    ageP99Ms: middle(values('ageP99Ms'), 0),
    leadMs: middle(values('leadMs'), 1),
    snapshotLatenessMs: middle(values('snapshotLatenessMs'), 1),
    interpolationDelayMs: middle(values('interpolationDelayMs'), 1),
    lateInputsPct: middle(values('lateInputsPct'), 2),
    actsSeen: total('actsSeen'),
    actsUnseen: total('actsUnseen'),
    problems: rounds.flatMap((round) => (typeof round === 'string' ? round : (round.problem ?? []))),
    rounds: rounds.length,
    /** Each round as measured, including those that failed. */
    measurements: rounds,
  }
}

export type CostRow = ReturnType<typeof costRowOf>

/** `acts` is what the players do: 'rolls' or 'dashes'. */
export function costTable(rows: readonly CostRow[], acts: string): string {
  const columns: Column<CostRow>[] = [
    ['server', ({ title }) => title],
    ['server CPU, µs', (row) => figure(row.serverMicros, 0)],
    ['against', (row) => row.against + (row.clientAgainst ? `; client: ${row.clientAgainst}` : '')],
    ['times', (row) => ratioText(row.serverRatio, row.serverGoal)],
    ['client CPU, µs', (row) => figure(row.clientMicros, 0)],
    ['times', (row) => ratioText(row.clientRatio, row.clientGoal)],
    ['bytes down', (row) => figure(row.bytesDown, 1)],
    ['up', (row) => figure(row.bytesUp, 1)],
    [`age of ${acts} p50, ms`, (row) => figure(row.ageP50Ms, 0)],
    ['p99, ms', (row) => figure(row.ageP99Ms, 0)],
    ['check', checkText],
  ]
  return tableOf(columns, rows)
}

/** The parts of the age that clients measure themselves. Empty if none does. */
export function timingTable(rows: readonly CostRow[]): string {
  const columns: Column<CostRow>[] = [
    ['server', ({ title }) => title],
    ['lead, ms', (row) => figure(row.leadMs, 1)],
    ['from a tick to its snapshot at the client, ms', (row) => figure(row.snapshotLatenessMs, 1)],
    ['interpolation delay, ms', (row) => figure(row.interpolationDelayMs, 1)],
    ['late inputs, %', (row) => figure(row.lateInputsPct, 2)],
  ]
  const timed = rows.filter(({ leadMs }) => leadMs !== null)
  return timed.length === 0 ? '' : `${tableOf(columns, timed)}\n\n`
}

/** For the text below a table. */
export function methodText(rows: readonly CostRow[], cores: Cores): string {
  const clients = rows.map(({ title, clientsWarmUp }) => ({ title: `the clients of ${title}`, warmUp: clientsWarmUp }))
  return `${warmUpText([...rows, ...clients])} ${coresText(cores)}`
}

function ratioText(ratio: Spread | undefined, goal: number | null): string {
  if (ratio === undefined) return '-'
  return spreadText(ratio, 2) + (goal === null ? '' : ` (goal ${goal}${ratio.value > goal ? ', missed' : ''})`)
}
