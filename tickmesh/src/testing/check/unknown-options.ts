/** Makes problems of the unknown options and habits that `checkOptions` finds while a game loads and plays. */
import { type Advice, listenToAdvice } from '@tickmesh/shared/internal'
import { errorsFirst, type Problem } from './problem.ts'

/**
 * Adds the unknown options before the problems that `check` returns, which they often cause. Unknown names get this
 * `level`.
 */
export async function withUnknownOptions(
  level: Problem['level'],
  check: () => Promise<readonly Problem[]>,
): Promise<readonly Problem[]> {
  const found = new Map<string, Problem>()
  const stop = listenToAdvice(({ code, where, problem: message, remedy }: Advice) => {
    if (found.has(message)) return
    const { stack = '' } = new Error(message)
    found.set(message, { level: code === 'UNKNOWN_OPTION' ? level : 'warning', code, where, message, remedy, stack })
  })
  const others = await check().finally(stop)
  return [...found.values(), ...others].sort(errorsFirst)
}
