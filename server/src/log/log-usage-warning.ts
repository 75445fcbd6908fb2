import type { Advice } from '@tickmesh/shared/internal'
import type { Log } from './log-line.ts'

/** Returns a function that logs an unknown option, or a habit from another framework. */
export function logAdvice(log: Log): (advice: Advice) => void {
  return ({ where, problem, remedy }) => {
    const event = where.startsWith('defineRules.') ? 'rule-misspelt' : 'unknown-option'
    log({ level: 'warn', event, message: `${problem} ${remedy}` })
  }
}
