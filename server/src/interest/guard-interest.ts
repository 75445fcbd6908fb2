/**
 * Wraps the functions of `rules.interest`. They change no state, so a throw need not undo anything. It counts as the
 * answer that shows least, and so costs one viewer one entity or event.
 */
import { isThenable } from '../log/catch-game-errors.ts'
import type { UntypedInterest } from './interest-api.ts'

export type InterestFunction = 'visible' | 'center' | 'priority' | 'hears' | 'extents' | 'predict'

export interface InterestErrors {
  /** May throw the error again, which fails the room. */
  threw(name: InterestFunction, error: unknown): void
  rejected(name: InterestFunction, error: unknown): void
}

export const UNGUARDED: InterestErrors = {
  threw(_name, error) {
    throw error
  },
  rejected() {},
}

/** Call this with a result that may be a promise. It is no answer, and its rejection must not end the process. */
export function catchRejection(errors: InterestErrors, name: InterestFunction, result: unknown): void {
  if (isThenable(result)) watch(errors, name, result)
}

// A function of its own, because with its closure, each call of `catchRejection` would allocate memory.
function watch(errors: InterestErrors, name: InterestFunction, result: PromiseLike<unknown>): void {
  Promise.resolve(result).catch((error: unknown) => errors.rejected(name, error))
}

/** `self` is the function's `this`. */
export function guarded<A, B, C, D, E, Result>(
  errors: InterestErrors,
  name: InterestFunction,
  run: (a: A, b: B, c: C, d: D, e: E) => Result,
  fallback: Result,
  self?: object,
): (a: A, b: B, c?: C, d?: D, e?: E) => Result {
  return (a, b, c, d, e) => {
    try {
      const result = run.call(self, a, b, c as C, d as D, e as E)
      catchRejection(errors, name, result)
      return result
    } catch (error) {
      errors.threw(name, error)
      return fallback
    }
  }
}

/** `Viewpoints` guards `center`, together with the getters of its points. */
export function guardInterest(rule: UntypedInterest, errors: InterestErrors): UntypedInterest {
  const { grid, center, visible, priority, hears } = rule
  return {
    ...rule,
    ...(grid && { grid }),
    ...(center && { center: center.bind(rule) }),
    ...(visible && { visible: guarded(errors, 'visible', visible, false, rule) }),
    ...(priority && { priority: guarded(errors, 'priority', priority, 1, rule) }),
    ...(hears && { hears: guarded(errors, 'hears', hears, false, rule) }),
  }
}
