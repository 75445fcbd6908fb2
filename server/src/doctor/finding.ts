/** What the doctor says about a server, and how that is printed. */

import { styleText } from 'node:util'
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'

export interface Finding {
  /**
   * `problem`: some or all players cannot play, or will not be able to. `warning`: it may become a problem, or could not
   * be checked.
   */
  readonly level: 'ok' | 'warning' | 'problem'
  /** A short, stable name, such as `PROXY_NOT_TRUSTED`. */
  readonly code: string
  /** What is so, with the value that was found. */
  readonly message: string
  /** What the finding means for players. Empty if all is well. */
  readonly effect: string
  /** What to do about it. Empty if all is well. */
  readonly remedy: string
}

/** A check that yields what it finds, and may return what later checks need. */
export type Findings<Result = void> = AsyncGenerator<Finding, Result, undefined>

export function ok(code: string, message: string): Finding {
  return { level: 'ok', code, message, effect: '', remedy: '' }
}

export function warning(code: string, message: string, effect: string, remedy: string): Finding {
  return { level: 'warning', code, message, effect, remedy }
}

export function problem(code: string, message: string, effect: string, remedy: string): Finding {
  return { level: 'problem', code, message, effect, remedy }
}

/** Makes a problem of an error. Errors of Tickmesh say themselves what to do. */
export function problemOf(code: string, error: unknown, effect: string): Finding {
  if (!(error instanceof NetError)) return problem(code, messageOf(error), effect, 'Fix the error in the message.')
  const { text, remedy } = error
  const message = text.slice(0, text.length - remedy.length).trim()
  return problem(code, `${message.slice(0, 1).toUpperCase()}${message.slice(1)}`, effect, remedy)
}

const COLOURS = { ok: 'green', warning: 'yellow', problem: 'red' } as const

/** Writes findings for people. */
export function reportOf(findings: readonly Finding[]): string {
  const of = (wanted: Finding['level']) => findings.filter(({ level }) => level === wanted)
  const bad = findings.filter(({ level }) => level !== 'ok')
  const described = bad.map(({ level, code, message, effect, remedy }) =>
    [styleText(COLOURS[level], `${level} ${code}`), message, effect, remedy].join('\n  '),
  )
  const good = of('ok').map(({ message }) => `${styleText('green', 'ok')} ${message}`)
  const counts = [counted(of('problem').length, 'problem'), counted(of('warning').length, 'warning')].flat()
  const summary = bad.length === 0 ? styleText('green', 'No problem found.') : `${counts.join(' and ')}.`
  return [...described, good.join('\n'), summary].filter((part) => part !== '').join('\n\n')
}

function counted(count: number, name: string): readonly string[] {
  return count === 0 ? [] : [`${count} ${name}${count === 1 ? '' : 's'}`]
}
