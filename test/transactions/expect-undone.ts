/** The property: a room in which calls throw equals its twin, in which they never ran. */
import { type Outcome, play } from './play.ts'
import type { Scenario } from './scenario.ts'

const CONTEXT = 80

/** Returns the first difference, in both versions. */
export function differenceOf(notes: readonly string[], others: readonly string[]): string[] | undefined {
  const at = [...notes, undefined].findIndex((note, index) => note !== others[index])
  if (at < 0) return undefined
  const [note = 'nothing', other = 'nothing'] = [notes[at], others[at]]
  const from = Math.max(0, [...note].findIndex((letter, index) => letter !== other[index]) - CONTEXT)
  return [note, other].map(
    (text) => `${from > 0 ? `${text.slice(0, 50)} … ` : ''}${text.slice(from, from + 3 * CONTEXT)}`,
  )
}

export async function expectUndone(scenario: Scenario): Promise<Outcome> {
  const outcome = await play(scenario)
  if (outcome.faults.length > 0) throw new Error(outcome.faults.join('\n'))
  const twin = await play(scenario, outcome.failures)
  const [found, expected] = differenceOf(outcome.notes, twin.notes) ?? []
  if (found !== undefined) throw new Error(`The room differs from its twin.\nroom: ${found}\ntwin: ${expected}`)
  return outcome
}
