/**
 * Limits how much clients can make the server log. Of each kind of line (level, event and code) the first 5 per second
 * are logged, and the rest are counted. Operators' actions, failed answers and effects that were given up are all
 * logged, because there may be no other record of them.
 */
import type { Log, LogLine } from '../log/log-line.ts'
import { ANSWER_FAILED, GIVEN_UP, STALE } from '../room/effects/side-effect-errors.ts'
import { OPERATOR_ACTION } from '../store/audit-log.ts'

export interface LogLimitClock {
  nowMs(): number
  /** Calls `run` once, after about `ms`. Returns a function that cancels it. */
  after(ms: number, run: () => void): () => void
}

const PER_SECOND = 5
const SECOND_MS = 1_000
/** Further kinds are counted together. Normally there are few, because clients cannot invent new ones. */
const MAX_KINDS = 256
const OTHERS = 'others'

interface Kind {
  sinceMs: number
  count: number
  suppressed: number
  newest: LogLine
}

const NEVER_SUPPRESSED = new Set([GIVEN_UP, STALE, ANSWER_FAILED, OPERATOR_ACTION])

export class LogRateLimiter {
  private readonly kinds = new Map<string, Kind>()
  private readonly log: Log
  private readonly clock: LogLimitClock
  private cancelSweep: (() => void) | undefined

  constructor(log: Log, clock: LogLimitClock) {
    this.log = log
    this.clock = clock
  }

  readonly take: Log = (line) => {
    if (NEVER_SUPPRESSED.has(line.event)) return this.log(line)
    const nowMs = this.clock.nowMs()
    const kind = this.kindOf(line, nowMs)
    kind.newest = line
    if (++kind.count <= PER_SECOND) return this.log(line)
    kind.suppressed++
    this.cancelSweep ??= this.clock.after(SECOND_MS, this.sweep)
  }

  /** Logs how many lines were suppressed, and cancels the timer. */
  flush(): void {
    this.cancelSweep?.()
    this.cancelSweep = undefined
    for (const kind of this.kinds.values()) this.report(kind)
    this.kinds.clear()
  }

  private kindOf(line: LogLine, nowMs: number): Kind {
    const wanted = `${line.level} ${line.event} ${line.code ?? ''}`
    const name = this.kinds.has(wanted) || this.kinds.size < MAX_KINDS ? wanted : OTHERS
    const known = this.kinds.getOrInsert(name, { sinceMs: nowMs, count: 0, suppressed: 0, newest: line })
    if (nowMs - known.sinceMs >= SECOND_MS) {
      this.report(known)
      known.sinceMs = nowMs
      known.count = 0
    }
    return known
  }

  /** Runs every second while lines are suppressed, and logs how many there were. */
  private readonly sweep = (): void => {
    this.cancelSweep = undefined
    const nowMs = this.clock.nowMs()
    let waits = false
    for (const [name, kind] of this.kinds) {
      if (nowMs - kind.sinceMs >= SECOND_MS) {
        this.report(kind)
        this.kinds.delete(name)
      } else if (kind.suppressed > 0) waits = true
    }
    if (waits) this.cancelSweep = this.clock.after(SECOND_MS, this.sweep)
  }

  private report(kind: Kind): void {
    const { suppressed, newest } = kind
    if (suppressed === 0) return
    kind.suppressed = 0
    const { level, event, code } = newest
    const message = `${suppressed} more lines like this came within about a second. The newest: ${newest.message}`
    this.log({ level, event, message, heldBack: suppressed, ...(code === undefined ? {} : { code }) })
  }
}
