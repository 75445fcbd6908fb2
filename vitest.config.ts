/**
 * Three kinds of tests, by file name, one kind after another: pure ones, `*.sockets.test.ts` over real sockets, and `*.browser.test.ts`, each of which
 * drives a Chromium. `*.prove.test.ts` are the long ones: only `npm run prove` (which is `vitest run --mode prove`) runs them.
 * The mode `prove-rest` is for CI, which has run `npm test` before: it leaves out the files that would do the same again.
 */
import { availableParallelism } from 'node:os'
import { defaultServerConditions } from 'vite'
import { configDefaults, defineConfig } from 'vitest/config'
import { readSources, sameInBothModes } from './scripts/same-in-both-modes.ts'

const sockets = '**/test/**/*.sockets{,.prove}.test.ts'
const browser = '**/test/**/*.browser{,.prove}.test.ts'
/**
 * Tests that mostly wait for leases, drains and restarts, so that `npm run prove` runs one on each core. Of these, only
 * `outlive` starts clusters of processes. A second such file would fill the machine, and shards would lose their leases.
 */
const waitingInProve = [
  'test/cluster/{draining-match,outlive,rolling-restart}.sockets.prove.test.ts',
  'test/proxies/{doctor,proxies}.sockets.prove.test.ts',
  'test/cluster/moved-match.sockets.test.ts',
  'test/stores/{etcd,postgres}.sockets.prove.test.ts',
  'server/test/cluster/net/serf.sockets.prove.test.ts',
  'server/test/operations/{drain,prometheus}.sockets.prove.test.ts',
  'server/test/transport/rtc-link.sockets.test.ts',
]
/** Long tests that only compute or build, and have no cluster in real time. They run beside the pure ones. */
const computing = [
  'test/simulation/simulate.sockets.prove.test.ts',
  'tickmesh/test/cli/missing-rapier.sockets.prove.test.ts',
  'tickmesh/test/physics/same-bits/same-bits.browser.prove.test.ts',
]
const CORES_PER_CLUSTER = 2
// Packages run from their sources. Vitest reads the conditions for Node code here, not under `resolve`.
const ssr = { resolve: { conditions: ['source', ...defaultServerConditions] } }

export default defineConfig(({ mode }) => {
  const proves = mode === 'prove' || mode === 'prove-rest'
  const done = mode === 'prove-rest' ? sameInBothModes(readSources(import.meta.dirname)) : []
  const exclude = [...configDefaults.exclude, ...done, ...(proves ? [] : ['**/*.prove.test.ts'])]
  const waiting = proves ? waitingInProve : []
  // Read by scripts/rounds.ts.
  const env = { TICKMESH_PROVE: proves ? 'yes' : 'no' }
  // On a busy machine, a test can run into a time limit. CI tries it once more, and the summary names it.
  const retry = process.env.CI === undefined ? 0 : 1
  // By default `expect.poll` gives up after a second, which a busy machine can lose at any time.
  const expect = { poll: { timeout: 10_000 } }
  const inOwnProcess = { env, retry, expect, pool: 'forks' }
  const overSockets = { ...inOwnProcess, testTimeout: 30_000, hookTimeout: 30_000 }
  return {
    test: {
      reporters: ['default', './scripts/tally-reporter.ts'],
      // By default Vitest leaves one core idle, which is half of a machine with two.
      maxWorkers: availableParallelism(),
      projects: [
        {
          ssr,
          test: {
            name: 'unit',
            env,
            retry,
            // Files share a process and its modules: to load them anew for each file would take longer than the tests do.
            isolate: false,
            include: ['**/test/**/*.test.ts'],
            exclude: [...exclude, sockets, browser],
            typecheck: { enabled: true, include: ['*/test/**/*.test-d.ts'], tsconfig: 'shared/tsconfig.test.json' },
            testTimeout: proves ? 240_000 : 60_000,
            hookTimeout: 60_000,
            sequence: { groupOrder: 0 },
          },
        },
        {
          ssr,
          test: {
            ...inOwnProcess,
            name: 'computing',
            include: computing,
            exclude,
            testTimeout: 240_000,
            hookTimeout: 120_000,
            sequence: { groupOrder: 0 },
          },
        },
        {
          ssr,
          test: {
            ...overSockets,
            name: 'sockets',
            include: [sockets],
            exclude: [...exclude, ...waiting, ...computing],
            // The quick ones mostly wait. A long one may run a whole cluster, whose shards lose their leases if they get no core.
            maxWorkers: proves ? Math.ceil(availableParallelism() / CORES_PER_CLUSTER) : 2 * availableParallelism(),
            sequence: { groupOrder: 1 },
          },
        },
        {
          ssr,
          test: {
            ...overSockets,
            name: 'waiting',
            include: waiting,
            exclude,
            sequence: { groupOrder: 2 },
          },
        },
        {
          ssr,
          test: {
            ...inOwnProcess,
            name: 'browser',
            include: [browser],
            exclude: [...exclude, ...computing],
            fileParallelism: false,
            testTimeout: 120_000,
            hookTimeout: 120_000,
            sequence: { groupOrder: 3 },
          },
        },
      ],
    },
  }
})
