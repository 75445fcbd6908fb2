/** Runs the recipes and public-API tests of the last release, unchanged, against today's packages. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { readSources, type Sources, testFilesIn } from '../../scripts/rigs/test-files.ts'
import { hasLastRelease, LAST_RELEASE, unpackPrograms } from './last-release/peers.ts'

const PATHS = ['README.md', 'docs', 'examples/starters', 'test', 'tickmesh/test']
const IMPORT = /(?<=from '|import\(')[^']+/g
/** Inner entries, and what tests use to start or bundle the repository's own files. */
const NOT_PUBLIC = /^#|\/(internal|host)$|^@tickmesh\/(bench|example)|^(node:child_process|vite|esbuild)$/
/** A mock has no effect here, because Node loads the packages. */
const MOCKS_A_DEPENDENCY = 'the error says how to install .* if a file needs it'
/** Names of tests. Each needs a reason why no program that follows the user docs is affected. */
const OUTDATED = [MOCKS_A_DEPENDENCY]

const CONFIG = `export default {
  cacheDir: '.cache',
  ssr: { resolve: { conditions: ['source', 'node'] } },
  test: {
    isolate: false,
    maxWorkers: 1,
    testNamePattern: /^${OUTDATED.map((name) => `(?!.*${name})`).join('')}/,
    execArgv: ${JSON.stringify(SOURCE_FLAGS)},
    server: { deps: { external: [${/\/(shared|server|client-sdk|tickmesh)\/src\/.*\.ts$/}] } },
    setupFiles: ['./scripts/rigs/equal-bytes.ts', './scripts/rigs/fixed-seed.ts'],
    tags: [{ name: 'long' }],
    testTimeout: 1_200_000,
  },
}`

/**
 * Returns the code of a test and of the files that it imports, or undefined if the test is not public. The packages'
 * sources are not unpacked, so a test that imports one of their files is not public.
 */
function publicCode(test: string, sources: Sources): string | undefined {
  const files = new Set([test])
  for (const file of files) {
    const text = sources.get(file)
    if (text === undefined) return undefined
    for (const name of text.match(IMPORT) ?? []) {
      if (NOT_PUBLIC.test(name)) return undefined
      if (/^\..*\.(tsx?|m?js)$/.test(name)) files.add(posix.join(file, '..', name))
    }
  }
  return [...files].map((file) => sources.get(file)).join()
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
    const folder = unpackPrograms(LAST_RELEASE, [...PATHS, 'shared/src', 'client-sdk/src', 'tickmesh/src'])
    // It also imports two inner files of `tickmesh check`, which must be today's, like the rest of the packages.
    for (const file of ['unknown-options.ts', 'check-game.ts']) {
      const path = `tickmesh/src/testing/check/${file}`
      writeFileSync(join(folder, path), `export * from '${new URL(`../../${path}`, import.meta.url)}'`)
    }
    const failure = await failureOf(folder, ['docs/test/guide.test.ts'])
    if (failure !== undefined) expect.fail(failure)
  })

  it('tests of the public API pass', async () => {
    const folder = unpackPrograms(LAST_RELEASE, PATHS)
    const sources = readSources(folder)
    const files = testFilesIn(sources)
      .filter(
        ({ path, needs, tier }) =>
          /^(tickmesh\/)?test\//.test(path) && needs === 'nothing' && tier !== 'prove' && publicCode(path, sources),
      )
      .map(({ path }) => path)
    expect(files.length).toBeGreaterThanOrEqual(20)
    const failure = await failureOf(folder, files)
    if (failure !== undefined) expect.fail(failure)
  })
})
