/** How long a disconnected player keeps its seat, as the rules say it. */
import { NetError } from '@tickmesh/shared'

/** A time in ms, of at most a year, or until the match ends. */
export type Grace = number | 'match'

const MAX_MS = 365 * 86_400_000
/** Stands for `'match'`: about 30 years. Copies and clients of every release take only a finite time. */
const MATCH_MS = 1e12

/** Returns ms, or undefined for the default. `call` is what the rules have called. */
export function checkedGrace(call: string, grace: unknown): number | undefined {
  if (grace === 'match') return MATCH_MS
  if (grace === undefined || (typeof grace === 'number' && grace >= 0 && grace <= MAX_MS)) return grace
  const given = typeof grace === 'string' ? `"${grace}"` : String(grace)
  throw new NetError('BAD_ARGUMENT', `${call} got ${given}.`, `Use 0 to ${MAX_MS} ms (a year), or 'match'.`)
}
