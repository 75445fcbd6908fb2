import type { TrialServers } from '../bank-trials.ts'
import type { GameplayDriver } from './gameplay-driver.ts'

/** Runs the trials with which features end a run, until an invariant is broken. */
export async function runLastTrials({ stage, options }: GameplayDriver, servers: TrialServers): Promise<void> {
  for (const feature of stage.features) if (options.invariants.violations.length === 0) await feature.tryLast?.(servers)
}
