/** Reads the code of hooks, steps and motions, and finds timers and uses of `this` that belong to another framework. */

import { hasOwn } from '../platform/has-own.ts'
import { HABITS } from './other-framework-hints.ts'
import { adviceForTimer } from './set-timeout-warning.ts'
import type { Advice } from './usage-warning.ts'

const COMMENTS_AND_TEXTS = /\/\*[\s\S]*?\*\/|\/\/.*|'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"/g

export function lintHooks(rules: object): Advice[] {
  const hooks = Object.entries(rules).flatMap(([name, value]): [string, unknown][] => {
    if (!['messages', 'commands', 'timers'].includes(name)) return /^on[A-Z]/.test(name) ? [[name, value]] : []
    return Object.entries(value ?? {}).map(([inner, run]) => [`${name}.${inner}`, run])
  })
  return hooks.flatMap(([hook, run]) => {
    const code = String(run).replace(COMMENTS_AND_TEXTS, ' ')
    const where = `rules.${hook}`
    const found = [...code.matchAll(/\bthis\.(\w+)/g)].flatMap(([, name = '']): Advice | [] => {
      const remedy = hasOwn(HABITS, name) && !(name in rules) ? HABITS[name] : undefined
      const problem = `${where} uses this.${name}, but \`this\` is not the room.`
      return remedy === undefined ? [] : { code: 'UNKNOWN_OPTION', where, problem, remedy }
    })
    // A timeout within a promise is a way to wait, which a hook may do.
    const timer = (/\bPromise\b/.test(code) ? /(?<![.\w])setInterval\b/ : /(?<![.\w])set(Interval|Timeout)\b/).exec(
      code,
    )
    return timer === null ? found : [...found, adviceForTimer(where, timer[0])]
  })
}

export interface GameCode {
  /** The game's step, then the step and the motion of each entity type. */
  readonly code: readonly unknown[]
  readonly entities: readonly { readonly name: string }[]
}

export function timersInSteps({ code, entities }: GameCode): Advice[] {
  const places = ['step', ...entities.flatMap(({ name }) => [`entities.${name}.step`, `entities.${name}.motion`])]
  return places.flatMap((where, at): Advice | [] => {
    const timer = /\bset(Interval|Timeout)\b/.exec(String(code[at]).replace(COMMENTS_AND_TEXTS, ' '))
    if (timer === null) return []
    const problem = `${where} calls ${timer[0]}. Clients simulate a tick repeatedly, and cannot roll a timer back.`
    const remedy = 'Count ticks in a field: if (entity.wait > 0) entity.wait -= 1.'
    return { code: 'GLOBAL_TIMER', where, problem, remedy }
  })
}
