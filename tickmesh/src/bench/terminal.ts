/** Terminal output of benches: coloured headings and tables. */
import { stripVTControlCharacters, styleText } from 'node:util'

export function heading(text: string): void {
  // Node 20 writes a list of styles even into a file.
  console.log(`\n${styleText('bold', styleText('cyan', text))}`)
}

export function progress(text: string): void {
  console.log(styleText('dim', `  ${text}`))
}

/** Prints a table with the first row as its header. Each column is as wide as its longest cell. */
export function table(rows: readonly (readonly string[])[]): void {
  const widths: number[] = []
  for (const row of rows)
    for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, visibleLength(cell))
  rows.forEach((row, index) => {
    const line = row
      .map((cell, at) => (at === 0 ? padEnd(cell, widths[at] ?? 0) : padStart(cell, widths[at] ?? 0)))
      .join('  ')
    console.log(`  ${index === 0 ? styleText('bold', line) : line}`)
  })
}

function visibleLength(text: string): number {
  return stripVTControlCharacters(text).length
}

function padEnd(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - visibleLength(text)))
}

function padStart(text: string, width: number): string {
  return ' '.repeat(Math.max(0, width - visibleLength(text))) + text
}
