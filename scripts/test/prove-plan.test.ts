import { expect, it } from 'vitest'
import { reasonOfSkip } from '../prove/allowed-skips.ts'
import { isForVitest, readOptions } from '../prove/options.ts'
import { longestFirst, tenthOf } from '../prove/plan.ts'
import { parseTimes } from '../prove/recorded-times.ts'
import { testFilesIn } from '../rigs/test-files.ts'

const named = (name: string, count: number) =>
  Array.from({ length: count }, (_, at) => `test/${name}${at}.prove.test.ts`)
const sourcesOf = (paths: string[]) => new Map(paths.map((path) => [path, '']))
const timesOf = (seconds: [path: string, seconds: number][]) =>
  parseTimes(seconds.map(([path, each]) => `${path}\t1\t-\t-\t-\t-\t${each}.0\t${each}.0`).join('\n'))

it('each file that CI leaves out is in exactly one tenth, and the longest ones are in different tenths', () => {
  const rest = [...named('short', 25), ...named('new-game-', 10)]
  const sources = sourcesOf([...rest, 'test/quick.test.ts'])
  const times = timesOf(rest.map((path) => [path, path.includes('new-game') ? 200 : 5]))
  const tenths = Array.from({ length: 10 }, (_, at) => tenthOf(sources, times, at).map(({ path }) => path))
  expect(tenths.flat().sort()).toEqual(rest.sort())
  for (const paths of tenths) expect(paths.filter((path) => path.includes('new-game'))).toHaveLength(1)
})

it('files without a recorded time start first, then the longest', () => {
  const [short = '', long = '', unknown = ''] = named('file', 3)
  const files = testFilesIn(sourcesOf([short, long, unknown]))
  const sorted = longestFirst(
    files,
    timesOf([
      [short, 1],
      [long, 9],
    ]),
    'prove',
  )
  expect(sorted.map(({ path }) => path)).toEqual([unknown, long, short])
})

it('reads its own options, and leaves the others to Vitest', () => {
  expect(readOptions(['--search', '30m', '--seed=7', 'wire'])).toEqual({
    searchMs: 1_800_000,
    seed: 7,
    names: ['wire'],
  })
  expect([['--seed=7', 'wire'], ['-t', 'name'], ['wire:12']].map(isForVitest)).toEqual([false, true, true])
})

it.each([
  ['--search 30', 'such as 90s'],
  ['--tenth 10', 'from 0 to 9'],
  ['--ci=', 'Give a commit'],
  ['--ci 1 --tenth 2', 'only the long tests'],
  ['--record --rest', 'whole files'],
  ['--seed 1', 'needs --search'],
  ['--search 1m --failed', 'takes only'],
])('refuses %s', (line, remedy) => {
  expect(() => readOptions(line.split(' '))).toThrow(remedy)
})

it("a test's own reason for a skip counts only if it is listed", () => {
  expect(reasonOfSkip('a test', 'This machine has no IPv6.')).toBe('This machine has no IPv6.')
  expect(reasonOfSkip('a test', 'It fails sometimes.')).toBeUndefined()
})
