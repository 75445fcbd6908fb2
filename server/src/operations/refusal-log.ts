/**
 * Limits the log lines about refused visitors, because a page that is refused tries again every few seconds. Of each
 * address and limit, the first refusal is logged at once. The next ones are counted, and a line says how many there were:
 * within a minute, then after 2, 4, 8 minutes, and so on up to an hour.
 */
import type { NetErrorCode } from '@tickmesh/shared'
import type { RefusedRequest } from '../connections/refusal-messages.ts'
import type { Log } from '../log/log-line.ts'
import type { LogLimitClock } from './log-rate-limiter.ts'

const MINUTE_MS = 60_000
const MAX_PERIOD = 60
/** At most this many addresses are counted separately. The others are counted together for each limit. */
const MAX_COUNTED = 1_024

interface Counted {
  /** Time between two lines, in minutes. */
  period: number
  /** Minutes until the next line. */
  left: number
  suppressed: number
  newest: string
  readonly code: NetErrorCode
}

export class RefusalLog {
  private readonly refused = new Map<string, Counted>()
  private readonly log: Log
  private readonly after: LogLimitClock['after']
  private cancelSweep: (() => void) | undefined

  constructor(log: Log, { after }: Pick<LogLimitClock, 'after'>) {
    this.log = log
    this.after = after
  }

  readonly take = (message: string, code: NetErrorCode, { address, limit }: RefusedRequest): void => {
    const { refused } = this
    const own = `${limit} ${address}`
    const key = refused.has(own) || refused.size < MAX_COUNTED ? own : limit
    const known = refused.get(key)
    if (known !== undefined) {
      known.suppressed++
      known.newest = message
      return
    }
    refused.set(key, { period: 1, left: 1, suppressed: 0, newest: message, code })
    this.log({ level: 'warn', event: 'connection-refused', code, message })
    this.cancelSweep ??= this.after(MINUTE_MS, this.sweep)
  }

  /** Logs how many refusals were not logged yet, and cancels the timer. */
  flush(): void {
    this.cancelSweep?.()
    this.cancelSweep = undefined
    for (const counted of this.refused.values()) this.report(counted)
    this.refused.clear()
  }

  /** Runs every minute while an address is counted. An address that was not refused again is forgotten. */
  private readonly sweep = (): void => {
    for (const [key, counted] of this.refused) {
      if (--counted.left > 0) continue
      if (counted.suppressed === 0) this.refused.delete(key)
      this.report(counted)
      counted.period = Math.min(MAX_PERIOD, counted.period * 2)
      counted.left = counted.period
    }
    this.cancelSweep = this.refused.size === 0 ? undefined : this.after(MINUTE_MS, this.sweep)
  }

  private report(counted: Counted): void {
    const { suppressed, newest, code, period } = counted
    if (suppressed === 0) return
    counted.suppressed = 0
    const time = period === 1 ? 'a minute' : `${period} minutes`
    const message = `${suppressed} more refusals like this came within ${time}. The newest: ${newest}`
    this.log({ level: 'warn', event: 'connection-refused', code, message, heldBack: suppressed })
  }
}
