/** Compares this machine's clock with those of others, by the `Date` headers of their answers. */
import { TOLERANCE_S } from '../connections/tickets.ts'
import { type Finding, ok, problem, warning } from './finding.ts'
import type { HttpAnswer } from './network-queries.ts'

export interface ClockReading {
  /** The server that reported its time. */
  readonly from: string
  /** The other machine's time, rounded down to a second. */
  readonly dateMs: number
  /** This machine's time before and after the question. */
  readonly askedMs: number
  readonly answeredMs: number
}

/** A ticket is still good for this long after its end, in ms, because clocks differ. */
const TOLERANCE_MS = TOLERANCE_S * 1_000
/** A difference that no log reader minds. */
const GOOD_MS = 2_000

/** Returns the time that an answer shows, if it does. */
export function clockIn({ headers, askedMs, answeredMs }: HttpAnswer, from: string): readonly ClockReading[] {
  const dateMs = Date.parse(String(headers.date))
  return Number.isNaN(dateMs) ? [] : [{ from, dateMs, askedMs, answeredMs }]
}

export function checkClock(readings: readonly ClockReading[], isShard: boolean): Finding | undefined {
  const code = 'CLOCK'
  const [first, ...others] = readings.map((reading) => ({ ...reading, offMs: offsetOf(reading) }))
  const remedy = 'Start chrony or systemd-timesyncd. "timedatectl" shows whether the clock is synchronized.'
  if (first === undefined) {
    if (!isShard) return undefined
    const message = 'The clock could not be compared with that of another machine, because none answered by HTTP.'
    return warning(
      code,
      message,
      'If it is wrong by more than 5 s, players who change to another shard are refused.',
      remedy,
    )
  }
  const worst = others.reduce((max, each) => (Math.abs(each.offMs) > Math.abs(max.offMs) ? each : max), first)
  const apartMs = Math.abs(worst.offMs)
  if (apartMs < GOOD_MS) return ok(code, `The clock agrees with that of ${worst.from}.`)
  const message = `This machine's clock is ${Math.round(apartMs / 1000)} s ${worst.offMs > 0 ? 'behind' : 'ahead of'} that of ${worst.from}.`
  if (apartMs < TOLERANCE_MS)
    return warning(code, message, 'Times in the logs do not match. From 5 s on, join tickets fail.', remedy)
  return problem(
    code,
    message,
    'Join tickets end too early or are refused, so players cannot get into their rooms.',
    remedy,
  )
}

/** How far the other clock is at least ahead of this machine's, in ms. Negative if it is behind. */
function offsetOf({ dateMs, askedMs, answeredMs }: ClockReading): number {
  const min = dateMs - answeredMs
  const max = dateMs + 1_000 - askedMs
  return min > 0 ? min : Math.min(0, max)
}
