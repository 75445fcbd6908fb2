import type { SyncTestResult } from './sync-test.ts'

/** Describes the result of `syncTest` for people. */
export function syncTestText(result: SyncTestResult): string {
  const { difference, seconds, serverTicks, repeatedTicks, rollbacks, unreached } = result
  if (difference !== undefined) return `not deterministic: ${difference}`
  const text = `no difference: computed ${serverTicks} server ticks and ${repeatedTicks} client ticks twice, with ${rollbacks} rollbacks, in ${seconds} s of play.`
  return unreached.length === 0 ? text : `${text}\n  Not tested, because no player reached it: ${unreached.join(', ')}.`
}
