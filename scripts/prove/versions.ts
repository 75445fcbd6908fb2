/** Decides which edits discard the stored result of a test file. */
import { hashOfFiles, sourcePaths } from '../rigs/checkout.ts'
import { FAILED_ROWS } from '../rigs/rotation.ts'
import { readSources } from '../rigs/test-files.ts'
import { Reach } from './reach.ts'
import { TIMES_FILE } from './recorded-times.ts'

/**
 * An edit in one of these areas affects only the tests that reach a file of the area, or code that mentions it.
 * An edit anywhere else affects all tests.
 */
const AREAS: readonly (readonly [paths: RegExp, mention: RegExp])[] = [
  [/^[^/]+\.md$/, /\.md\b/],
  [/^docs\//, /\bdocs\b/],
  [/^deploy\//, /\bdeploy['"`/]/],
  [/^\.(ci|github)\//, /\.(ci|github)\b/],
  [/^bench\//, /\bbench\b/],
  [/^examples\/(arena|hello)\//, /\bexamples\b/],
  [/^server\/test\//, /\bserver\W+test\b/],
  [/^client-sdk\/test\//, /\bclient-sdk\W+test\b/],
  [/^tickmesh\/test\//, /\btickmesh\W+test\b/],
]
/** Tests that pack, copy or scan the checkout can depend on any file. */
const READS_CHECKOUT = /\b(sourcePaths|readSources|ls-files)\b/
/** These run or read other test files. */
const RUNS_OTHER_TESTS = /^(scripts|test\/production)\/|\/(readme|windows)\.sockets\./

const isTest = (path: string) => path.endsWith('.test.ts')

/** Returns a string for each test file, which changes with every edit that can affect the file. */
export function versionsOfTests(root: string): Map<string, string> {
  // A run writes these two itself, and neither changes what `npm run prove` runs.
  const paths = sourcePaths(root).filter((path) => path !== TIMES_FILE && path !== FAILED_ROWS)
  const reach = new Reach(readSources(root))
  // The starters' tests are also part of the package.
  const inputs = paths.filter((path) => !isTest(path) || path.startsWith('examples/starters/'))
  const hashOf = (isIn: (path: string) => boolean) => hashOfFiles(root, inputs.filter(isIn))
  const common = hashOf((path) => !AREAS.some(([area]) => area.test(path)))
  const allCode = hashOfFiles(
    root,
    paths.filter((path) => !path.endsWith('.md')),
  )
  const areas = AREAS.map(([area, mention]) => ({
    hash: hashOf((path) => area.test(path)),
    affected: reach.filesReaching((path, code) => area.test(path) || mention.test(code) || READS_CHECKOUT.test(code)),
  }))
  const versionOf = (path: string) => [
    process.version,
    common,
    RUNS_OTHER_TESTS.test(path) ? allCode : hashOfFiles(root, [path]),
    ...areas.filter(({ affected }) => affected.has(path)).map(({ hash }) => hash),
  ]
  return new Map(paths.filter(isTest).map((path) => [path, versionOf(path).join(' ')]))
}
