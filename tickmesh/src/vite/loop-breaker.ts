/**
 * Keeps the dev server alive when the game's code blocks its event loop. The watchdog calls in here from the middle of
 * that code. A loop is stopped by a throw, so the server recovers as from any other error.
 *
 * No time limit tells an endless loop from a long job. So a loop is only named, until a save has made its code
 * obsolete, or it is about to exhaust the memory.
 */
import { totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { watchForHangs } from '@tickmesh/server/internal'
import { ownPlaces } from './explain-error.ts'
import { LOOP_HOOK } from './mark-loops.ts'
import { releaseSignals } from './release-signals.ts'

/** The watchdog looks four times a second, and first after about a second. */
const WARN_AT_LOOK = 5
/** V8 aborts the process when one array reaches about twice this size. */
const MAX_HEAP_GROWTH_BYTES = 2 ** 29
const MAX_FRAMES = 200

export interface LoopBreakerOptions {
  /** The folder of the author's project. */
  readonly root: string
  /** Whether a file has been saved since the game loaded it. */
  hasEdit(): boolean
  /** The `ops.hangMs` that the author has set, or 0. */
  hangMs(): number
  warn(line: string): void
  onStop(): void
}

interface Loop {
  readonly id: number
  /** Its stack begins at the loop. */
  readonly error: Error
  readonly depth: number
}

/** One stretch of time in which the event loop does not turn. */
interface Hang {
  looks: number
  /** Set while the running loops are being recorded, from one look to the next. */
  running: Map<number, Loop> | undefined
  outermost: Loop | undefined
  isFillingMemory: boolean
  restoreSignals: (() => void) | undefined
}

export class LoopBreaker {
  readonly #options: LoopBreakerOptions
  readonly #stopWatching: () => void
  /** These loops throw at once while `#isBreaking`, because a retry or the next tick would block again. */
  readonly #stopped = new Map<number, Error>()
  #isBreaking = false
  #hang: Hang | undefined
  #memoryBefore = memoryNow()

  constructor(options: LoopBreakerOptions) {
    this.#options = options
    this.#stopWatching = watchForHangs({ blocked: () => this.#blocked(), alive: () => this.#alive() }, options.hangMs)
    this.#setHook()
  }

  /** Call this when the old code has stopped. The hook slows all loops down. */
  codeReplaced(): void {
    this.#isBreaking = false
    this.#setHook()
  }

  close(): void {
    this.#stopWatching()
    this.#alive()
    this.codeReplaced()
  }

  #blocked(): void {
    this.#hang ??= {
      looks: 0,
      running: undefined,
      outermost: undefined,
      isFillingMemory: false,
      restoreSignals: undefined,
    }
    const hang = this.#hang
    hang.looks++
    if (hang.running !== undefined) hang.outermost = outermostOf(hang.running)
    hang.isFillingMemory = this.#isFillingMemory()
    const loop = hang.outermost
    // A timer of old code can run a stopped loop again.
    const mustStop = this.#options.hasEdit() || (loop !== undefined && this.#stopped.has(loop.id))
    if (mustStop && loop !== undefined) this.#stop(loop, 'This loop blocked the server, and was stopped.')
    // After a stop, another loop may catch the error and block in its turn.
    if (hang.looks === 1 || mustStop || hang.isFillingMemory) hang.running = new Map()
    // On a busy machine, recording the first loop can take longer than one look.
    else if (loop !== undefined || hang.looks >= WARN_AT_LOOK) hang.running = undefined
    this.#setHook()
    if (hang.looks > 1) this.#report(hang, loop)
  }

  #report(hang: Hang, loop: Loop | undefined): void {
    if (hang.restoreSignals !== undefined && hang.looks !== WARN_AT_LOOK) return
    const { root, warn } = this.#options
    const [place] = ownPlaces((loop?.error ?? errorAtCaller(this.#report)).stack, root)
    // Vite and its plugins block for seconds, too, and then go on.
    if (place === undefined) return
    hang.restoreSignals ??= releaseSignals()
    if (hang.looks !== WARN_AT_LOOK) return
    warn(
      loop === undefined
        ? `${place}: this code has blocked the server for 2 s. If it never returns, press Ctrl+C: only a loop in the project's own files can be stopped.`
        : `${place}: this loop has blocked the server for 2 s. If it is endless, fix it and save, or press Ctrl+C.`,
    )
  }

  #alive(): void {
    this.#memoryBefore = memoryNow()
    if (this.#hang === undefined) return
    this.#hang.restoreSignals?.()
    this.#hang = undefined
    this.#setHook()
  }

  #isFillingMemory(): boolean {
    const [before, now] = [this.#memoryBefore, memoryNow()]
    if (now.heapBytes - before.heapBytes > Math.min(MAX_HEAP_GROWTH_BYTES, before.freeHeapBytes / 3)) return true
    return now.residentBytes - before.residentBytes > totalmem() / 4
  }

  #stop({ id, error }: Loop, message: string): void {
    this.#isBreaking = true
    if (this.#stopped.has(id)) return
    const stopped = new Error(`${message} It throws until the game's code is reloaded.`)
    stopped.stack = error.stack?.replace(/^.*/, String(stopped)) ?? ''
    this.#stopped.set(id, stopped)
    this.#options.onStop()
  }

  readonly #onIteration = (id: number): void => {
    const hang = this.#hang
    // The watchdog can interrupt this function, and replace the map.
    const running = hang?.running
    if (hang !== undefined && running?.has(id) === false) {
      const error = errorAtCaller(this.#onIteration)
      const loop = { id, error, depth: error.stack?.split('\n').length ?? 0 }
      running.set(id, loop)
      // There is no time to wait for the outermost loop.
      if (hang.isFillingMemory) this.#stop(hang.outermost ?? loop, 'This loop was filling the memory, and was stopped.')
      hang.isFillingMemory = false
    }
    const stopped = this.#stopped.get(id)
    if (stopped !== undefined && this.#isBreaking) throw stopped
  }

  #setHook(): void {
    const hook = this.#isBreaking || this.#hang?.running !== undefined ? this.#onIteration : undefined
    if (LOOP_HOOK in globalThis && Reflect.get(globalThis, LOOP_HOOK) === hook) return
    // V8 takes a new global for a constant, and recompiles its readers when it goes. It may read a changed one only once, before the loop.
    Reflect.deleteProperty(globalThis, LOOP_HOOK)
    Object.defineProperty(globalThis, LOOP_HOOK, { value: hook, configurable: true })
  }
}

/** The loops around an endless one never iterate again, and all others that do are inside it. */
function outermostOf(running: ReadonlyMap<number, Loop>): Loop | undefined {
  return [...running.values()].sort((a, b) => a.depth - b.depth || a.id - b.id)[0]
}

function errorAtCaller(callee: (...args: never[]) => void): Error {
  const [error, { stackTraceLimit }] = [new Error(), Error]
  Error.stackTraceLimit = MAX_FRAMES
  Error.captureStackTrace(error, callee)
  Error.stackTraceLimit = stackTraceLimit
  return error
}

function memoryNow() {
  const { used_heap_size: heapBytes, heap_size_limit: limitBytes } = getHeapStatistics()
  return { heapBytes, freeHeapBytes: limitBytes - heapBytes, residentBytes: process.memoryUsage.rss() }
}
