/** Formats the published numbers and tables. */
import { mean, round } from '../figures.ts'
import { figure } from '../markdown-table.ts'

export const NO_FIGURE = 'no figure'

export interface Spread {
  readonly value: number
  readonly min: number
  readonly max: number
}

/** The median and range of the finite values. With an even count, the median is the mean of the middle two. */
export function spreadOf(values: readonly number[]): Spread | undefined {
  const sorted = values.filter(Number.isFinite).sort((a, b) => a - b)
  if (sorted.length === 0) return undefined
  const middle = sorted.slice((sorted.length - 1) >> 1, (sorted.length >> 1) + 1)
  return { value: mean(middle), min: Math.min(...sorted), max: Math.max(...sorted) }
}

export function numberText(value: number | undefined, digits = 0): string {
  return value !== undefined && Number.isFinite(value) ? figure(round(value, digits), digits) : NO_FIGURE
}

export function spreadText(spread: Spread | undefined, digits = 0): string {
  const [value, min, max] = [spread?.value, spread?.min, spread?.max].map((one) => numberText(one, digits))
  return min === max ? `${value}` : `${value} (${min}–${max})`
}

/** Divides within each round, so that a slow minute of the machine affects both sides. */
export function ratiosText(ours: readonly number[], theirs: readonly number[]): string {
  return spreadText(spreadOf(ours.map((value, round) => value / (theirs[round] ?? Number.NaN))), 2)
}

export function ratioText(ours: Spread | undefined, theirs: Spread | undefined): string {
  return numberText(ours && theirs && ours.value / theirs.value, 2)
}

/** The cells are not padded, so that a new figure changes only its own line. */
export function tableText(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`
  return [line(headings), `|${'---|'.repeat(headings.length)}`, ...rows.map(line)].join('\n')
}
