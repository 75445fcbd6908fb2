/**
 * Ends the process from a separate thread, even if the game's code blocks the event loop. The thread reaches a blocked
 * main thread through V8's inspector, which interrupts running JavaScript and opens no port. Bun and Deno lack that.
 */
import { writeSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { messageOf } from '@tickmesh/shared/internal'
import { otherRuntime } from './detect-js-runtime.ts'
import { addHangLimit, announceHangLimit, DEFAULT_HANG_MS, isDebuggable, onHangLimit } from './hang-limit.ts'

/** The thread counts its looks, and not the time, so that a paused machine does not seem to hang. */
const POLL_MS = 250
const INTERRUPT_LOOKS = 3
/** The blocking code is printed after this share of the limit. */
const PRINT_SHARE = 0.55
const CALLS = 'tickmesh.watchdog'

const THREAD = `
  const { parentPort, workerData } = require('node:worker_threads')
  const { missed, limit, debuggable, afterMs, lookMs, message, canInterrupt } = workerData
  let isInterrupting = false
  function interrupt(call) {
    if (!canInterrupt || isInterrupting) return
    isInterrupting = true
    const session = new (require('node:inspector').Session)()
    session.connectToMainThread()
    session.post('Runtime.evaluate', { expression: 'globalThis[Symbol.for("${CALLS}")].' + call }, () => {
      isInterrupting = false
      setImmediate(() => session.disconnect())
    })
  }
  function end(message) {
    try {
      require('node:fs').writeSync(2, message)
    } catch {}
    process.kill(process.pid, 'SIGKILL')
    // The first process of a container survives its own SIGKILL.
    setInterval(interrupt, ${POLL_MS}, 'exit()')
  }
  function look() {
    const looks = Atomics.add(missed, 0, 1)
    const maxLooks = Atomics.load(limit, 0)
    if (looks === 0) parentPort.postMessage(0)
    else if (Atomics.load(debuggable, 0) === 1) return
    else if (maxLooks > 0 && looks >= maxLooks) {
      clearInterval(timer)
      end('The event loop was blocked for ' + (looks * lookMs) / 1000 + ' s, so the process is killed. ' + message)
    } else if (looks >= ${INTERRUPT_LOOKS}) interrupt('blocked()')
  }
  const timer = missed === undefined ? setTimeout(end, afterMs, message) : setInterval(look, lookMs)`

/** What the thread can call in the main thread. */
const calls = {
  blocked() {},
  /** Like a kill, this skips the listeners of `exit`, which could hang too. */
  exit: () => process.removeAllListeners('exit').exit(1),
}

function warnOfFailure(error: unknown): void {
  process.stderr.write(`Warning: the watchdog failed, so it cannot end this process if it hangs: ${messageOf(error)}\n`)
}

function startThread(task: object, onMessage = () => {}): Worker | undefined {
  Reflect.set(globalThis, Symbol.for(CALLS), calls)
  const canInterrupt = otherRuntime() === undefined && process.features.inspector
  try {
    // With the flags or the NODE_OPTIONS of the process, the thread would run its preloaded scripts again.
    const thread = new Worker(THREAD, { eval: true, workerData: { ...task, canInterrupt }, execArgv: [], env: {} })
    thread.on('error', warnOfFailure).on('message', onMessage).unref()
    return thread
  } catch (error) {
    return void warnOfFailure(error)
  }
}

/** Ends the process after `afterMs`, unless it has ended before. */
export function endProcessAfter(afterMs: number, message: string): void {
  startThread({ afterMs, message })
}

export interface HangObserver {
  /** Runs four times a second while the event loop is blocked, in the middle of the code that blocks it. */
  blocked?(): void
  /** Runs four times a second otherwise. */
  alive?(): void
}

/** All observers share one thread. */
const observers = new Set<HangObserver>()
let stopThread = () => {}

/** Ends the process if it is blocked for `hangLimitMs`. Returns a function that stops the watch. */
export function endProcessIfHung(observer: HangObserver, lookMs = POLL_MS): () => void {
  if (observers.size === 0) stopThread = watchEventLoop(lookMs)
  observers.add(observer)
  return () => {
    if (observers.delete(observer) && observers.size === 0) stopThread()
  }
}

/** Applies a server's `ops.hangMs` until `close`. Without a limit, only its crash guard starts the watchdog. */
export function limitHangs(hangMs: number | undefined, isEmpty: () => boolean): { close(): Promise<void> } {
  const remove = addHangLimit({ hangMs: hangMs ?? DEFAULT_HANG_MS, isEmpty })
  const stop = hangMs ? endProcessIfHung({}) : undefined
  return {
    async close() {
      stop?.()
      remove()
    },
  }
}

/** Tells the observer of each hang. While `hangMs` returns 0, no hang ends the process. Returns a function that stops both. */
export function watchForHangs(observer: HangObserver, hangMs: () => number): () => void {
  const remove = addHangLimit({
    get hangMs() {
      return hangMs()
    },
    isEmpty: () => true,
  })
  const stop = endProcessIfHung(observer)
  return () => {
    stop()
    remove()
  }
}

function watchEventLoop(lookMs: number): () => void {
  const missed = new Int32Array(new SharedArrayBuffer(4))
  const limit = new Int32Array(new SharedArrayBuffer(4))
  /** While this is 1, the thread does not interrupt, because its inspector session would disturb the debugger's. */
  const debuggable = new Int32Array(new SharedArrayBuffer(4))
  const noteDebugger = (): boolean => Atomics.store(debuggable, 0, Number(isDebuggable())) === 1
  noteDebugger()
  let isPrinted = false
  const unlisten = onHangLimit((limitMs) => {
    // The time at a breakpoint, or in an empty server's job, must not count against a shorter limit.
    Atomics.store(missed, 0, 0)
    Atomics.store(limit, 0, Math.ceil(limitMs / POLL_MS))
  })
  calls.blocked = () => {
    // SIGUSR1 opens the inspector even while the event loop is blocked.
    if (noteDebugger()) return announceHangLimit()
    for (const observer of observers) observer.blocked?.()
    const maxLooks = Atomics.load(limit, 0)
    if (isPrinted || maxLooks === 0 || Atomics.load(missed, 0) < PRINT_SHARE * maxLooks) return
    isPrinted = true
    writeSync(2, `${new Error('The event loop is blocked by this code').stack}\n`)
  }
  const message = "Look for an endless loop in the game's code, or raise --hang-ms.\n"
  // The thread asks for each sign of life, because a test may have replaced the timers of the main thread.
  const thread = startThread({ missed, limit, debuggable, lookMs, message }, () => {
    Atomics.store(missed, 0, 0)
    isPrinted = false
    noteDebugger()
    announceHangLimit()
    for (const observer of observers) observer.alive?.()
  })
  return () => {
    unlisten()
    void thread?.terminate()
  }
}
