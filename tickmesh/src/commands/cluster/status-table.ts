/** Formats the live table of `tickmesh cluster`, with one line per shard. */

import { styleText } from 'node:util'
import type { ShardReport } from '../../supervisor/ipc-messages.ts'
import type { ShardRow, ShardState } from '../../supervisor/shard-process.ts'
import { sum } from '../../testing/statistics.ts'
import { aligned, widthOf } from '../bench/terminal.ts'

export interface TableStyle {
  readonly colours: boolean
  /** The width of the terminal in characters. If the table does not fit, the least important columns are left out. */
  readonly width: number
}

type Colour = 'green' | 'red' | 'yellow' | 'cyan' | 'dim'
type Paint = (colour: Colour, text: string) => string

interface Column {
  readonly head: string
  readonly right: boolean
  /** In a narrow terminal, the columns with the lowest rank are left out first. */
  readonly rank: number
  /** Returns the text for a living shard that has sent a report. */
  readonly of: (report: ShardReport, paint: Paint, state: ShardState) => string
}

const COLOURS: Readonly<Record<ShardState, Colour>> = {
  starting: 'dim',
  running: 'green',
  frozen: 'cyan',
  draining: 'yellow',
  stopping: 'yellow',
  left: 'dim',
  dead: 'red',
}
const LATENESS = 'tick late p99'
/** A membership's generation is a long number. The table shows only its last five digits. */
const GENERATION_DIGITS = 100_000

const COLUMNS: readonly Column[] = [
  { head: 'membership', right: true, rank: 9, of: membershipOf },
  { head: 'members', right: true, rank: 7, of: ({ cluster }) => String(cluster.views.view?.members.length ?? '') },
  { head: 'lease', right: true, rank: 8, of: leaseOf },
  { head: 'rooms', right: true, rank: 6, of: ({ rooms }) => String(rooms) },
  { head: 'players', right: true, rank: 5, of: ({ players }) => String(players) },
  { head: 'standby', right: true, rank: 3, of: ({ cluster }) => String(cluster.standby.held.length) },
  { head: LATENESS, right: true, rank: 2, of: ({ tickLatenessP99Ms }) => `${tickLatenessP99Ms.toFixed(1)} ms` },
  { head: 'page', right: false, rank: 4, of: ({ page }) => page },
]

const SHORT_PAGE: Column = { head: 'page', right: false, rank: 4, of: ({ page }) => page.replace('http://', '') }

export function tableOf(rows: readonly ShardRow[], { colours, width }: TableStyle): string[] {
  const paint: Paint = (colour, text) => (colours ? styleText(colour, text, { validateStream: false }) : text)
  let columns = COLUMNS
  let lines = drawn(rows, columns, paint, true)
  const fits = (): boolean => lines.every((line) => widthOf(line) < width)
  if (!fits()) {
    columns = columns.filter(({ head }) => head !== LATENESS).map((one) => (one.head === 'page' ? SHORT_PAGE : one))
    lines = drawn(rows, columns, paint, false)
  }
  while (!fits() && columns.length > 1) {
    const min = Math.min(...columns.map(({ rank }) => rank))
    columns = columns.filter(({ rank }) => rank !== min)
    lines = drawn(rows, columns, paint, false)
  }
  return [...lines, '', ...summary(rows).map((text) => paint('dim', text))]
}

function drawn(rows: readonly ShardRow[], columns: readonly Column[], paint: Paint, withPid: boolean): string[] {
  const heads = ['shard', 'state', ...(withPid ? ['pid'] : []), ...columns.map(({ head }) => head)]
  const right = [false, false, ...(withPid ? [true] : []), ...columns.map((column) => column.right)]
  const cells = rows.map(({ name, pid, state, report }) => {
    const isAlive = state !== 'dead' && state !== 'left'
    const shown = [name, paint(COLOURS[state], state)]
    if (withPid) shown.push(isAlive ? String(pid ?? '') : '')
    if (report !== undefined && isAlive) shown.push(...columns.map(({ of }) => of(report, paint, state)))
    return shown
  })
  const [head = '', ...lines] = aligned([heads, ...cells], (at) => right[at] === true).map((line) => line.trimEnd())
  return [paint('dim', head), ...lines]
}

function membershipOf({ cluster }: ShardReport, paint: Paint): string {
  const { view: membership, phase } = cluster.views
  return membership === undefined
    ? paint('yellow', phase)
    : `${membership.generation % GENERATION_DIGITS}.${membership.number}`
}

function leaseOf({ cluster }: ShardReport, paint: Paint, state: ShardState): string {
  // A frozen shard sends no reports, so its last one is outdated.
  if (state === 'frozen') return paint('dim', '?')
  const { leaseLeftMs } = cluster.views
  return leaseLeftMs > 0 ? paint('green', `${Math.round(leaseLeftMs)} ms`) : paint('red', 'none')
}

function summary(rows: readonly ShardRow[]): string[] {
  const heard = rows.flatMap(({ state, report }) =>
    state === 'dead' || state === 'left' || report === undefined ? [] : [{ state, report }],
  )
  if (heard.length === 0)
    return [rows.some(({ state }) => state === 'starting') ? 'the shards are starting' : 'no shard is running']
  const total = (name: 'rooms' | 'players') => sum(heard.map(({ report }) => report[name]))
  const views = new Set(
    heard.flatMap(({ report }) => {
      const { view: membership } = report.cluster.views
      return membership === undefined ? [] : [`${membership.generation}.${membership.number}`]
    }),
  )
  const survives = Math.max(0, ...heard.map(({ report }) => report.cluster.views.survives))
  const agreed =
    views.size === 0
      ? 'no membership yet'
      : views.size === 1
        ? 'one membership'
        : `${views.size} different memberships at the moment`
  const counts = `${counted(total('rooms'), 'room')}, ${counted(total('players'), 'player')}`
  const lines = [`${counted(heard.length, 'shard')}, ${agreed}, ${counts}; ${lossesOf(survives)}`]
  lines.push(...versionLines(heard.find(({ state }) => state === 'running')?.report))
  const hasAuthority = heard.some(({ report }) => report.cluster.views.authority !== undefined)
  if (views.size === 0 && !hasAuthority && heard.length < rows.length)
    lines.push('A majority of the first shards must run to form the cluster. Start more of them.')
  const stuck = heard.filter(({ state }) => state === 'running')
  const hasNone = ({ report }: { report: ShardReport }): boolean => report.cluster.views.leaseLeftMs <= 0
  if (stuck.some(({ report }) => report.cluster.views.view !== undefined) && stuck.every(hasNone))
    lines.push(
      'No majority of the shards is running, so rooms are paused. Start the dead shards, or let the frozen ones continue.',
    )
  return lines
}

/** Each shard knows the versions of all. */
function versionLines(report: ShardReport | undefined): string[] {
  return (report?.cluster.versions ?? []).map(
    ({ name, shards, players, isOutdated }) =>
      `version ${name}${isOutdated ? ' (outdated)' : ''}: ${counted(players, 'player')} on ${[...shards].sort().join(', ')}`,
  )
}

function lossesOf(survives: number): string {
  return survives === 0 ? 'no shard may fail now' : `${survives} may fail at once`
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`
}
