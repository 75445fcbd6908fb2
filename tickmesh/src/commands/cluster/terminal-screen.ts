/**
 * Shows lines in a terminal, in place of the lines that it showed before. Without a terminal it prints them one after
 * another.
 */
import { stripVTControlCharacters } from 'node:util'

const CLEAR_BELOW = '\u001b[J'
const DEFAULT_COLUMNS = 120
const DEFAULT_ROWS = 40

export class TerminalScreen {
  private written = 0

  get watched(): boolean {
    return process.stdout.isTTY === true
  }

  get colours(): boolean {
    return this.watched && (process.env.NO_COLOR ?? '') === '' && process.env.TERM !== 'dumb'
  }

  get width(): number {
    return (this.watched && process.stdout.columns) || DEFAULT_COLUMNS
  }

  show(lines: readonly string[]): void {
    const { stdout } = process
    if (!this.watched) return void stdout.write(`\n${lines.join('\n')}\n`)
    // Shows only as many lines as fit into the terminal, because lines that have scrolled out of it cannot be replaced.
    const shown = lines.slice(0, (stdout.rows || DEFAULT_ROWS) - 1)
    // Cut long lines. Otherwise they would wrap and take two rows, and the next table would not cover this one exactly.
    // Cut lines lose their colours.
    const fitting = shown.map((line) => {
      const plain = stripVTControlCharacters(line)
      return plain.length < this.width ? line : plain.slice(0, this.width - 1)
    })
    const back = this.written === 0 ? '' : `\u001b[${this.written}A\r${CLEAR_BELOW}`
    stdout.write(`${back}${fitting.join('\n')}\n`)
    this.written = shown.length
  }
}
