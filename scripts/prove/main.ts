/** `npm run prove`, for the checkout in the current folder. CONTRIBUTING.md, "The regression suite", explains its options. */
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { watchCheckout } from '../rigs/checkout.ts'
import { Summary, slowestOf } from '../rigs/tally-reporter.ts'
import { readSources, type TestFile, testFilesIn } from '../rigs/test-files.ts'
import type { LaneMessage } from './lane-process.ts'
import { runLanes } from './lanes.ts'
import { installProgramsFor } from './needed-programs.ts'
import { isForVitest, readOptions } from './options.ts'
import { longestFirst, longPartOfCi, restOf, searchesOf, tenthOf } from './plan.ts'
import { type FileResult, OUTPUT_FOLDER, Results } from './results.ts'

type Options = ReturnType<typeof readOptions>

const root = process.cwd()
const sources = readSources(root)
const results = new Results(root)
const summary = new Summary()
const print = (line: string) => process.stdout.write(`${line}\n`)
const elapsed = () => new Date(performance.now()).toISOString().slice(11, 19)

function count({ passed = 0, failures = [], skips = [], secondTries = [] }: Partial<FileResult>): void {
  summary.counts.passed += passed
  summary.counts.failed += failures.length
  summary.counts.skipped += skips.length
  summary.failures.push(...failures)
  summary.skips.push(...skips)
  summary.secondTries.push(...secondTries)
  for (const line of failures) print(line)
}

/** Runs files, prints the progress, and returns the results. */
async function run(
  files: readonly TestFile[],
  mode: string,
  onResult?: (result: FileResult) => void,
  signal?: AbortSignal,
) {
  const ended = new Map<string, FileResult>()
  const running = new Set<string>()
  /** Files that ran while the checkout changed. A resumed run must not take them as passed. */
  const suspects = new Set<string>()
  const changes = watchCheckout(root)

  function checkCheckout(): void {
    const paths = changes()
    if (paths.length === 0) return
    const what = `${paths.slice(0, 3).join(', ')}${paths.length > 3 ? ` and ${paths.length - 3} more` : ''}`
    for (const path of running) suspects.add(path)
    count({
      failures: [`✗ the checkout changed (${what}) during or shortly before: ${[...running].join(', ') || 'the end'}`],
    })
  }

  function onMessage(message: LaneMessage): void {
    if ('started' in message) {
      running.add(message.started)
      return
    }
    const { result, details } = message
    const { path, seconds, failures } = result
    // An error outside of tests arrives as a further result of its file.
    const earlier = ended.get(path)
    const whole = { ...(earlier ?? result), failures: [...(earlier?.failures ?? []), ...failures] }
    ended.set(path, whole)
    onResult?.(whole)
    const state = failures.length > 0 ? 'FAIL' : 'ok'
    print(`${elapsed()}  ${ended.size} of ${files.length}  ${state}  ${seconds.toFixed(1)} s  ${path}`)
    count(result)
    if (details !== '') print(details.replaceAll(/^/gm, '    '))
    // To look at all files takes longer than most tests do.
    if (seconds > 3) checkCheckout()
    if (onResult !== undefined && suspects.has(path)) results.forget([path])
    running.delete(path)
  }

  await runLanes(files, { sources, mode, onMessage, signal })
  checkCheckout()
  const missing = files.filter(({ path }) => !ended.has(path))
  if (signal?.aborted) print(`The time is up, with ${missing.length} of ${files.length} files unfinished.`)
  else count({ failures: missing.map(({ path }) => `✗ ${path} gave no result. See the logs in ${OUTPUT_FOLDER}.`) })
  return [...ended.values()]
}

async function prove(files: readonly TestFile[], { names, fresh, failed, ci }: Options): Promise<void> {
  const passes = files.flatMap(({ path }) => results.passOf(path, failed ? 'any sources' : 'these sources') ?? [])
  const startsOver = fresh || (!failed && (names.length > 0 || passes.length === files.length))
  const kept = startsOver ? [] : passes
  const left = files.filter((file) => !kept.some(({ path }) => path === file.path))
  for (const result of kept) count(result)
  if (kept.length > 0) print(`${kept.length} of ${files.length} files passed earlier. --fresh runs them again.`)
  print(`Running ${left.length} files. Times and logs are in ${OUTPUT_FOLDER}.`)
  results.forget(left.map(({ path }) => path))
  const ended = await run(
    longestFirst(left, (path) => results.secondsOf(path)),
    ci === undefined ? 'prove' : `ci-${ci}`,
    (result) => results.add(result),
  )
  print(
    ['', ...slowestOf(ended), `${ended.length} files ran in ${elapsed()}, and ${kept.length} passed earlier.`].join(
      '\n',
    ),
  )
}

/** Tries one seed after another, until a test fails or the time is up. A given seed is tried once. */
async function search(files: readonly TestFile[], budgetMs: number, givenSeed?: number): Promise<void> {
  const signal = AbortSignal.timeout(budgetMs)
  do {
    const seed = givenSeed ?? randomInt(1e9)
    print(`Searching in ${files.length} files with seed ${seed}.`)
    process.env.SEARCH_SEED = String(seed)
    // The seed picks the first file, so that short searches do not all leave out the same ones.
    const first = seed % files.length
    const rotated = [...files.slice(first), ...files.slice(0, first)]
    for (const { path, failures } of await run(rotated, 'prove', undefined, signal))
      if (failures.length > 0) print(`To repeat the failure: npm run prove -- --search 2h --seed ${seed} ${path}`)
  } while (givenSeed === undefined && !signal.aborted && summary.counts.failed === 0)
}

function planOf({ rest, tenth, ci, searchMs }: Options): TestFile[] {
  if (searchMs !== undefined) return searchesOf(sources)
  if (ci !== undefined) return longPartOfCi(sources, ci)
  if (tenth !== undefined) return tenthOf(sources, tenth)
  return rest ? restOf(sources) : testFilesIn(sources)
}

function named(files: readonly TestFile[], names: readonly string[]): TestFile[] {
  const parts = names.map((name) => name.replace(root, '.').replaceAll('\\', '/').replace(/^\.\//, '').toLowerCase())
  return files.filter(({ path }) => parts.length === 0 || parts.some((part) => path.includes(part)))
}

async function runPlainVitest(given: readonly string[]): Promise<number> {
  const mode = given.includes('--rest') ? 'prove-rest' : 'prove'
  const args = ['run', '--mode', mode, ...given.filter((arg) => arg !== '--rest')]
  const { parseCLI } = await import('vitest/node')
  const names = parseCLI(['vitest', ...args]).filter.map((name) => name.replace(/:\d+$/, ''))
  installProgramsFor(named(testFilesIn(sources), names), sources)
  return spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', ...args], { stdio: 'inherit' }).status ?? 1
}

async function main(args: string[]): Promise<number> {
  if (isForVitest(args)) return runPlainVitest(args)
  const options = readOptions(args)
  const files = named(planOf(options), options.names)
  if (files.length === 0) throw new Error(`No test file of this run has "${options.names.join('" or "')}" in its path.`)
  await (options.searchMs === undefined ? prove(files, options) : search(files, options.searchMs, options.seed))
  process.stdout.write(summary.text)
  return summary.counts.failed === 0 && summary.counts.passed > 0 ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2)).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`)
  return 1
})
