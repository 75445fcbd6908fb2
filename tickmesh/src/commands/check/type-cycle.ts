/** If a game's type depends on itself, TypeScript reports that in every file of the cycle, among errors that only follow. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { PlacedProblem } from '../../testing/check/problem.ts'

export const CYCLE =
  /in its own (initializer|type annotation)|in one of its return expressions|circularly references? (itself|themselves)/
export const CYCLE_CURE =
  'Export each function whose types use the game apart from the fields, not in one object with them, and wrap it in defineGame: bat: { fields: batFields, step: (bat, input, ctx): void => stepBat(bat, input, ctx) }. See docs/manual/types.md.'

/** Replaces the reports of such a cycle by one, which comes first. It is an error only if the check fails anyway. */
export function withCycleFirst(problems: readonly PlacedProblem[], root: string): readonly PlacedProblem[] {
  const cycle = problems.filter(({ message }) => CYCLE.test(message))
  const ofGame = cycle.find((one) => one.message.startsWith('TS7022') && isGame(one, root))
  if (ofGame === undefined) return problems
  // A circular alias loses its parameters, so each use of it "is not generic".
  const circular = new Set(cycle.map(nameIn))
  const others = problems.filter(
    (one) => !cycle.includes(one) && !(one.message.startsWith('TS2315') && circular.has(nameIn(one))),
  )
  const name = nameIn(ofGame)
  const first: PlacedProblem = {
    ...ofGame,
    level: problems.some(({ level }) => level === 'error') ? 'error' : 'warning',
    message: `TS7022: '${name}' is in a type cycle, so it has the type 'any': its definition uses a type made from \`typeof ${name}\`. Other type errors may follow from this.`,
    remedy: CYCLE_CURE,
  }
  return [first, ...others]
}

function nameIn({ message }: PlacedProblem): string | undefined {
  return /'(.*?)'/.exec(message)?.[1]
}

function isGame({ place = '' }: PlacedProblem, root: string): boolean {
  const [, file = '', line] = /^(.*):(\d+):\d+$/.exec(place) ?? []
  const source = readFileSync(join(root, file), 'utf8')
    .split('\n')
    .slice(Number(line) - 1)
  return /^[^=]*=\s*(\w+\.)?defineGame\b/.test(source.join('\n'))
}
