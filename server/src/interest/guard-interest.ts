/**
 * Wraps the functions of `rules.interest`. They change no state, so a throw need not undo anything. It counts as the
 * answer that shows least, and so costs one viewer one entity or event.
 */
import { phase } from '@tickmesh/shared/internal'
import { isThenable } from '../log/catch-game-errors.ts'
import type { UntypedInterest } from './interest-api.ts'

export type InterestFunction = 'visible' | 'center' | 'priority' | 'hears' | 'extents' | 'predict'

interface ErrorSink {
  /** May throw the error again, which fails the room. */
  threw(name: InterestFunction, error: unknown): void
  rejected(name: InterestFunction, error: unknown): void
  /** `visible` or `hears` has returned a truthy value other than `true`. */
  notBoolean?(name: InterestFunction): void
}

export interface SpectatorErrors extends ErrorSink {
  /** `visible` has thrown for this entity. */
  failedFor(entity: object): void
  /** False for a while after `failedFor`, because a throw takes a hundred times as long as an answer. */
  mayAskAbout(entity: object): boolean
}

export interface InterestErrors extends ErrorSink {
  readonly ofSpectators: SpectatorErrors
}

const RETHROW: ErrorSink = {
  threw(_name, error) {
    throw error
  },
  rejected() {},
}

export const UNGUARDED: InterestErrors = {
  ...RETHROW,
  ofSpectators: { ...RETHROW, failedFor() {}, mayAskAbout: () => true },
}

const THREW = Symbol('threw')

/** Call this with a result that may be a promise. It is no answer, and its rejection must not end the process. */
export function catchRejection(errors: ErrorSink, name: InterestFunction, result: unknown): void {
  if (isThenable(result)) watch(errors, name, result)
}

// A function of its own, because with its closure, each call of `catchRejection` would allocate memory.
function watch(errors: ErrorSink, name: InterestFunction, result: PromiseLike<unknown>): void {
  Promise.resolve(result).catch((error: unknown) => errors.rejected(name, error))
}

/** `self` is the function's `this`. */
export function guarded<A, B, C, D, E, Result>(
  errors: ErrorSink,
  name: InterestFunction,
  run: (a: A, b: B, c: C, d: D, e: E) => Result,
  fallback: Result,
  self?: object,
): (a: A, b: B, c?: C, d?: D, e?: E) => Result {
  return (a, b, c, d, e) => {
    const { isInInterest } = phase
    phase.isInInterest = true
    try {
      const result = run.call(self, a, b, c as C, d as D, e as E)
      catchRejection(errors, name, result)
      if (result && result !== true && (name === 'visible' || name === 'hears')) errors.notBoolean?.(name)
      phase.isInInterest = isInInterest
      return result
    } catch (error) {
      phase.isInInterest = isInInterest
      errors.threw(name, error)
      return fallback
    }
  }
}

type Visible = NonNullable<UntypedInterest['visible']>
type Hears = NonNullable<UntypedInterest['hears']>

function guardVisible(errors: InterestErrors, visible: Visible, self: object): Visible {
  const { ofSpectators } = errors
  const forPlayer = guarded(errors, 'visible', visible, false, self)
  const forSpectators = guarded(ofSpectators, 'visible', visible, THREW as boolean | typeof THREW, self)
  return (room, viewer, entity) => {
    if (viewer !== undefined) return forPlayer(room, viewer, entity)
    if (!ofSpectators.mayAskAbout(entity)) return false
    const answer = forSpectators(room, viewer, entity)
    if (answer === THREW) ofSpectators.failedFor(entity)
    return answer === true
  }
}

function guardHears(errors: InterestErrors, hears: Hears, self: object): Hears {
  const forPlayer = guarded(errors, 'hears', hears, false, self)
  const forSpectators = guarded(errors.ofSpectators, 'hears', hears, false, self)
  return (room, viewer, event, fields, isSeen) =>
    (viewer === undefined ? forSpectators : forPlayer)(room, viewer, event, fields, isSeen)
}

/** `Viewpoints` guards `center`, together with the getters of its points. */
export function guardInterest(rule: UntypedInterest, errors: InterestErrors): UntypedInterest {
  const { grid, center, visible, priority, hears } = rule
  return {
    ...rule,
    ...(grid && { grid }),
    ...(center && { center: center.bind(rule) }),
    ...(visible && { visible: guardVisible(errors, visible, rule) }),
    ...(priority && { priority: guarded(errors, 'priority', priority, 1, rule) }),
    ...(hears && { hears: guardHears(errors, hears, rule) }),
  }
}
