/** Terminal output of the bench commands: coloured headings and tables for people, and one JSON line for machines. */
import { styleText } from 'node:util'

export { heading, progress, table } from '../../tickmesh/src/bench/terminal.ts'

/** Formats a figure and its target. The text is green if the value is at most the target, otherwise red. */
export function judged(value: number, goal: number, unit = ''): string {
  const text = `${value}${unit}`
  return value <= goal
    ? styleText('green', `${text} (at most ${goal}${unit})`)
    : styleText('red', `${text} (over ${goal}${unit})`)
}

/** Prints the result as JSON if --json is set. Call it last: scripts read the last line of the output. */
export function finish(args: readonly string[], result: object): void {
  if (args.includes('--json')) console.log(JSON.stringify(result))
}
