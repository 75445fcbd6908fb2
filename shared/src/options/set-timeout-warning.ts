import type { Advice } from './usage-warning.ts'

/**
 * The advice for rules that call `setTimeout` or `setInterval`. A server finds such calls in the text of its hooks.
 * `tickmesh check` has a parser, and also finds those in other functions.
 */
export function adviceForTimer(where: string, timer: string): Advice {
  const problem = `${where} calls ${timer}, which keeps running after the room has ended, and is lost when the room moves.`
  const remedy = `Use room.${timer === 'setTimeout' ? 'schedule' : 'scheduleEvery'}, with a function in \`timers\` of the rules.`
  return { code: 'GLOBAL_TIMER', where, problem, remedy }
}
