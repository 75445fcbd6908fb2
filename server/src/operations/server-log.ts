/** Creates the log of a server: it removes secrets and limits the rate, then writes to the game's logger or to pino. */

import { callGuarded } from '../log/catch-game-errors.ts'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import { type LogLimitClock, LogRateLimiter } from './log-rate-limiter.ts'
import { scrubbed } from './log-scrub.ts'
import { type LogLevel, pinoLog } from './pino-log.ts'

export interface ServerLogOptions {
  readonly log?: Log
  readonly logLevel?: LogLevel
}

export const LOG_CLOCK: LogLimitClock = { nowMs: () => performance.now(), after }

export function serverLog({ log, logLevel }: ServerLogOptions): { readonly log: Log; flush(): void } {
  const own = () => pinoLog(logLevel === undefined ? {} : { level: logLevel })
  const to = log === undefined ? own() : guardedLog(log, own)
  const limit = new LogRateLimiter(scrubbed(to), LOG_CLOCK)
  return { log: limit.take, flush: () => limit.flush() }
}

/** If the game's logger fails, the line goes to stderr, together with the reason. */
function guardedLog(log: Log, own: () => Log): Log {
  let instead: Log | undefined
  return (line) =>
    callGuarded(
      () => log(line),
      (error) => {
        instead ??= own()
        instead(line)
        instead(
          failureLine('log-failed', 'the option log failed, so the line before this one is here. The cause', error, {}),
        )
      },
    )
}

/** A timer that does not keep the process alive. */
function after(ms: number, run: () => void): () => void {
  const timer = setTimeout(run, ms)
  timer.unref()
  return () => clearTimeout(timer)
}
