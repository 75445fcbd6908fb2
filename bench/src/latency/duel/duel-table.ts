/** The duel's tables, for the terminal and the docs. */
import { basename } from 'node:path'
import { mean, sum } from '../../figures.ts'
import { numberText, spreadOf, spreadText, tableText } from '../../published/cells.ts'
import type { Contender, Network } from './duel-plan.ts'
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

type Rounds = readonly DuelFigures[]
type Columns = Readonly<Record<string, (rounds: Rounds) => string>>

const valuesOf = (rounds: Rounds, name: keyof DuelFigures) => rounds.map((round) => round[name])

function plain(name: keyof DuelFigures, digits = 0) {
  return (rounds: Rounds) => numberText(mean(valuesOf(rounds, name)), digits)
}

/** A median would hide the rare long stalls, in which most shots miss. */
function ranged(name: keyof DuelFigures, digits = 0) {
  return (rounds: Rounds) => {
    const values = valuesOf(rounds, name)
    const spread = spreadOf(values)
    return spreadText(spread && { ...spread, value: mean(values) }, digits)
  }
}

/** Each jump has the same weight, so a round without jumps has none. */
function jumpSize(rounds: Rounds): string {
  const jumps = sum(valuesOf(rounds, 'jumpsPerMinute'))
  if (jumps === 0) return ''
  const meanMm = sum(rounds.map((round) => round.jumpsPerMinute * round.jumpMeanMm)) / jumps
  return `${numberText(meanMm / 1000, 2)} (${numberText(Math.max(...valuesOf(rounds, 'jumpMaxMm')) / 1000, 2)})`
}

const PLAY_COLUMNS: Columns = {
  'hits, %': ranged('hitsPct', 1),
  'key to other screen, mean, ms': ranged('latencyMs'),
  '95th percentile': plain('latencyP95Ms'),
  'uneven frames, %': plain('unevenFramesPct', 1),
  'corrections/min': plain('correctionsPerMinute', 1),
  'bytes/s down': plain('bytesDown'),
  up: plain('bytesUp'),
}

const STALL_COLUMNS: Columns = {
  'jumps/min': plain('jumpsPerMinute', 1),
  'jump, mean (max), m': jumpSize,
  'age of hits, mean, ms': plain('hitAgeMs'),
  '95th percentile': plain('hitAgeP95Ms'),
  'misplaced hits, %': plain('misplacedHitsPct', 1),
  'phantom hits, %': plain('phantomHitsPct', 1),
  'redials/min': plain('redialsPerMinute', 1),
}

export function duelTable(result: DuelResult): string {
  const { rows } = result
  const tables = [PLAY_COLUMNS, STALL_COLUMNS].map((columns) => {
    const lines = rows.map(({ network, contender, rounds }, at) => [
      network === rows[at - 1]?.network ? '' : `\`${basename(network)}\``,
      contender,
      ...Object.values(columns).map((cell) => cell(rounds)),
    ])
    return tableText(['network', 'framework', ...Object.keys(columns)], lines)
  })
  return [...tables, ...rows.flatMap(lossText), methodText(result)].join('\n\n')
}

function lossText({ network, contender, rounds }: DuelRow): string[] {
  const [players, turns] = [sum(valuesOf(rounds, 'lostPlayers')), sum(valuesOf(rounds, 'unshownTurns'))]
  if (players + turns === 0) return []
  return [
    `${contender} on \`${basename(network)}\`: ${players} of ${2 * rounds.length} clients gave up, and ${turns} turns were never shown. Their latency counts until the duel's end.`,
  ]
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
