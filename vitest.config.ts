/**
 * Which tests run, and how. CONTRIBUTING.md, "Tests", explains the names of the files and the tag `long`.
 *
 * | mode | npm script | runs |
 * |---|---|---|
 * | `test` | `test` | the quick tests |
 * | `long` | `test:long` | the tests with the tag `long`. `prove -- --ci` runs them in lanes |
 * | `prove` | `prove` | all tests, with all their rounds. scripts/prove starts Vitest |
 * | `prove-rest` | `prove:rest` | the same, without the files that `npm test` has run in the same way |
 */
import { realpathSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { posix } from 'node:path'
import { defaultServerConditions } from 'vite'
import { defineConfig, type TestUserConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { filesWith, longestFirst, restOf } from './scripts/prove/plan.ts'
import { type Part, readTimes } from './scripts/prove/recorded-times.ts'
import { commitOf } from './scripts/rigs/rotation.ts'
import { FOR_SHORT_RUNS, SOURCE_FLAGS, UNBUNDLED_FLAGS } from './scripts/rigs/source-flags.ts'
import { projectOf, readSources, type TestFile } from './scripts/rigs/test-files.ts'

// Tests compare paths. The temporary folder is behind a link on macOS, and may have a short name (RUNNER~1) on Windows.
process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = realpathSync.native(tmpdir())

// Tests build many games, and the best quality takes seconds for each.
process.env.BROTLI_QUALITY ??= '1'
// The compiler is a Go program, and would spend much of its time on collecting garbage.
process.env.GOGC ??= '400'

const cores = availableParallelism()
const CORES_PER_CLUSTER = 2

const rotation = commitOf(import.meta.dirname, process.env.ROTATION)

/** Starts the longest files first, so that no core is idle while the last one runs. */
function sequencerFor(sorted: readonly TestFile[]) {
  const places = new Map(sorted.map(({ path }, at) => [path, at]))
  return class extends BaseSequencer {
    override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      const placeOf = ({ moduleId }: TestSpecification) =>
        places.get(posix.relative(this.ctx.config.root, moduleId)) ?? 0
      // A search has an order of its own.
      const inOrder = process.env.SEARCH_SEED === undefined ? files.toSorted((a, b) => placeOf(a) - placeOf(b)) : files
      // A worker ends when the next file belongs to another project.
      return inOrder.toSorted((a, b) => a.project.name.localeCompare(b.project.name))
    }
  }
}

const PACKAGE_SOURCES = /\/(shared|server|client-sdk|tickmesh|bench)\/src\/.*\.ts$/

/**
 * Node loads the packages itself. Under Vitest's loader, that takes several times as long, each use of an
 * import calls a getter, and ticks take a third longer. A watching Vitest must load them, or it would not notice changes.
 */
const loadedByNode = (files: RegExp, flags: readonly string[]): TestUserConfig => ({
  execArgv: [...flags, '--min-semi-space-size=32'],
  server: { deps: { external: process.argv.includes('run') ? [files] : [] } },
})

/** The options of the project that runs a file. Projects with the same `groupOrder` run at the same time. */
function optionsOf(file: TestFile, part: Part): TestUserConfig {
  const [kind, isQuick] = [projectOf(file), part === 'quick']
  // In the lanes of `npm run prove`, these tests get only the time that the others leave. A search has a budget instead.
  const limitMs = process.env.SEARCH_SEED !== undefined ? 0 : isQuick ? 240_000 : 1_200_000
  const computing = { testTimeout: limitMs, hookTimeout: limitMs, sequence: { groupOrder: 0 } }
  // Files share a process and its modules, because to load them anew would take longer than most tests do.
  const isolate = file.mocksModules
  const ofKind: Record<typeof kind, TestUserConfig> = {
    unit: { ...computing, isolate },
    starters: { ...computing, isolate },
    computing,
    // The quick tests over sockets mostly wait.
    sockets: { sequence: { groupOrder: 1 }, isolate, maxWorkers: isQuick ? 3 * cores : cores },
    // A long one may run a whole cluster, whose shards lose their leases if they get no core.
    'long-sockets': { sequence: { groupOrder: 2 }, maxWorkers: Math.ceil(cores / CORES_PER_CLUSTER) },
    waiting: { sequence: { groupOrder: 3 } },
    browser: { sequence: { groupOrder: 4 }, maxWorkers: isQuick ? cores : 1 },
  }
  // Vitest would take long to transform the hundreds of quick files, so Node loads those, too.
  const forNode = isQuick && kind === 'unit' ? /\.ts$/ : PACKAGE_SOURCES
  // Tests in virtual time start only one process for each core, so they can afford the modules as they are published,
  // and a large heap.
  const loader = file.needs === 'nothing' ? [...UNBUNDLED_FLAGS, '--initial-old-space-size=512'] : SOURCE_FLAGS
  const isShortRun = part !== 'prove'
  return {
    pool: 'forks',
    setupFiles: ['./scripts/rigs/equal-bytes.ts', './scripts/rigs/fixed-seed.ts'],
    runner: './scripts/rigs/test-runner.ts',
    // Read by that runner, and by scripts/rigs/rounds.ts.
    env: { FULL_ROUNDS: part === 'prove' ? 'yes' : 'no', ROTATION: rotation },
    tags: [{ name: 'long', description: 'Runs in CI and in `npm run prove`, but not in `npm test`.' }],
    // The tests of the slow starters are long without a tag.
    ...(part !== 'prove' && kind !== 'starters' && { tagsFilter: [isQuick ? '!long' : 'long'] }),
    // By default `expect.poll` gives up after a second, which a busy machine can lose at any time.
    expect: { poll: { timeout: 10_000 } },
    // These limits only end a test that hangs. On a slow machine, a test that starts four programs takes half a minute.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // On a busy machine, a test in real time can run into a limit. CI tries it once more, but not in `prove`.
    retry: process.env.CI === undefined || part === 'prove' || file.needs === 'nothing' ? 0 : 1,
    ...(!file.mocksModules && loadedByNode(forNode, [...(isShortRun ? FOR_SHORT_RUNS : []), ...loader])),
    ...ofKind[kind],
  }
}

export default defineConfig(({ mode }) => {
  const part = mode === 'long' ? 'long' : mode.startsWith('prove') ? 'prove' : 'quick'
  const sources = readSources(import.meta.dirname)
  const files = mode === 'prove-rest' ? restOf(sources) : filesWith(part, sources)
  const byName = new Map<string, TestUserConfig & { name: string; include: string[] }>()
  for (const file of files) {
    const name = `${projectOf(file)}${file.mocksModules ? '-mocking' : ''}`
    const project = byName.get(name) ?? { ...optionsOf(file, part), name, include: [] }
    byName.set(name, { ...project, include: [...project.include, file.path] })
  }
  // Packages run from their sources. Vitest reads the conditions for Node code here, not under `resolve`.
  const ssr = { resolve: { conditions: ['source', ...defaultServerConditions] } }
  return {
    test: {
      projects: [...byName.values()].map((test) => ({ ssr, test })),
      reporters: ['default', './scripts/rigs/tally-reporter.ts'],
      sequence: { sequencer: sequencerFor(longestFirst(files, readTimes(import.meta.dirname), part)) },
      // By default Vitest leaves one core idle, which is half of a machine with two.
      maxWorkers: cores,
    },
  }
})
