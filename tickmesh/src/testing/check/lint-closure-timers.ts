/** Finds calls of `room.after` and `room.every` in the game's code, also those that no match of the check reaches. */
import type { Rules } from '@tickmesh/server/host'
import { advise, CLOSURE_TIMERS } from '@tickmesh/shared/internal'
import { COMMENTS_AND_TEXTS } from './lint-definition.ts'

/** An array may be named `room`, too. The first argument of its `every` is a function. */
const CALLS = { after: /\broom\.after\(/, every: /\broom\.every\((?!\s*(\([^()]*\)\s*=>|[\w$]+\s*(=>|\))))/ }

/** `source` is the text of the game's files. Without it, only the functions in `rules` are read. */
export function adviseOnClosureTimers(rules: Rules, source: string | undefined): void {
  const functions = Object.values(rules).flatMap((value) => [value, ...Object.values(value ?? {})])
  const code = (source ?? functions.filter((one) => typeof one === 'function').join('\n')).replace(
    COMMENTS_AND_TEXTS,
    '',
  )
  for (const name of ['after', 'every'] as const) {
    const where = `room.${name}`
    // With the words of a call that is reached, the two make one problem.
    const problem = `${where} does not exist in the rules.`
    if (CALLS[name].test(code)) advise({ code: 'UNKNOWN_OPTION', where, problem, remedy: CLOSURE_TIMERS[name] })
  }
}
