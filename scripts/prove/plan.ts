/** Chooses the files of a run, and their order. */
import { sameInBothModes } from '../same-in-both-modes.ts'
import { projectOf, type Sources, type TestFile, testFilesIn } from '../test-files.ts'

/** The files that take minutes, roughly the longest first. */
const LONGEST = `same-bits- installers- deploying. deployed- ways-to-build. console.browser.prove windows. image.browser
  peers.sockets new-game- git-url. readme.sockets outlive. last-release simulate releases.`.split(/\s+/)
const SEARCHES = /from 'fast-check'|\bsearch(Rounds|Seeds?)\(/

function rankOf({ path, tier }: TestFile): number {
  const at = LONGEST.findIndex((name) => path.includes(`/${name}`))
  return at >= 0 ? at : LONGEST.length + ['prove', 'long', 'mixed', 'quick'].indexOf(tier)
}

/** Files without a recorded time come first, in an order that is the same on every machine. */
export function longestFirst(files: readonly TestFile[], secondsOf?: (path: string) => number | undefined): TestFile[] {
  const seconds = ({ path }: TestFile) => secondsOf?.(path) ?? Number.MAX_VALUE
  const name = (file: TestFile) => `${projectOf(file)} ${file.path}`
  return files.toSorted((a, b) => seconds(b) - seconds(a) || rankOf(a) - rankOf(b) || (name(a) < name(b) ? -1 : 1))
}

/** All files but those that `npm test` runs in the same way. */
export function restOf(sources: Sources): TestFile[] {
  const same = new Set(sameInBothModes(sources))
  return testFilesIn(sources).filter(({ path, tier }) => tier !== 'quick' || !same.has(path))
}

/**
 * One tenth (0 to 9) of what `npm test` and `test:long` leave out. The files are dealt back and forth, the longest
 * first, so that the tenths take about equally long.
 */
export function tenthOf(sources: Sources, tenth: number): TestFile[] {
  const same = new Set(sameInBothModes(sources))
  const rest = longestFirst(testFilesIn(sources).filter(({ path }) => !same.has(path)))
  return rest.filter((_, at) => Math.min(at % 20, 19 - (at % 20)) === tenth)
}

export function searchesOf(sources: Sources): TestFile[] {
  return testFilesIn(sources).filter(({ path }) => SEARCHES.test(sources.get(path) ?? ''))
}
