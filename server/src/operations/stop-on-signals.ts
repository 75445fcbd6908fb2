/**
 * Shuts a game server down gracefully on SIGTERM and SIGINT, and after `ops.sleepAfterMs`. A second signal exits at once.
 * If stopping takes too long, a separate thread kills the process, even when the game's code blocks the event loop.
 */

import { checkOptions } from '@tickmesh/shared/internal'
import { callGuarded } from '../log/catch-game-errors.ts'
import { endProcessAfter } from '../platform/watchdog.ts'

export interface Stoppable {
  readonly drainMs?: number
  /** @internal */
  readonly maySleep?: (() => boolean) | undefined
  /** @internal */
  readonly hasUnstoredMatches?: (() => boolean) | undefined
  drain(options: { readonly timeoutMs: number }): Promise<void>
}

export interface StopOptions {
  /**
   * How long players may continue to play, in ms; by default the server's `ops.drainMs`, or 30,000. The platform must allow
   * 15 s more than this before it kills the process.
   */
  readonly timeoutMs?: number
  /**
   * Called at the first signal. Use it to stop what keeps rooms busy, such as bots. If it fails, the error is printed,
   * the server still shuts down gracefully, and the exit code is 1.
   */
  readonly onStopping?: () => unknown
  /**
   * Called after all rooms have ended, before the process exits. Use it to close databases and other resources. If it
   * throws, the error is printed and the exit code is 1.
   */
  readonly onStopped?: () => Promise<void> | void
}

const TIMEOUT_MS = 30_000
/**
 * How long the steps after the drain may take, in ms. `close` waits up to 4 s for `async` functions of the rules, and up
 * to 2 s for sockets. The rest is for `onStopped`.
 */
const CLOSE_MS = 8_000
const IDLE_POLL_MS = 250
const SIGNALS = ['SIGTERM', 'SIGINT'] as const
/** Two equal signals within this time count as one. Under npm, Ctrl-C arrives twice: from the terminal and from npm. */
const SAME_SIGNAL_MS = 300

/**
 * Exits with code 0 after the drain, or with 1 after an error or if a kept match could not be stored. Returns a function
 * that removes the signal handlers.
 */
export function stopOnSignals(server: Stoppable, options: StopOptions = {}): () => void {
  checkOptions('stopOnSignals', options)
  const { timeoutMs = server.drainMs ?? TIMEOUT_MS, onStopping, onStopped } = options
  let first: { readonly signal: string; readonly atMs: number } | undefined
  let isStopping = false
  const onSignal = (signal: string): void => {
    const nowMs = performance.now()
    if (first !== undefined) {
      if (signal === first.signal && nowMs - first.atMs < SAME_SIGNAL_MS) return
      process.exit(1)
    }
    first = { signal, atMs: nowMs }
    if (!isStopping) void stop()
  }
  const sleepIfIdle = (): void => {
    if (server.maySleep?.() !== true) return
    process.stdout.write('The server is unused, so it exits (--sleep-after-ms).\n')
    void stop()
  }
  const idlePolls = server.maySleep && setInterval(sleepIfIdle, IDLE_POLL_MS).unref()
  const stop = async (): Promise<void> => {
    isStopping = true
    clearInterval(idlePolls)
    watchFor(timeoutMs + CLOSE_MS)
    let exitCode = 0
    const failed = (error: unknown): void => {
      process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`)
      exitCode = 1
    }
    callGuarded(() => onStopping?.(), failed)
    try {
      await server.drain({ timeoutMs })
      await onStopped?.()
    } catch (error) {
      failed(error)
    }
    process.exit(server.hasUnstoredMatches?.() === true ? 1 : exitCode)
  }
  for (const signal of SIGNALS) process.on(signal, onSignal)
  return () => {
    clearInterval(idlePolls)
    for (const signal of SIGNALS) process.removeListener(signal, onSignal)
  }
}

/** Kills the process after `afterMs`, unless it has ended before. */
function watchFor(afterMs: number): void {
  const message = `The server did not stop within ${afterMs} ms, so the process is killed. Look for code that blocks the event loop, or a callback that never ends.\n`
  endProcessAfter(afterMs, message)
}
