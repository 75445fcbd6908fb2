/** Runs the recipes and guides of the last release against today's packages. */
import { execFile } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { hasLastRelease, LAST_RELEASE, unpackPrograms } from './last-release/peers.ts'

const PATHS = ['README.md', 'docs', 'examples/starters', 'test', 'tickmesh/test']
/** The test of the guides imports these files by their paths. They must be today's, like the rest of the packages. */
const INNER_FILES = [
  'scripts/rigs/fixed-seed.ts',
  'tickmesh/src/testing/check/unknown-options.ts',
  'tickmesh/src/testing/check/check-game.ts',
  'tickmesh/test/check/unchecked-sources.ts',
]

/** These files need a step of the changelog, which today's copies have taken. */
const UPGRADED_FILES = ['docs/manual/lists-and-grids.md', 'docs/test/recipes/projectiles.txt']
/** The other steps of the changelog that a page needs. */
const STEPS: readonly (readonly [path: string, edit: (text: string) => string])[] = [
  ['docs/guide/maps.md', (text) => text.replaceAll(', inheritFromXml: true', '')],
  [
    'docs/recipes/physics.md',
    (text) =>
      text
        .replace('move: stick()', 'move: publicInput(stick())')
        .replace(/import \{(?=.*\bstick\b)/, '$& publicInput,'),
  ],
]

const CONFIG = `export default {
  cacheDir: '.cache',
  ssr: { resolve: { conditions: ['source', 'node'] } },
  test: {
    isolate: false,
    maxWorkers: 1,
    execArgv: ${JSON.stringify(SOURCE_FLAGS)},
    server: { deps: { external: [${/\/(shared|server|client-sdk|tickmesh)\/src\/.*\.ts$/}] } },
    setupFiles: ['./scripts/rigs/equal-bytes.ts', './scripts/rigs/fixed-seed.ts'],
    tags: [{ name: 'long' }],
    testTimeout: 1_200_000,
  },
}`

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
    for (const path of INNER_FILES) {
      writeFileSync(join(folder, path), `export * from '${new URL(`../../${path}`, import.meta.url)}'`)
    }
    for (const path of UPGRADED_FILES) cpSync(new URL(`../../${path}`, import.meta.url), join(folder, path))
    for (const [path, edit] of STEPS) writeFileSync(join(folder, path), edit(readFileSync(join(folder, path), 'utf8')))
    const failure = await failureOf(folder, ['docs/test/guide.prove.test.ts'])
    if (failure !== undefined) expect.fail(failure)
  })
})
