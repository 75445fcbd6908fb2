/** Chooses the files of a run, and their order. */
import { type Sources, type TestFile, testFilesIn } from '../rigs/test-files.ts'
import { Reach } from './reach.ts'
import { type Part, type RecordedTimes, secondsOf } from './recorded-times.ts'

const USES_ROUNDS = /FULL_ROUNDS|scripts\/rigs\/rounds\.ts/
const SEARCHES = /from 'fast-check'|\bsearch(Rounds|Seeds?)\(/

/** Files without a recorded time come first. The order is the same on every machine. */
export function longestFirst(files: readonly TestFile[], times: RecordedTimes, part: Part): TestFile[] {
  function seconds({ path, needs }: TestFile): number {
    // The wall time of a test that only computes says how busy the machine was.
    return secondsOf(times, path, part)?.[needs === 'nothing' ? 'cpu' : 'wall'] ?? Number.MAX_VALUE
  }
  return files.toSorted((a, b) => seconds(b) - seconds(a) || (a.path < b.path ? -1 : 1))
}

/** The files that have tests of that part. */
export function filesWith(part: Part, sources: Sources): TestFile[] {
  return testFilesIn(sources).filter(({ tier }) => part === 'prove' || tier === part || tier === 'mixed')
}

/** The files in which `npm run prove` does more than `npm test` and `test:long` together. In doubt, a file counts. */
export function withMoreInProve(sources: Sources): TestFile[] {
  const hasRounds = new Reach(sources).filesReaching((_path, code) => code.includes('FULL_ROUNDS'))
  // Packages are imported by their names, which `Reach` does not follow.
  const isEverywhere = [...sources].some(([path, text]) => path.includes('/src/') && USES_ROUNDS.test(text))
  return testFilesIn(sources).filter(({ path, tier }) => tier === 'prove' || hasRounds.has(path) || isEverywhere)
}

/** All files but those that `npm test` runs in the same way. */
export function restOf(sources: Sources): TestFile[] {
  const more = new Set(withMoreInProve(sources).map(({ path }) => path))
  return testFilesIn(sources).filter(({ path, tier }) => tier !== 'quick' || more.has(path))
}

/**
 * One tenth (0 to 9) of what `npm test` and `test:long` leave out. The files are dealt back and forth, the longest
 * first, so that the tenths take about equally long.
 */
export function tenthOf(sources: Sources, times: RecordedTimes, tenth: number): TestFile[] {
  const files = longestFirst(withMoreInProve(sources), times, 'prove')
  return files.filter((_, at) => Math.min(at % 20, 19 - (at % 20)) === tenth)
}

export function searchesOf(sources: Sources): TestFile[] {
  return testFilesIn(sources).filter(({ path }) => SEARCHES.test(sources.get(path) ?? ''))
}
