/**
 * Keeps the errors that a game's rules and bots throw. A server only logs them, but a test must fail. Warnings go to the
 * console.
 */
import type { JoinOverOptions } from '@tickmesh/client'
import type { Log } from '@tickmesh/server/host'
import type { Shape } from '@tickmesh/shared'

/** Tests cause these on purpose, by cutting connections. */
const OF_THE_TEST = new Set(['peer-dropped', 'timeline-shifted', 'overload', 'frozen'])

export class GameErrorCollector {
  readonly #errors: Error[] = []
  readonly #reported = new Set<string>()

  readonly log: Log = ({ level, event, stack, message }) => {
    if (stack === undefined) {
      if (level === 'warn' && !OF_THE_TEST.has(event)) console.warn(`[tickmesh] ${message}`)
      return
    }
    const error = new Error(message)
    error.stack = stack
    this.#errors.push(error)
  }

  /** Each player's client finds the same mistake, so only the first one is shown. */
  readonly report: JoinOverOptions<Shape>['report'] = ({ code, where, message, remedy }) => {
    if (!this.#reported.has(`${code} ${where}`)) console.warn(`[tickmesh] ${message} ${remedy}`)
    this.#reported.add(`${code} ${where}`)
  }

  readonly add = (error: unknown): void => {
    this.#errors.push(error instanceof Error ? error : new Error(String(error)))
  }

  get hasNew(): boolean {
    return this.#errors.length > 0
  }

  /** Returns the first error since the last call, if there was one. Errors after it are mostly its consequences. */
  take(): Error | undefined {
    return this.#errors.splice(0)[0]
  }
}
