/** Runs trials with real processes. Each begins with six running matches of mine.ts, in a deployment of its own. */
import { it, vi } from 'vitest'
import { deploymentsOf } from './deployment.ts'
import { CLUSTER } from './documented-set-ups.ts'
import { startMatches } from './running-matches.ts'

/** A trial mostly waits for leases, drains and restarts. More than three at once would fill two slow cores. */
const AT_ONCE = 3

/** A trial that `isAlone` allows no failover, which a shard that gets no CPU time would cause. */
export function trialSuite(trials) {
  vi.setConfig({ maxConcurrency: AT_ONCE })
  const deploy = deploymentsOf(new URL('mine.ts', import.meta.url))
  const { together = [], alone = [] } = Object.groupBy(trials, ({ isAlone }) => (isAlone ? 'alone' : 'together'))

  for (const { name, run, setUp, from = setUp, flags, hasPostgres = setUp === CLUSTER, isAlone } of [
    ...together,
    ...alone,
  ])
    it(`${setUp}: ${name}`, { concurrent: !isAlone, timeout: 600_000 }, async (context) => {
      const deployment = await deploy(context, { flags, hasPostgres })
      await deployment.start(from)
      await run(deployment, await startMatches(deployment))
    })
}
