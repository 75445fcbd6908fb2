/**
 * Shows the progress of a long command on stderr: a bar that is redrawn in place on a terminal, and elsewhere a plain
 * line at most every 5 seconds.
 */
import { stripVTControlCharacters, styleText } from 'node:util'

export interface ProgressOutput {
  readonly isTTY?: boolean
  readonly columns?: number
  write(text: string): unknown
}

const PLAIN_EVERY_MS = 5_000
const CLEAR_LINE = '\r\u001b[K'
const BAR_WIDTH = 24

export class ProgressMeter {
  /** When the command ends at the latest, on the clock of `now`. The estimate never goes beyond it. */
  untilMs = Number.POSITIVE_INFINITY
  private readonly total: number
  private readonly afterMs: number
  private readonly now: () => number
  private readonly output: ProgressOutput
  private readonly startMs: number
  private done = 0
  private doneMs = 0
  private writtenMs = Number.NEGATIVE_INFINITY

  /**
   * `total` is the number of pieces of work, which should take about equally long. `afterMs` is an estimate of how long
   * the command still runs after the last piece. `now` returns milliseconds.
   */
  constructor(total: number, afterMs = 0, now = () => performance.now(), output: ProgressOutput = process.stderr) {
    this.total = total
    this.afterMs = afterMs
    this.now = now
    this.output = output
    this.startMs = now()
  }

  begin(what: string): void {
    const nowMs = this.now()
    const leftMs = this.leftMs === undefined ? undefined : Math.min(this.leftMs, Math.max(0, this.untilMs - nowMs))
    const share = leftMs === undefined ? 0 : (nowMs - this.startMs) / (nowMs - this.startMs + leftMs)
    const percent = `${String(Math.floor(share * 100)).padStart(3)} %`
    const left = leftMs === undefined ? '' : `, ${duration(leftMs)} left`
    if (this.output.isTTY !== true) {
      if (nowMs - this.writtenMs < PLAIN_EVERY_MS) return
      this.writtenMs = nowMs
      this.output.write(`${percent}  ${what}${left}\n`)
      return
    }
    const filled = Math.round(share * BAR_WIDTH)
    const bar = styleText('cyan', '━'.repeat(filled)) + styleText('dim', '━'.repeat(BAR_WIDTH - filled))
    const line = `${bar} ${percent}  ${what}${styleText('dim', left)}`
    const fits = stripVTControlCharacters(line).length < (this.output.columns ?? 80)
    this.output.write(CLEAR_LINE + (fits ? line : `${percent}  ${what}`.slice(0, (this.output.columns ?? 80) - 1)))
  }

  /** Call this after each finished piece of work. */
  advance(): void {
    this.done++
    this.doneMs = this.now()
  }

  /** The estimated time until all work is done. Undefined until the first piece of work is finished. */
  private get leftMs(): number | undefined {
    const { done, total, doneMs, startMs, afterMs } = this
    if (done < total) return done === 0 ? undefined : ((doneMs - startMs) / done) * (total - done) + afterMs
    return Math.max(0, afterMs - (this.now() - Math.max(doneMs, startMs)))
  }

  end(): void {
    if (this.output.isTTY === true) this.output.write(CLEAR_LINE)
  }
}

function duration(ms: number): string {
  const seconds = Math.ceil(ms / 1000)
  return seconds < 90 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`
}
