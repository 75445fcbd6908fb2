/** The duel's table, for the terminal and the docs. */
import { mean } from '../../figures.ts'
import { numberText, spreadOf, spreadText, tableText } from '../../published/cells.ts'
import { CONTENDER_NAMES, type Contender, type Network } from './duel-plan.ts'
import type { DuelFigures } from './duel-process.ts'

export interface DuelRow {
  readonly network: Network
  readonly contender: Contender
  readonly rounds: DuelFigures[]
}

export interface DuelResult {
  readonly isVirtual: boolean
  readonly seconds: number
  readonly colyseusVersion: string
  /** The machine's load average at the end of each duel. */
  readonly loads: readonly number[]
  readonly rows: readonly DuelRow[]
}

const HEADINGS = [
  'network',
  'framework',
  'hits, %',
  'key to other screen, mean, ms',
  '95th percentile',
  'uneven frames, %',
  'corrections/min',
  'bytes/s down',
  'up',
]

export function duelTable(result: DuelResult): string {
  const lines = result.rows.map(({ network, contender, rounds }) => {
    const values = (name: keyof DuelFigures) => rounds.map((round) => round[name])
    const plain = (name: keyof DuelFigures, digits = 0) => numberText(mean(values(name)), digits)
    // A median would hide the rare long stalls, in which most shots miss.
    const ranged = (name: keyof DuelFigures, digits = 0) => {
      const spread = spreadOf(values(name))
      return spreadText(spread && { ...spread, value: mean(values(name)) }, digits)
    }
    return [
      contender === CONTENDER_NAMES[0] ? `\`${network}\`` : '',
      contender,
      ranged('hitsPct', 1),
      ranged('latencyMs'),
      plain('latencyP95Ms'),
      plain('unevenFramesPct', 1),
      plain('correctionsPerMinute', 1),
      plain('bytesDown'),
      plain('bytesUp'),
    ]
  })
  return `${tableText(HEADINGS, lines)}\n\n${methodText(result)}`
}

export function methodText({ rows, isVirtual, seconds, loads, colyseusVersion }: DuelResult): string {
  const rounds = rows[0]?.rounds.length
  const method = `Each cell has the mean of ${rounds === 1 ? 'one round' : `${rounds} rounds`} of ${seconds} s, with Colyseus ${colyseusVersion}.`
  const machine = ` The load average was at most ${numberText(Math.max(...loads), 1)}, and timers fired at most ${numberText(timersLateMs(rows), 1)} ms late (99th percentile).`
  return isVirtual ? method : method + machine
}

export function timersLateMs(rows: readonly DuelRow[]): number {
  return Math.max(...rows.flatMap(({ rounds }) => rounds.map((round) => round.timersLateP99Ms)))
}
