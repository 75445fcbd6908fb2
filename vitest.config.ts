/** A test file's name says which suite runs it, and how many files run beside it. See "Tests" in CONTRIBUTING.md. */
import { randomInt } from 'node:crypto'
import { realpathSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultServerConditions } from 'vite'
import { defineConfig, type TestUserConfig } from 'vitest/config'
import { FOR_SHORT_RUNS, SOURCE_FLAGS } from './scripts/rigs/source-flags.ts'

// Tests compare paths. The temporary folder is behind a link on macOS, and may have a short name (RUNNER~1) on Windows.
process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = realpathSync.native(tmpdir())
// Tests start hundreds of programs. With this cache, Node strips the types from each source file only once.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, 'node_modules/.cache/tickmesh-compiled')
// Tests build many games, and the best quality takes seconds for each.
process.env.BROTLI_QUALITY ??= '1'
// The compiler is a Go program, and would spend much of its time on collecting garbage.
process.env.GOGC ??= '400'

const cores = availableParallelism()

/** Matches the test files with this word in their name, as in `lobby.sockets.prove.test.ts`. */
const named = (word: string) => `**/test/**/*.${word}.?(*.)test.ts`
/** New games get a copy of their starter's tests, so those files have no suffix. */
const SLOW_STARTERS = 'examples/starters/{crates,land,quest,racers,strike,werewolf}/**'

/** The files that each mode leaves out. */
const LEFT_OUT: Record<string, string[]> = {
  test: [named('prove'), named('release'), SLOW_STARTERS],
  prove: [named('release')],
  release: ['**/!(*.release).test.ts'],
  search: ['release', 'sockets', 'browser', 'cluster'].map(named),
}

/** The kinds of tests run one after the other, from the last to the first. A file has the first kind that it matches. */
function kindsIn(mode: string): Record<string, TestUserConfig & { include: string[] }> {
  return {
    // Shards lose their leases if they get no core.
    cluster: { include: [named('cluster')], maxWorkers: Math.ceil(cores / 2) },
    browser: { include: [named('browser')], maxWorkers: cores },
    // `vi.mock` works only on modules that Vitest has loaded.
    mocks: { include: [named('mocks')], maxWorkers: cores, server: {} },
    // These mostly wait, and the quick ones start no programs.
    sockets: {
      include: [named('sockets')],
      maxWorkers: mode === 'test' ? 3 * cores : cores + 1,
      isolate: mode !== 'test',
    },
    // Files share a process and its modules, because to load them anew would take longer than most tests do.
    virtual: {
      include: ['**/test/**/*.test.ts'],
      maxWorkers: cores,
      isolate: false,
      execArgv: [...SOURCE_FLAGS, ...FOR_SHORT_RUNS, '--min-semi-space-size=32', '--initial-old-space-size=512'],
      testTimeout: mode === 'search' ? 0 : 600_000,
      hookTimeout: 600_000,
      // The docs' games need Vite, as for `?raw`.
      ...loadedByNode(/^(?!.*\/(docs\/(test|\.vitepress)|test-output)\/).*\.ts$/),
    },
  }
}

/**
 * Under Vitest's loader, the packages take several times as long to load, and ticks take a third longer.
 * But a watching Vitest must load them, or it would not notice changes.
 */
const loadedByNode = (files: RegExp): TestUserConfig => ({
  server: { deps: { external: process.argv.includes('run') ? [files] : [] } },
})

function optionsIn(mode: string): TestUserConfig {
  return {
    setupFiles: ['equal-bytes', 'fixed-seed', 'save-compile-cache'].map((name) => `./scripts/rigs/${name}.ts`),
    env: { FULL_ROUNDS: mode === 'test' ? 'no' : 'yes' },
    tags: [{ name: 'long', description: 'Runs in `npm run prove`, but not in `npm test`.', skip: mode === 'test' }],
    // By default `expect.poll` gives up after a second, which a busy machine can lose at any time.
    expect: { poll: { timeout: 10_000 } },
    // These limits only end a test that hangs. On a slow machine, a test that starts four programs takes half a minute.
    testTimeout: mode === 'release' ? 600_000 : 120_000,
    hookTimeout: mode === 'release' ? 600_000 : 120_000,
    execArgv: [...SOURCE_FLAGS, ...FOR_SHORT_RUNS, '--min-semi-space-size=32'],
    ...loadedByNode(/\/(shared|server|client-sdk|tickmesh|bench|simulation)\/src\/.*\.ts$/),
  }
}

export default defineConfig((asked) => {
  // Other tools, such as knip, read this file in modes of their own.
  const mode = asked.mode in LEFT_OUT ? asked.mode : 'test'
  if (mode === 'search') {
    process.env.SEARCH_SEED ??= String(randomInt(1e9))
    process.stdout.write(`To repeat this search, set SEARCH_SEED=${process.env.SEARCH_SEED}.\n`)
  }
  const projects = Object.entries(kindsIn(mode)).map(([name, kind], at, kinds) => ({
    // Packages run from their sources. Vitest reads the conditions for Node code here, not under `resolve`.
    ssr: { resolve: { conditions: ['source', ...defaultServerConditions] } },
    test: {
      ...optionsIn(mode),
      ...kind,
      name,
      sequence: { groupOrder: kinds.length - at },
      exclude: [
        '**/{node_modules,dist,test-output}/**',
        'lib/**',
        ...(LEFT_OUT[mode] ?? []),
        ...kinds.slice(0, at).flatMap(([, { include }]) => include),
      ],
    },
  }))
  const reporters = [mode === 'test' ? 'minimal' : 'default', './scripts/rigs/tally-reporter.ts']
  return { test: { projects, reporters, silent: 'passed-only', slowTestThreshold: 30_000 } }
})
