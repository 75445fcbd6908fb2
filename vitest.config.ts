/**
 * Three kinds of tests, by file name, one kind after another: pure ones, `*.sockets.test.ts` over real sockets, and `*.browser.test.ts`, each of which
 * drives a Chromium. `*.prove.test.ts` are the long ones: only `npm run prove` (which is `vitest run --mode prove`) runs them.
 */
import { availableParallelism } from 'node:os'
import { defaultServerConditions } from 'vite'
import { configDefaults, defineConfig } from 'vitest/config'

const sockets = '**/test/**/*.sockets{,.prove}.test.ts'
const browser = '**/test/**/*.browser{,.prove}.test.ts'
const CORES_PER_CLUSTER = 2
// Packages run from their sources. Vitest reads the conditions for Node code here, not under `resolve`.
const ssr = { resolve: { conditions: ['source', ...defaultServerConditions] } }

export default defineConfig(({ mode }) => {
  const proves = mode === 'prove'
  const exclude = [...configDefaults.exclude, ...(proves ? [] : ['**/*.prove.test.ts'])]
  // Read by scripts/rounds.ts.
  const env = { TICKMESH_PROVE: proves ? 'yes' : 'no' }
  // On a busy machine, a test can run into a time limit. CI tries it once more, and the summary names it.
  const retry = process.env.CI === undefined ? 0 : 1
  // By default `expect.poll` gives up after a second, which a busy machine can lose at any time.
  const expect = { poll: { timeout: 10_000 } }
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
            name: 'sockets',
            env,
            retry,
            expect,
            include: [sockets],
            exclude,
            pool: 'forks',
            // The quick ones mostly wait. Each long one runs a whole cluster, whose shards lose their leases if they get no core.
            maxWorkers: proves ? Math.ceil(availableParallelism() / CORES_PER_CLUSTER) : 2 * availableParallelism(),
            testTimeout: 30_000,
            hookTimeout: 30_000,
            sequence: { groupOrder: 1 },
          },
        },
        {
          ssr,
          test: {
            name: 'browser',
            env,
            retry,
            expect,
            include: [browser],
            exclude,
            pool: 'forks',
            fileParallelism: false,
            testTimeout: 120_000,
            hookTimeout: 120_000,
            sequence: { groupOrder: 2 },
          },
        },
      ],
    },
  }
})
