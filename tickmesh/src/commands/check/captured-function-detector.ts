/**
 * During a step, the determinism guard replaces `Math.sin`, `Date.now` and the like. It misses a reference that a module
 * took when it loaded, as in `const { sin } = Math`. So modules get stand-ins, which notice a call under the guard.
 */
import { GUARDED_FUNCTIONS } from '@tickmesh/shared/internal'
import { type Problem, ProblemCollector } from '../../testing/check/problem.ts'

export class CapturedFunctionDetector {
  /** The guard's error for the first call of each function. */
  readonly #refusals = new Map<unknown, unknown>()

  async whileLoading<Loaded>(load: () => Promise<Loaded>): Promise<Loaded> {
    const restores = Object.entries(GUARDED_FUNCTIONS).flatMap(([object, names]) =>
      names.map((name) => this.#replace(Reflect.get(globalThis, object), name)),
    )
    try {
      return await load()
    } finally {
      for (const restore of restores) restore()
    }
  }

  /** Returns what steps have called since the last time. */
  take(): readonly Problem[] {
    const problemCollector = new ProblemCollector()
    for (const error of this.#refusals.values()) problemCollector.threw('step', error, { level: 'error', remedy: '' })
    this.#refusals.clear()
    return problemCollector.list
  }

  #replace(host: Record<string, (...args: unknown[]) => unknown>, name: string): () => void {
    const original = host[name]
    if (original === undefined) return () => {}
    const isOwn = Object.hasOwn(host, name)
    const standIn = (...args: unknown[]): unknown => {
      const current = host[name]
      try {
        if (current !== undefined && 'isGuard' in current && !this.#refusals.has(original)) current()
      } catch (error) {
        this.#refusals.set(original, error)
      }
      return original.apply(host, args)
    }
    host[name] = standIn
    return () => {
      // `tickmesh/deterministic-math` may have installed its own function.
      if (host[name] !== standIn) return
      if (isOwn) host[name] = original
      else delete host[name]
    }
  }
}
