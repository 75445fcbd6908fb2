/**
 * Lets all clocks and timers of this process run slower. Shards and players then behave as on a machine that is so many
 * times as fast, so a small one can carry many players. The pauses that the protocols need stay the same.
 */
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'

export interface Slowness {
  /** 1 is real time. */
  readonly factor: number
  /** The wall time from which on clocks are slow. It is the same for all processes, so that their clocks agree. */
  readonly sinceMs: number
}

export const REAL_TIME: Slowness = { factor: 1, sinceMs: 0 }

/** This cannot be undone. */
export function slowDown({ factor, sinceMs }: Slowness): void {
  if (factor === 1) return
  const wallMs = Date.now
  const nowMs = performance.now.bind(performance)
  const startMs = nowMs()
  Date.now = () => Math.floor(sinceMs + (wallMs() - sinceMs) / factor)
  performance.now = () => startMs + (nowMs() - startMs) / factor
  globalThis.setTimeout = stretched(setTimeout, 1, factor)
  globalThis.setInterval = stretched(setInterval, 1, factor)
  timers.setTimeout = stretched(timers.setTimeout, 0, factor)
  AbortSignal.timeout = stretched(AbortSignal.timeout, 0, factor)
  Atomics.wait = stretched(Atomics.wait, 3, factor)
  syncBuiltinESMExports()
}

/** The same function, which waits longer. Its argument number `at` is the time. */
function stretched<Wait extends (...args: never[]) => unknown>(wait: Wait, at: number, factor: number): Wait {
  return new Proxy(wait, {
    apply(target, self, args: unknown[]) {
      const ms = args[at]
      if (typeof ms === 'number') args[at] = ms * factor
      return Reflect.apply(target, self, args)
    },
  })
}
