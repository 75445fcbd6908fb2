/** Tests which files `npm run prove:rest` leaves out. */
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { readSources, sameInBothModes } from '../same-in-both-modes.ts'

const leftOut = (files: Record<string, string>) =>
  sameInBothModes(new Map(Object.entries({ 'scripts/rounds.ts': 'process.env.FULL_ROUNDS', ...files })))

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
    'a/test/cases.ts': "import { rounds } from '../../scripts/rounds.ts'",
    'b/test/starts.test.ts': "fork(join(root, 'test/rig.ts'))",
  }
  expect(leftOut(files)).toEqual([])
})

it('neither a comment nor another file of the same name makes a test run again', () => {
  const files = { 'a/test/game.test.ts': "// See `scripts/rounds.ts`.\nimport './rounds.ts'", 'a/test/rounds.ts': '' }
  expect(leftOut(files)).toEqual(['a/test/game.test.ts'])
})

it('all tests run again if a package depends on the mode', () => {
  expect(leftOut({ 'a/src/index.ts': "import '../../scripts/rounds.ts'", 'b/test/quick.test.ts': '' })).toEqual([])
})

it('most quick tests of this repository run only once', () => {
  const same = sameInBothModes(readSources(fileURLToPath(new URL('../..', import.meta.url))))
  expect(same.length).toBeGreaterThan(300)
  expect(same).not.toContain('shared/test/wire/snapshots/snapshot-fuzz.test.ts')
})
