/** Chooses the files of a run, and their order. */
import { projectOf, type Sources, type TestFile, testFilesIn } from '../rigs/test-files.ts'
import { Reach } from './reach.ts'

/** The files that take minutes, roughly the longest first. */
const LONGEST = `ways-to-build. last-release-edition- last-release-programs. last-release.test live-edits. windows.
  last-release-payouts. simulate-saves. existing-project. rehearsal. cluster-postgres. same-bits- installers-
  readme.sockets console.browser.prove shards-postgres. shards-sqlite. sleeping. proxies.sockets deployed- peers.sockets
  outlive. git-url. machines.sockets deploying. new-game- image.browser last-release simulate releases.`.split(/\s+/)
const USES_ROUNDS = /FULL_ROUNDS|scripts\/rigs\/rounds\.ts/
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

/** The files in which `npm run prove` does more than `npm test` and `test:long` together. In doubt, a file counts. */
function withMoreInProve(sources: Sources): TestFile[] {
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
export function tenthOf(sources: Sources, tenth: number): TestFile[] {
  return longestFirst(withMoreInProve(sources)).filter((_, at) => Math.min(at % 20, 19 - (at % 20)) === tenth)
}

/** The first half of CI's plan, for `npm test`: the files that it runs exactly as `npm run prove` would. */
export function quickPartOfCi(sources: Sources): TestFile[] {
  const rest = new Set(restOf(sources).map(({ path }) => path))
  return testFilesIn(sources).filter(({ path }) => !rest.has(path))
}

/** The second half: all other files with quick or long tests, and one tenth, which runs with all its rounds. */
export function longPartOfCi(sources: Sources, tenth: number): TestFile[] {
  const drawn = new Set(tenthOf(sources, tenth).map(({ path }) => path))
  return restOf(sources).filter(({ path, tier }) => tier !== 'prove' || drawn.has(path))
}

export function searchesOf(sources: Sources): TestFile[] {
  return testFilesIn(sources).filter(({ path }) => SEARCHES.test(sources.get(path) ?? ''))
}
