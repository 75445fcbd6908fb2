/** Makes a problem of the server's warning that a predicted step needs what its page lacks. */
import type { Problem } from './problem.ts'

/** The first two sentences of the warning say what is wrong. The others are the remedy. */
export function hiddenReadProblem(warning: string): Problem {
  const sentences = warning.split(/(?<=\.) /)
  const [where = 'step'] = warning.split(' ')
  const message = sentences.slice(0, 2).join(' ')
  return { level: 'error', code: 'HIDDEN_READ', where, message, remedy: sentences.slice(2).join(' ') }
}
