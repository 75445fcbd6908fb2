/** Failures and settings that "What survives what" has no cell for, each in one set-up. */
import { expect } from 'vitest'
import { CLUSTER, ONE_PROCESS, SHARDS } from './documented-set-ups.ts'
import { ROOMS } from './running-matches.ts'
import { trialSuite } from './trial-suite.ts'
import { badRoom, goesOn, KEEP, killOne, POSTGRES, withPayoutsInFlight } from './trials.ts'

const THREE_SHARDS = { setUp: SHARDS, flags: ['--shards=3'] }
const WITH_HANDOVER = { setUp: ONE_PROCESS, ...KEEP, ...POSTGRES }

/** `how` is the deployment's `restart` or `roll`. */
const failsInOnRestore = (how) => async (deployment) => {
  const { soon, metric, readiness } = deployment
  await deployment[how]('onRestore')
  await soon(() => metric('rooms_held')).toBe(ROOMS.length)
  await soon(readiness).toContainEqual(expect.stringMatching(/^ready, but .*held for a rollback/))
  await deployment[how]('none')
}

async function failsBesideFallback(deployment) {
  const answers = new Set()
  const probe = setInterval(async () => answers.add(String(await deployment.readiness())), 200)
  await failsInOnRestore('roll')(deployment).finally(() => clearInterval(probe))
  // The loads decide whether rooms reach the bad release during its rollout, or only at its end.
  const besideFallback = /^the release is failing: .*,ready|^ready,the release is failing: /
  expect([...answers]).toContainEqual(expect.stringMatching(besideFallback))
  await deployment.soon(deployment.readiness).toEqual(['ready', 'ready', 'ready'])
}

/** No operator rolls back. */
const stopsItself =
  (mistake, why) =>
  async ({ roll, text, soon, readiness }) => {
    await roll(mistake)
    expect(text()).toMatch(why)
    expect(text()).not.toContain('roll-done')
    await soon(readiness).toEqual(['ready'])
  }
const KEPT_FAILING = /no further shard is replaced: \d of \d rooms have kept failing/
const CRASHED = /no further shard is replaced: its shards have crashed/

async function blocksItsShard({ soon, text }, { players: [player] }) {
  player.send('stall', {})
  await soon(text).toContain('life-ended')
}

trialSuite([
  goesOn('a rolling release hangs, and stops itself', stopsItself('hang', CRASHED), THREE_SHARDS),
  goesOn('a rolling release crashes, and stops itself', stopsItself('exit', CRASHED), THREE_SHARDS),
  goesOn('a rolling release throws, and stops itself', stopsItself('onRestore', KEPT_FAILING), { setUp: SHARDS }),
  goesOn('a rolling release throws in onRestore, and is not ready', failsBesideFallback, { setUp: CLUSTER }),
  goesOn('a handed-over release throws in onRestore, and is rolled back', failsInOnRestore('restart'), WITH_HANDOVER),
  goesOn('a kill leaves no handover, with payouts in flight', withPayoutsInFlight(killOne), WITH_HANDOVER),
  goesOn('a room blocks its shard for 8 s', blocksItsShard, { setUp: SHARDS }),
  { ...badRoom('reject'), setUp: SHARDS },
])
