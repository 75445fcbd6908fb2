/** Finds the ticks in which two traces differ. Each function returns one list for each field, in the order of ticks. */
import type { Series, Trace } from './play/match.ts'

export interface Difference {
  readonly field: string
  readonly tick: number
  readonly before: string
  readonly now: string
}

const NOTHING = 'nothing'

export function exactDifferences(before: Trace, now: Trace): Difference[][] {
  return [...inSeries(before.states, now.states, true), ...inSeries(before.logs, now.logs, false)]
}

function inSeries(before: Series<string>, now: Series<string>, valuesLast: boolean): Difference[][] {
  return Object.keys({ ...before, ...now }).map((field) => {
    const [older, newer] = [byTick(before[field]), byTick(now[field])]
    const ticks = [...new Set([...older.keys(), ...newer.keys()])].sort((a, b) => a - b)
    let last = { before: NOTHING, now: NOTHING }
    return ticks.flatMap((tick) => {
      const values = { before: older.get(tick) ?? last.before, now: newer.get(tick) ?? last.now }
      if (valuesLast) last = values
      return values.before === values.now ? [] : { field, tick, ...values }
    })
  })
}

function byTick(values: Series<string>[string] = []): Map<number, string> {
  const joined = new Map<number, string>()
  for (const [tick, value] of values) joined.set(tick, joined.has(tick) ? `${joined.get(tick)} ${value}` : value)
  return joined
}

/** A second counts only if both sides have measured it. What a side does not draw at all shows in its count. */
export function measuredDifferences(before: Series<number>, now: Series<number>): Difference[][] {
  return Object.entries(before).map(([field, values]) => {
    const newer = new Map(now[field])
    return values.flatMap(([tick, value]) => {
      const other = newer.get(tick) ?? value
      return isTolerated(field, value, other) ? [] : { field, tick, before: rounded(value), now: rounded(other) }
    })
  })
}

function isTolerated(field: string, before: number, now: number): boolean {
  const change = Math.abs(now - before)
  if (field.startsWith('bytes')) return change <= 600 + 0.15 * before
  if (field.endsWith('count')) return change <= 0.5 + 0.1 * before
  // The unit is that of render-recorder.ts. The distance from a time at which neither side draws depends on the lag itself.
  return change <= 0.25 || Math.min(before, now) > 0.5
}

const rounded = (value: number) => String(Math.round(value * 100) / 100)
