/** Prints the result of a load test. */
import { styleText } from 'node:util'
import { heading, table } from '../terminal.ts'
import { type LoadResult, STEP_COLUMNS, serverText, verdictOf } from './load-result.ts'

export function showLoad(result: LoadResult): void {
  const { game, roomSize, playedBy, secondsPerStep, steps, end } = result
  heading(`Load on ${serverText(result)}: ${game}, rooms of ${roomSize} ${playedBy}, ${secondsPerStep} s a step`)
  const rows = steps.map((step) => STEP_COLUMNS.map(([, text]) => text(step)))
  if (rows.length > 0) table([STEP_COLUMNS.map(([name]) => name), ...rows])
  console.log(`\n  ${styleText('bold', verdictOf(result))}\n  What ended the search: ${end}`)
}
