/** Runs the recipes and public-API tests of the last release, unchanged, against today's packages. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { readSources } from '../../scripts/same-in-both-modes.ts'
import { SOURCE_FLAGS } from '../../scripts/source-flags.ts'
import { type Sources, testFilesIn } from '../../scripts/test-files.ts'
import { hasLastRelease, unpackPrograms } from './last-release/peers.ts'

const PATHS = ['README.md', 'docs', 'examples/starters', 'test', 'tickmesh/test']
const IMPORT = /(?<=from '|import\(')[^']+/g
/** Inner entries, and what tests use to start or bundle the repository's own files. */
const NOT_PUBLIC = /^#|\/(internal|host)$|^@tickmesh\/(bench|example)|^(node:child_process|vite|esbuild)$/
/** Names of tests. Each needs a reason why no user's program is affected. Empty this list after a release. */
const OUTDATED = [
  // Its setup needs the jitter of one seed to make an input late. With today's input lead, none is late.
  'rests although an input once came late',
  // It holds a key for exactly 1/60 s from the edge of a tick, and expects that only one tick samples it.
  'loses no key that crosses the announcement of its rest',
  // They expect an error for compressed files, which are now read.
  'a file is refused with its cause: Draco',
  'a file is refused with its cause: meshopt',
]

const CONFIG = `export default {
  cacheDir: '.cache',
  ssr: { resolve: { conditions: ['source', 'node'] } },
  test: {
    isolate: false,
    maxWorkers: 1,
    testNamePattern: /^(?!.*(${OUTDATED.join('|')}))/,
    execArgv: ${JSON.stringify(SOURCE_FLAGS)},
    server: { deps: { external: [${/\/(shared|server|client-sdk|tickmesh)\/src\/.*\.ts$/}] } },
    setupFiles: ['./scripts/equal-bytes.ts', './scripts/fixed-seed.ts'],
    tags: [{ name: 'long' }],
    testTimeout: 1_200_000,
  },
}`

/** The packages' sources are not unpacked, so a test that imports one of their files is not public. */
function isPublic(test: string, sources: Sources): boolean {
  const files = new Set([test])
  for (const file of files) {
    const text = sources.get(file)
    if (text === undefined) return false
    for (const name of text.match(IMPORT) ?? []) {
      if (NOT_PUBLIC.test(name)) return false
      if (/^\..*\.(tsx?|m?js)$/.test(name)) files.add(posix.join(file, '..', name))
    }
  }
  return true
}

/** Returns Vitest's output if the run fails. */
function failureOf(folder: string, files: readonly string[]): Promise<string | undefined> {
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  writeFileSync(join(folder, 'vitest.config.js'), CONFIG)
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--silent', '--configLoader=native', ...files]
  const options = { cwd: folder, env: { ...process.env, FULL_ROUNDS: 'no' } }
  return new Promise((resolve) => {
    const child = execFile(process.execPath, vitest, options, (error, output) =>
      resolve(error ? `${output}${error}` : undefined),
    )
    onTestFinished(() => void child.kill())
  })
}

describe.skipIf(!hasLastRelease)("with today's packages, the last release's", () => {
  it('recipes and guides compile, play and pass their tests', async () => {
    // The test only reads these sources, for the examples in their comments.
    const folder = unpackPrograms([...PATHS, 'shared/src', 'client-sdk/src', 'tickmesh/src'])
    const failure = await failureOf(folder, ['docs/test/guide.test.ts'])
    if (failure !== undefined) expect.fail(failure)
  })

  it('tests of the public API pass', async () => {
    const folder = unpackPrograms(PATHS)
    const sources = readSources(folder)
    const files = testFilesIn(sources)
      .filter(
        ({ path, needs, tier }) =>
          /^(tickmesh\/)?test\//.test(path) && needs === 'nothing' && tier !== 'prove' && isPublic(path, sources),
      )
      .map(({ path }) => path)
    expect(files.length).toBeGreaterThanOrEqual(20)
    const failure = await failureOf(folder, files)
    if (failure !== undefined) expect.fail(failure)
  })
})
