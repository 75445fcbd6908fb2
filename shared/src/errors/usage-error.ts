/** Errors about mistakes in a game's code. Production clients name only the place, because full texts cost bytes. */
import { NetError, type NetErrorCode } from './error.ts'

/** Write `FULL_TEXTS && [problem, remedy]`, so that a minifier removes the texts from production clients. */
export type Explanation = false | readonly [problem: string, remedy: string]

export function usageError(code: NetErrorCode, place: string, explanation: Explanation): NetError {
  const [problem, remedy] = explanation || [
    `there is a mistake in ${place}.`,
    'Run a development build: its error says more.',
  ]
  return new NetError(code, problem, remedy)
}
