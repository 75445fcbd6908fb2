/**
 * Ends the process from a separate thread, even if the game's code blocks the event loop. The thread reaches a blocked
 * main thread through V8's inspector, which interrupts running JavaScript and opens no port. Bun and Deno lack that.
 */
import { writeSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { otherRuntime } from './detect-js-runtime.ts'

/** The thread counts its looks, and not the time, so that a paused machine does not seem to hang. */
const POLL_MS = 250
/** `end` is a second later than a supervisor kills a shard, so that the supervisor logs the cause. */
const LOOKS = { interrupt: 3, print: 40, end: 68 }
const CALLS = 'tickmesh.watchdog'

const THREAD = `
  const { parentPort, workerData } = require('node:worker_threads')
  const { missed, afterMs, lookMs, message, canInterrupt } = workerData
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
  function end() {
    try {
      require('node:fs').writeSync(2, message)
    } catch {}
    process.kill(process.pid, 'SIGKILL')
    // The first process of a container survives its own SIGKILL.
    setInterval(interrupt, ${POLL_MS}, 'exit()')
  }
  function look() {
    const looks = Atomics.add(missed, 0, 1)
    if (looks === 0) parentPort.postMessage(0)
    else if (looks === ${LOOKS.end}) end()
    else if (looks >= ${LOOKS.interrupt} && looks < ${LOOKS.end}) interrupt('blocked()')
  }
  if (missed === undefined) setTimeout(end, afterMs)
  else setInterval(look, lookMs)`

/** What the thread can call in the main thread. */
const calls = {
  blocked() {},
  /** Like a kill, this skips the listeners of `exit`, which could hang too. */
  exit: () => process.removeAllListeners('exit').exit(1),
}

function startThread(task: object): Worker {
  Reflect.set(globalThis, Symbol.for(CALLS), calls)
  const canInterrupt = otherRuntime() === undefined && process.features.inspector
  return new Worker(THREAD, { eval: true, workerData: { ...task, canInterrupt }, execArgv: [] })
}

/** Ends the process after `afterMs`, unless it has ended before. */
export function endProcessAfter(afterMs: number, message: string): void {
  startThread({ afterMs, message }).unref()
}

export interface HangWatchdog {
  /** Runs four times a second while the event loop is blocked, in the middle of the code that blocks it. */
  blocked(): void
  /** Runs four times a second otherwise. */
  alive(): void
}

/** Ends the process if it hangs while no debugger can attach. Start only one at a time. Returns a function that stops it. */
export function endProcessIfHung(watch: HangWatchdog, lookMs = POLL_MS): () => void {
  const missed = new Int32Array(new SharedArrayBuffer(4))
  let isPrinted = false
  // Other runtimes can be debugged only from their start.
  if (otherRuntime() !== undefined && process.execArgv.some((flag) => flag.startsWith('--inspect'))) return () => {}
  const inspector = otherRuntime() === undefined ? loadInspector() : undefined
  calls.blocked = () => {
    if (inspector?.url() !== undefined) return void Atomics.store(missed, 0, 1)
    watch.blocked()
    if (isPrinted || Atomics.load(missed, 0) < LOOKS.print) return
    isPrinted = true
    writeSync(2, `${new Error('The event loop is blocked by this code').stack}\n`)
  }
  const message = `The event loop was blocked for ${(LOOKS.end * lookMs) / 1_000} s, so the process is killed. Look for an endless loop in the game's code.\n`
  // The thread asks for each sign of life, because a test may have replaced the timers of the main thread.
  const thread = startThread({ missed, lookMs, message }).on('message', () => {
    Atomics.store(missed, 0, 0)
    isPrinted = false
    watch.alive()
  })
  thread.unref()
  return () => void thread.terminate()
}

function loadInspector(): { url(): string | undefined } | undefined {
  return process.features.inspector ? process.getBuiltinModule('node:inspector') : undefined
}
