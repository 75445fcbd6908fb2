/** The cells and the layout of the bench's tables. */
import { cpus } from 'node:os'
import { median, round } from './figures.ts'

export type Column<Row> = readonly [heading: string, cell: (row: Row) => string]

/** The columns are padded, so the table can be read in a terminal and pasted into a page. */
export function tableOf<Row>(shown: readonly Column<Row>[], rows: readonly Row[]): string {
  const columns = shown.map(([heading, cell]) => {
    const cells = rows.map(cell)
    const width = Math.max(heading.length, ...cells.map(({ length }) => length))
    return [heading, '-'.repeat(width), ...cells].map((text) => text.padEnd(width))
  })
  const line = (row: number) => `| ${columns.map((column) => column[row]).join(' | ')} |`
  return Array.from({ length: rows.length + 2 }, (_, row) => line(row)).join('\n')
}

/** The median of the values that are numbers, or null if there is none. */
export function middle(values: readonly number[], digits: number): number | null {
  const known = values.filter(Number.isFinite)
  return known.length === 0 ? null : round(median(known), digits)
}

export function figure(value: number | null, digits: number): string {
  return value?.toLocaleString('en-US', { minimumFractionDigits: digits }) ?? '-'
}

export function checkText({ problems, rounds }: { problems: readonly string[]; rounds: number }): string {
  if (problems.length === 0) return 'passes'
  return `fails in ${problems.length} of ${rounds}: ${[...new Set(problems)].join('; ')}`
}

/** For the line below a table. */
export function machineText(nodeVersion = process.versions.node): string {
  return `${cpus().length} cores of ${cpus()[0]?.model}, Node ${nodeVersion}`
}
