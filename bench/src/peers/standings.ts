/** Turns the measurements of all servers into the bench's result, and into a table in Markdown. */
import { sum } from '../figures.ts'
import type { Rounds } from '../harness/rounds.ts'
import { type Column, checkText, figure, middle, tableOf } from '../markdown-table.ts'
import { spreadOf, spreadText } from '../published/cells.ts'
import { problemOf, type Turn } from './measurement.ts'

interface Outcome extends Rounds<Turn> {
  readonly id: string
  readonly title: string
}

/** The figures are medians of the rounds that passed the check, or null if none did. */
export type Standing = ReturnType<typeof standingOf>

export function standingOf({ id, title, rounds, warmUp }: Outcome, baseline: Outcome | undefined) {
  const turns = rounds.filter((turn) => typeof turn !== 'string')
  const of = (figure: keyof Turn, digits: number) =>
    middle(
      rounds.map((turn) => validFigure(turn, figure)),
      digits,
    )
  const microsOf = (turn: Turn | string | undefined) => validFigure(turn, 'microsPerClientTick')
  const ratios = rounds.map((turn, index) => microsOf(turn) / microsOf(baseline?.rounds[index]))
  return {
    id,
    title,
    warmUp,
    microsPerClientTick: of('microsPerClientTick', 1),
    /** CPU time divided by that of the baseline in the same round. */
    vsHandWritten: spreadOf(ratios),
    bytesPerClientPerSecond: of('bytesPerClientPerSecond', 0),
    rssMb: of('rssMb', 0),
    tickLatenessP99Ms: of('tickLatenessP99Ms', 1),
    moveAgeP50Ms: of('moveAgeP50Ms', 0),
    moveAgeP99Ms: of('moveAgeP99Ms', 0),
    /** Sums of all rounds. */
    movesSeen: sum(turns.map((turn) => turn.movesSeen)),
    movesUnseen: sum(turns.map((turn) => turn.movesUnseen)),
    /** One reason for each round that failed the check. */
    problems: rounds.flatMap((turn) => (typeof turn === 'string' ? turn : (problemOf(turn) ?? []))),
    rounds: rounds.length,
    /** Each round as measured, including those that failed. */
    measurements: rounds,
  }
}

/** NaN for a failed round, in which the server may have saved CPU time by doing less. */
function validFigure(turn: Turn | string | undefined, name: keyof Turn): number {
  return typeof turn === 'object' && problemOf(turn) === undefined ? turn[name] : Number.NaN
}

const COLUMNS: readonly Column<Standing>[] = [
  ['server', ({ title }) => title],
  ['CPU per client and tick, µs', (row) => figure(row.microsPerClientTick, 1)],
  ['against hand-written on ws', ({ vsHandWritten }) => (vsHandWritten ? spreadText(vsHandWritten, 2) : '-')],
  ['bytes per client and second', (row) => figure(row.bytesPerClientPerSecond, 0)],
  ['memory, MB', (row) => figure(row.rssMb, 0)],
  ['tick lateness p99, ms', (row) => figure(row.tickLatenessP99Ms, 1)],
  ['age of moves p50, ms', (row) => figure(row.moveAgeP50Ms, 0)],
  ['p99, ms', (row) => figure(row.moveAgeP99Ms, 0)],
  ['check', checkText],
]

export function markdownTable(standings: readonly Standing[]): string {
  return tableOf(COLUMNS, standings)
}
