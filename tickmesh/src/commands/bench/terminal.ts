/** Terminal output of benches: coloured headings and tables. */
import { stripVTControlCharacters, styleText } from 'node:util'

export function heading(text: string): void {
  console.log(`\n${styleText(['bold', 'cyan'], text)}`)
}

export function progress(text: string): void {
  console.log(styleText('dim', `  ${text}`))
}

/** Prints a table with the first row as its header. Each column is as wide as its longest cell. */
export function table(rows: readonly (readonly string[])[]): void {
  aligned(rows, (column) => column > 0).forEach((line, index) => {
    console.log(`  ${index === 0 ? styleText('bold', line) : line}`)
  })
}

/** Returns a line for each row, in which the cells stand in columns. Cells may have colours. */
export function aligned(rows: readonly (readonly string[])[], isRight: (column: number) => boolean): string[] {
  const widths: number[] = []
  for (const row of rows) for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, widthOf(cell))
  const padded = (cell: string, at: number): string => {
    const space = ' '.repeat((widths[at] ?? 0) - widthOf(cell))
    return isRight(at) ? space + cell : cell + space
  }
  return rows.map((row) => row.map(padded).join('  '))
}

export function widthOf(text: string): number {
  return stripVTControlCharacters(text).length
}
