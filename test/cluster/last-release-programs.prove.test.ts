/** Runs the recipes and public-API tests of earlier releases, unchanged, against today's packages. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { readSources, type Sources, testFilesIn } from '../../scripts/rigs/test-files.ts'
import {
  hasLastRelease,
  RELEASE_0_4,
  RELEASE_0_5,
  RELEASE_0_6,
  RELEASE_0_7,
  RELEASES,
  unpackPrograms,
} from './last-release/peers.ts'

const PATHS = ['README.md', 'docs', 'examples/starters', 'test', 'tickmesh/test']
const IMPORT = /(?<=from '|import\(')[^']+/g
/** Inner entries, and what tests use to start or bundle the repository's own files. */
const NOT_PUBLIC = /^#|\/(internal|host)$|^@tickmesh\/(bench|example)|^(node:child_process|vite|esbuild)$/
/** A mock has no effect here, because Node loads the packages. */
const MOCKS_A_DEPENDENCY = 'the error says how to install .* if a file needs it'
/** It expects the error for a Tiled map in XML, which is now read. */
const REFUSES_XML_MAP = 'files XML gets an error that says what is wrong'
/** Names of tests, by release. Each needs a reason why no user's program is affected. */
const OUTDATED: Record<string, readonly string[]> = {
  [RELEASE_0_7]: [MOCKS_A_DEPENDENCY, REFUSES_XML_MAP],
  [RELEASE_0_6]: [MOCKS_A_DEPENDENCY, REFUSES_XML_MAP],
  [RELEASE_0_5]: [MOCKS_A_DEPENDENCY, REFUSES_XML_MAP],
  [RELEASE_0_4]: [
    REFUSES_XML_MAP,
    // Its setup needs the jitter of one seed to make an input late. With today's input lead, none is late.
    'rests although an input once came late',
    // It holds a key for exactly 1/60 s from the edge of a tick, and expects that only one tick samples it.
    'loses no key that crosses the announcement of its rest',
    // They expect an error for compressed files, which are now read.
    'a file is refused with its cause: Draco',
    'a file is refused with its cause: meshopt',
  ],
}

/** Faults of old recipes that the command has since learned to warn of. `checkGame` does not report them to old games. */
const NEW_WARNINGS = ['CALLBACK_LOST']

const configOf = (outdated: readonly string[] = []) => `export default {
  cacheDir: '.cache',
  ssr: { resolve: { conditions: ['source', 'node'] } },
  test: {
    isolate: false,
    maxWorkers: 1,
    testNamePattern: /^${outdated.map((name) => `(?!.*${name})`).join('')}/,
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
function failureOf(release: string, folder: string, files: readonly string[]): Promise<string | undefined> {
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  writeFileSync(join(folder, 'vitest.config.js'), configOf(OUTDATED[release]))
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--silent', '--configLoader=native', ...files]
  const options = { cwd: folder, env: { ...process.env, FULL_ROUNDS: 'no' } }
  return new Promise((resolve) => {
    const child = execFile(process.execPath, vitest, options, (error, output) =>
      resolve(error ? `${output}${error}` : undefined),
    )
    onTestFinished(() => void child.kill())
  })
}

describe.skipIf(!hasLastRelease).each(RELEASES)("with today's packages, %s's", (release) => {
  it('recipes and guides compile, play and pass their tests', async () => {
    // The test only reads these sources, for the examples in their comments.
    const folder = unpackPrograms(release, [...PATHS, 'shared/src', 'client-sdk/src', 'tickmesh/src'])
    // It also imports two inner files of `tickmesh check`, which must be today's, like the rest of the packages.
    const inner = [RELEASE_0_4, RELEASE_0_5].includes(release) ? 'check' : 'testing/check'
    const today = new URL('../../tickmesh/src/testing/check', import.meta.url)
    const write = (file: string, code: string) => writeFileSync(join(folder, 'tickmesh/src', inner, file), code)
    write('unknown-options.ts', `export * from '${today}/unknown-options.ts'`)
    write(
      'check-game.ts',
      `import { checkWithCopies as check } from '${today}/check-game.ts'
      export * from '${today}/check-game.ts'
      const isNew = ({ level, code }) => level === 'warning' && ${JSON.stringify(NEW_WARNINGS)}.includes(code)
      export const checkWithCopies = async (...given) => (await check(...given)).filter((problem) => !isNew(problem))`,
    )
    const failure = await failureOf(release, folder, ['docs/test/guide.test.ts'])
    if (failure !== undefined) expect.fail(failure)
  })

  it('tests of the public API pass', async () => {
    const folder = unpackPrograms(release, PATHS)
    const sources = readSources(folder)
    const files = testFilesIn(sources)
      .filter(
        ({ path, needs, tier }) =>
          /^(tickmesh\/)?test\//.test(path) && needs === 'nothing' && tier !== 'prove' && publicCode(path, sources),
      )
      .map(({ path }) => path)
    expect(files.length).toBeGreaterThanOrEqual(20)
    // A test that is the same in the next release runs only there.
    const next = RELEASES[RELEASES.indexOf(release) + 1]
    const later: Sources = next === undefined ? new Map() : readSources(unpackPrograms(next, PATHS))
    const own = files.filter((path) => publicCode(path, sources) !== publicCode(path, later))
    const failure = await failureOf(release, folder, own)
    if (failure !== undefined) expect.fail(failure)
  })
})
