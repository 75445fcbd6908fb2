/**
 * Which tests run, and how. CONTRIBUTING.md, "Tests", explains the names of the files and the tag `long`.
 *
 * | mode | npm script | runs |
 * |---|---|---|
 * | `test` | `test` | the quick tests |
 * | `long` | `test:long` | the tests with the tag `long` |
 * | `prove` | `prove` | all tests, with all their rounds |
 * | `prove-rest` | `prove:rest` | the same, without the files that `npm test` has run in the same way |
 */
import { realpathSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { defaultServerConditions } from 'vite'
import { defineConfig, type TestUserConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { readSources, sameInBothModes } from './scripts/same-in-both-modes.ts'
import { SOURCE_FLAGS } from './scripts/source-flags.ts'
import { type TestFile, testFilesIn } from './scripts/test-files.ts'

/**
 * Long tests that mostly wait for leases, drains and restarts, so that one runs on each core. Of these, only `outlive`
 * starts clusters of processes. A second such file would fill the machine, and shards would lose their leases.
 */
const WAITING =
  `doctor drain draining-match etcd lobby login-recipes one-address outdated-rooms outlive own-server page-files
  postgres printed-saves prometheus proxies ranked-cluster rolling-restart serf transports undo upgrade watched-drain
  without-files`.split(/\s+/)
/** Long tests that only compute or build, and have no cluster in real time. They run beside those in virtual time. */
const COMPUTING = /\/(missing-rapier\.sockets|readme\.sockets|same-bits\.browser|simulate\.sockets)\./
/**
 * Quick tests over sockets that take many seconds. They start first, so that no core is idle while the last of them runs.
 * Those with a cluster stand last, because they need a core at any moment, and the first two build a game.
 */
const SLOW = 'dev build-and-start rtc-link fronts http kubernetes agones moved-match cluster-runtime'.split(' ')

// Tests compare paths. The temporary folder is behind a link on macOS, and may have a short name (RUNNER~1) on Windows.
process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = realpathSync.native(tmpdir())

const EQUAL_BYTES = './scripts/equal-bytes.ts'
const cores = availableParallelism()
const CORES_PER_CLUSTER = 2

function projectOf({ path, tier, needs, mocksModules }: TestFile): string {
  if (needs === 'nothing') return mocksModules ? 'mocking' : 'unit'
  if (COMPUTING.test(path)) return 'computing'
  if (needs === 'browser') return 'browser'
  if ((tier === 'quick' || tier === 'mixed') && !mocksModules) return 'sockets'
  return WAITING.some((name) => path.includes(`/${name}.sockets.`)) ? 'waiting' : 'long-sockets'
}

function filesOf(mode: string): TestFile[] {
  const sources = readSources(import.meta.dirname)
  const files = testFilesIn(sources)
  if (mode === 'prove') return files
  if (mode === 'long') return files.filter(({ tier }) => tier === 'mixed' || tier === 'long')
  if (mode !== 'prove-rest') return files.filter(({ tier }) => tier === 'quick' || tier === 'mixed')
  const same = new Set(sameInBothModes(sources))
  return files.filter(({ path, tier }) => tier !== 'quick' || !same.has(path))
}

/** Without the times of an earlier run, as in CI, Vitest starts with the largest files. */
class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const slow = SLOW.flatMap((name) => sorted.filter(({ moduleId }) => moduleId.includes(`/${name}.sockets.`)))
    const byProject = (a: TestSpecification, b: TestSpecification) => a.project.name.localeCompare(b.project.name)
    // A worker ends when the next file belongs to another project.
    return [...new Set([...slow, ...sorted])].sort(byProject)
  }
}

const PACKAGE_SOURCES = /\/(shared|server|client-sdk|tickmesh|bench)\/src\/.*\.ts$/

/**
 * Files share a process and its modules, because to load them anew would take longer than most tests do. Node loads the
 * packages' sources itself: under Vitest's loader, each use of an import calls a getter, and ticks take a third longer.
 * A watching Vitest must load them, or it would not notice changes.
 */
const sharingAProcess = (moreFlags: readonly string[], loadedByNode: RegExp): TestUserConfig => ({
  isolate: false,
  execArgv: [...SOURCE_FLAGS, '--enable-source-maps', '--min-semi-space-size=32', ...moreFlags],
  server: { deps: { external: process.argv.includes('run') ? [loadedByNode] : [] } },
})

const inVirtualTime: TestUserConfig = { retry: 0, testTimeout: 240_000, hookTimeout: 120_000 }
const inRealTime: TestUserConfig = {
  // On a busy machine, such a test can run into a time limit. CI tries it once more, and the summary names it.
  retry: process.env.CI === undefined ? 0 : 1,
  // By default `expect.poll` gives up after a second, which a busy machine can lose at any time.
  expect: { poll: { timeout: 10_000 } },
  // These limits only end a test that hangs. On a slow machine, a test that starts four programs takes half a minute.
  testTimeout: 120_000,
  hookTimeout: 120_000,
}

/** The projects of one step run at the same time. */
function stepsOf(mode: string): Record<string, TestUserConfig>[] {
  const isQuick = mode === 'test'
  // Quick tests end before V8's inlining has saved the time that it takes.
  const flags = isQuick ? ['--no-turbo-inlining'] : []
  const sharing = sharingAProcess(flags, PACKAGE_SOURCES)
  // Vitest would take long to transform the hundreds of quick files, so Node loads those, too.
  const unit = isQuick ? sharingAProcess(flags, /\.ts$/) : sharing
  const setupFiles = mode.startsWith('prove') ? [EQUAL_BYTES] : [EQUAL_BYTES, './scripts/fixed-seed.ts']
  return [
    {
      unit: { ...inVirtualTime, ...unit, setupFiles },
      mocking: { ...inVirtualTime, setupFiles },
      computing: { ...inVirtualTime, retry: inRealTime.retry ?? 0 },
    },
    // The quick tests over sockets mostly wait.
    { sockets: { ...inRealTime, ...sharing, maxWorkers: isQuick ? 3 * cores : cores } },
    // A long one may run a whole cluster, whose shards lose their leases if they get no core.
    { 'long-sockets': { ...inRealTime, maxWorkers: Math.ceil(cores / CORES_PER_CLUSTER) } },
    { waiting: inRealTime },
    { browser: { ...inRealTime, maxWorkers: isQuick ? cores : 1 } },
  ]
}

export default defineConfig(({ mode }) => {
  const files = filesOf(mode)
  const proves = mode.startsWith('prove')
  const common = {
    pool: 'forks',
    setupFiles: [EQUAL_BYTES],
    // Read by scripts/rounds.ts.
    env: { FULL_ROUNDS: proves ? 'yes' : 'no' },
    tags: [{ name: 'long', description: 'Runs in CI and in `npm run prove`, but not in `npm test`.' }],
    ...(proves ? {} : { tagsFilter: [mode === 'long' ? 'long' : '!long'] }),
  }
  const projects = stepsOf(mode).flatMap((step, groupOrder) =>
    Object.entries(step).map(([name, options]) => {
      const include = files.filter((file) => projectOf(file) === name).map(({ path }) => path)
      return {
        // Packages run from their sources. Vitest reads the conditions for Node code here, not under `resolve`.
        ssr: { resolve: { conditions: ['source', ...defaultServerConditions] } },
        test: { ...common, ...options, name, include, sequence: { groupOrder } },
      }
    }),
  )
  const reporters = ['default', './scripts/tally-reporter.ts']
  // By default Vitest leaves one core idle, which is half of a machine with two.
  return { test: { reporters, sequence: { sequencer: SlowFirst }, maxWorkers: cores, projects } }
})
