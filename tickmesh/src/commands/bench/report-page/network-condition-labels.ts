/** Labels and sorts network conditions, for the quality bench, the latency bench and the report. */
import type { Condition } from '../../../traces/network-conditions.ts'

export interface CellCondition extends Condition {
  /** Set only in latency results: `virtual` was simulated, `real` was measured over real sockets. */
  readonly where?: 'virtual' | 'real'
}

export function conditionLabel(condition: CellCondition): string {
  const { rttMs, jitterMs, lossPct, link, where } = condition
  const parts = labelParts(condition, `${rttMs} ms · jitter ${jitterMs} ms · loss ${lossPct} %`)
  return [...parts, link, ...(where ? [where] : [])].join(' · ')
}

/** Adds the profile and the device to the text of the `values`. Leaves out values that add nothing to a profile. */
export function labelParts(
  { rttMs, jitterMs, lossPct, profile, device }: Omit<Condition, 'link'>,
  values: string,
): string[] {
  const added = rttMs + jitterMs + lossPct > 0 ? ` + ${values}` : ''
  return [profile === undefined ? values : profile + added, ...(device ? [`${device} device`] : [])]
}

/** Returns a text that is the same for equal network conditions, so that results can be looked up by it. */
export function conditionKey({ rttMs, jitterMs, lossPct, link, where, profile, device }: CellCondition): string {
  return [link, rttMs, jitterMs, lossPct, where ?? '', ...[profile, device].filter(Boolean)].join('/')
}

/** Returns the distinct values in ascending order. */
export function levels(values: readonly number[]): number[] {
  return [...new Set(values)].sort((a, b) => a - b)
}
