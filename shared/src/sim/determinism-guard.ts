/**
 * In development, functions whose results can differ between machines or runs, such as Math.sin or Date.now, throw an
 * error while a step runs. This cannot catch `**` and `new Date`. The functions of `tickmesh/deterministic-math` pass.
 */

import { NetError } from '../errors/error.ts'

const MATH =
  'sin cos tan asin acos atan atan2 sinh cosh tanh asinh acosh atanh exp expm1 log log2 log10 log1p pow hypot cbrt random'
export const GUARDED_FUNCTIONS: Readonly<Record<string, readonly string[]>> = {
  Math: MATH.split(' '),
  Date: ['now'],
  performance: ['now'],
  crypto: ['getRandomValues', 'randomUUID'],
}

interface Guarded {
  readonly host: Record<string, unknown>
  readonly name: string
  /** Read anew for each run, because a game that loads later may replace the functions of `Math`. */
  original: unknown
  readonly own: boolean
  readonly refusal: (...values: unknown[]) => unknown
}

/** `tickmesh` has no such functions. */
const RARE = /h$|m1|log.|cbrt/

/** A motion has no `ctx`, because clients also run it between snapshots. */
function remedyFor(object: string, name: string, isMotion: boolean): string {
  if (name === 'random' || object === 'crypto')
    return isMotion
      ? 'A motion cannot draw random numbers. Give the entity a step that writes ctx.random() into a field and calls ctx.move(entity), or set the field in the rules.'
      : 'Use ctx.random().'
  if (object !== 'Math') return isMotion ? 'Count the time in a field: entity.age += dt.' : 'Use ctx.tick and ctx.dt.'
  const own = RARE.test(name) ? 'Compute it with exp, log or pow of tickmesh.' : `Import ${name} from tickmesh.`
  return `${own} Or begin the game's file with import 'tickmesh/deterministic-math', which also covers libraries.`
}

function refusal(ErrorClass: typeof NetError, object: string, name: string, isMotion: boolean): NetError {
  const problem = `${object}.${name} was called inside a ${isMotion ? 'motion' : 'step'}, but its result may differ between machines.`
  return new ErrorClass('NON_DETERMINISTIC', problem, remedyFor(object, name, isMotion))
}

/** While `run` executes its callback, the forbidden functions throw an error. */
export class FunctionGuard {
  /** True while a step has called code that is no part of the simulation. */
  isSuspended = false
  private readonly guarded: Guarded[] = []
  private world: { readonly clamping: boolean } | undefined

  /** Clients load this class on demand, and pass `NetError` in, so that it needs no chunk of its own. */
  constructor(ErrorClass: typeof NetError) {
    const globals = globalThis as unknown as Record<string, Record<string, unknown> | undefined>
    for (const [object, names] of Object.entries(GUARDED_FUNCTIONS)) {
      const host = globals[object]
      for (const name of names) {
        const original = host?.[name]
        if (host === undefined || typeof original !== 'function') continue
        const refuse = (...values: unknown[]): unknown => {
          if (this.isSuspended) return Reflect.apply(guarded.original as () => unknown, host, values)
          throw refusal(ErrorClass, object, name, this.world?.clamping === true)
        }
        // By this, `warnOnce` knows that a guarded step is running, even in another copy of Tickmesh.
        refuse.isGuard = true
        const own = Object.getOwnPropertyDescriptor(host, name) !== undefined
        const guarded: Guarded = { host, name, original, own, refusal: refuse }
        this.guarded.push(guarded)
      }
    }
  }

  /** The `world` says whether a motion runs. */
  run(work: () => void, world?: { readonly clamping: boolean }): void {
    this.world = world
    for (const guarded of this.guarded) {
      const { host, name } = guarded
      if (host[name] !== guarded.refusal) guarded.original = host[name]
      if (!(host[name] as { isDeterministic?: true } | undefined)?.isDeterministic) host[name] = guarded.refusal
    }
    try {
      work()
    } finally {
      for (const { host, name, original, own } of this.guarded) {
        if (own) host[name] = original
        else delete host[name]
      }
    }
  }
}

export class DeterminismGuard extends FunctionGuard {
  constructor() {
    super(NetError)
  }
}
