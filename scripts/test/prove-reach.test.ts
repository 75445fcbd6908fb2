/** Tests what `npm run prove` concludes from the files that a test reaches. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../install/servers.mjs'
import { programsFor } from '../prove/needed-programs.ts'
import { filesWith, restOf } from '../prove/plan.ts'
import { versionsOfTests } from '../prove/versions.ts'
import { readSources, type TestFile, testFilesIn } from '../rigs/test-files.ts'

const pathsOf = (files: readonly TestFile[]) => files.map(({ path }) => path)
/** The files that `npm run prove:rest` leaves out. */
function leftOut(files: Record<string, string>): string[] {
  const sources = new Map(Object.entries({ 'scripts/rigs/rounds.ts': 'process.env.FULL_ROUNDS', ...files }))
  return pathsOf(testFilesIn(sources)).filter((path) => !pathsOf(restOf(sources)).includes(path))
}

it('a quick test is left out, and a long one never', () => {
  expect(leftOut({ 'a/test/quick.test.ts': '', 'a/test/long.sockets.prove.test.ts': '' })).toEqual([
    'a/test/quick.test.ts',
  ])
})

it('a test runs again if it depends on the mode: itself, through imports, or through a program that it starts', () => {
  const files = {
    'a/test/itself.test.ts': 'process.env.FULL_ROUNDS',
    'a/test/imports.test.ts': "import './rig.ts'",
    'a/test/rig.ts': "import './cases.ts'",
    'a/test/cases.ts': "import { rounds } from '../../scripts/rigs/rounds.ts'",
    'b/test/starts.test.ts': "fork(join(root, 'test/rig.ts'))",
  }
  expect(leftOut(files)).toEqual([])
})

it('neither a comment nor another file of the same name makes a test run again', () => {
  const files = {
    'a/test/game.test.ts': "// See `scripts/rigs/rounds.ts`.\nimport './rounds.ts'",
    'a/test/rounds.ts': '',
  }
  expect(leftOut(files)).toEqual(['a/test/game.test.ts'])
})

it('all tests run again if a package depends on the mode', () => {
  expect(leftOut({ 'a/src/index.ts': "import '../../scripts/rigs/rounds.ts'", 'b/test/quick.test.ts': '' })).toEqual([])
})

it('CI runs each quick or long file of this repository, and `prove:rest` repeats few of them', {
  tags: ['long'],
}, () => {
  const sources = readSources(fileURLToPath(new URL('../..', import.meta.url)))
  const [all, rest] = [testFilesIn(sources), pathsOf(restOf(sources))]
  expect(all.length - rest.length).toBeGreaterThan(300)
  expect(rest).toContain('shared/test/wire/snapshots/snapshot-fuzz.test.ts')
  const inCi = pathsOf([...filesWith('quick', sources), ...filesWith('long', sources)])
  expect([...new Set(inCi)].sort()).toEqual(pathsOf(all.filter(({ tier }) => tier !== 'prove')).sort())
})

it.each([
  ["open('postgres')", []],
  ["import './rig.ts'; start('nginx')", ['nginx']],
  ["launchChromium(); findServer('consul')", ['Chromium', 'consul']],
  ['inOtherBrowsers(); whyNoWine()', ['Firefox and WebKit', 'Wine']],
])('a test with %s gets the programs %j', (code, programs) => {
  const files = { 'test/a.test.ts': code, 'test/b.test.ts': "findServer('etcd')", 'test/rig.ts': 'findServer(name)' }
  const sources = new Map(Object.entries(files))
  expect(programsFor(testFilesIn(sources).slice(0, 1), sources)).toEqual(programs)
})

it('a test that needs a server outside the plan fails instead of skipping itself', () => {
  vi.stubEnv('PLANNED_PROGRAMS', 'etcd')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(() => findServer('etcd')).not.toThrow()
  expect(() => findServer('nginx')).toThrow('The test plan lacks nginx')
})

const ALL = 'guide measures packs plain readme'
it.each([
  ['README.md', 'packs readme'],
  ['docs/guide/index.md', 'guide packs'],
  ['bench/src/other.ts', 'measures packs'],
  ['.github/workflows/ci.yml', 'packs'],
  ['test/plain.test.ts', 'plain'],
  ['server/src/serve.ts', ALL],
  ['examples/starters/dots/README.md', ALL],
  ['package-lock.json', ALL],
  ['a-new-folder/data.json', ALL],
])('an edit of %s discards the results of: %s', (edited, discarded) => {
  const root = mkdtempSync(join(tmpdir(), 'tickmesh-versions-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  function write(path: string, text: string): void {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  write('docs/test/guide.test.ts', '')
  write('test/measures.test.ts', "import './rig.ts'")
  write('test/rig.ts', "import '../bench/src/shards.ts'")
  write('test/packs.test.ts', 'sourcePaths(root)')
  write('test/plain.test.ts', '// See README.md, and the docs.')
  write('test/readme.test.ts', "read('README.md')")
  const before = versionsOfTests(root)
  write(edited, 'edited')
  const changed = [...versionsOfTests(root)].filter(([path, version]) => version !== before.get(path))
  expect(changed.map(([path]) => /(\w+)\.test/.exec(path)?.[1]).join(' ')).toBe(discarded)
})
