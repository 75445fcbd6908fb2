/** Prints the result of the grid. */
import { styleText } from 'node:util'
import { formatValue, withUnit } from '../report-page/format.ts'
import { heading, progress, table } from '../terminal.ts'
import { COST_FIGURES, FIGURE_GROUPS, NO_ADVICE, networkName, notesOn } from './game-metrics.ts'
import type { GameResult } from './game-result.ts'

export function showGrid(result: GameResult): void {
  const { game, roomSize, playedBy, secondsPerCell, cells, costs, advice } = result
  heading(`What players feel: ${game}, ${roomSize} ${playedBy}, ${secondsPerCell} s on each network`)
  for (const { name, figures } of FIGURE_GROUPS) {
    if (name !== undefined) heading(name)
    const columns = figures.filter(({ column }) => column !== undefined)
    table([
      ['', ...columns.map(({ column = '' }) => column)],
      ['network, with its round trip', ...columns.map(({ unit }) => unit)].map((text) => styleText('dim', text)),
      ...cells.map((cell) => [
        networkName(cell),
        ...columns.map(({ read, digits }) => formatValue(read(cell), digits)),
      ]),
    ])
  }
  for (const note of notesOn(result)) progress(note)
  heading('What the game costs on this machine')
  const width = Math.max(...COST_FIGURES.map(({ name }) => name.length))
  for (const { name, read, digits, unit } of COST_FIGURES)
    console.log(`  ${name.padEnd(width)}  ${withUnit(formatValue(read(costs), digits).padStart(6), unit)}`)
  heading('What would help')
  for (const { setting, text } of advice) console.log(`  ${styleText('bold', setting)}\n    ${text}`)
  if (advice.length === 0) console.log(`  ${NO_ADVICE}`)
}
