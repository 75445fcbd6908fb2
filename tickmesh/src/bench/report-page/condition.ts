/** Labels and sorts network conditions, for the quality bench, the latency bench and the report. */
import type { Condition } from '../conditions.ts'

export interface CellCondition extends Condition {
  /** Set only in latency results: `virtual` was simulated, `real` was measured over real sockets. */
  readonly where?: 'virtual' | 'real'
}

export function conditionLabel({ rttMs, jitterMs, lossPct, link, where }: CellCondition): string {
  const network = `${rttMs} ms · jitter ${jitterMs} ms · loss ${lossPct} % · ${link}`
  return where === undefined ? network : `${network} · ${where}`
}

/** Returns a text that is the same for equal network conditions, so that results can be looked up by it. */
export function conditionKey({ rttMs, jitterMs, lossPct, link, where }: CellCondition): string {
  return [link, rttMs, jitterMs, lossPct, where ?? ''].join('/')
}

/** Returns the distinct values in ascending order. */
export function levels(values: readonly number[]): number[] {
  return [...new Set(values)].sort((a, b) => a - b)
}
