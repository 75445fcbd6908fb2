/** Terminal output of the bench commands: coloured headings and tables for people, and one JSON line for machines. */
import { styleText } from 'node:util'
import { table } from '../../tickmesh/src/commands/bench/terminal.ts'

export { heading, progress, table } from '../../tickmesh/src/commands/bench/terminal.ts'

/** Formats a figure and its target. The text is green if the value is at most the target, otherwise red. */
export function judged(value: number, goal: number, unit = ''): string {
  const text = `${value}${unit}`
  return value <= goal
    ? styleText('green', `${text} (at most ${goal}${unit})`)
    : styleText('red', `${text} (over ${goal}${unit})`)
}

/** Prints a line for each figure, with its name as words: `runsDeleted` becomes "runs deleted". `goals` are upper bounds. */
export function figuresTable(
  columns: Readonly<Record<string, object>>,
  goals: Readonly<Record<string, number>> = {},
): void {
  const all = Object.values(columns)
  const rows = [...new Set(all.flatMap(Object.keys))].map((name) => {
    const goal = goals[name]
    const cells = all.map((figures) => Reflect.get(figures, name) ?? '')
    const words = name.replace(/[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`)
    return [words, ...cells.map((value) => (goal === undefined ? String(value) : judged(value, goal)))]
  })
  table([['', ...Object.keys(columns)], ...rows])
}

/** Prints the result as JSON if --json is set. Call it last: scripts read the last line of the output. */
export function finish(args: readonly string[], result: object): void {
  if (args.includes('--json')) console.log(JSON.stringify(result))
}
