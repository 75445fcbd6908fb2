/** `npm run prove`, for the checkout in the current folder. CONTRIBUTING.md, "The regression suite", explains its options. */
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { watchCheckout } from '../rigs/checkout.ts'
import { addFailedRows } from '../rigs/rotation.ts'
import { Summary, slowestOf } from '../rigs/tally-reporter.ts'
import { readSources, type TestFile, testFilesIn } from '../rigs/test-files.ts'
import type { LaneMessage } from './lane-process.ts'
import { runLanes } from './lanes.ts'
import { installProgramsFor } from './needed-programs.ts'
import { isForVitest, readOptions } from './options.ts'
import { filesWith, restOf, searchesOf, tenthOf, withMoreInProve } from './plan.ts'
import { recordTimes, scaleOf } from './record.ts'
import { type Part, readTimes } from './recorded-times.ts'
import { type FileResult, OUTPUT_FOLDER, Results } from './results.ts'

type Options = ReturnType<typeof readOptions>

/** The mode of vitest.config.ts that runs each part. */
const MODES = { quick: 'test', long: 'long', prove: 'prove' }
/** To look at all files of the checkout takes longer than most tests do. */
const CHECKOUT_EVERY_MS = 30_000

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
  /** Files that have run since the last look at the checkout. */
  let unchecked = new Set<string>()
  /** Files that ran while the checkout changed. A resumed run must not take them as passed. */
  const suspects = new Set<string>()
  const changes = watchCheckout(root)
  let checkedAtMs = performance.now()

  function checkCheckout(): void {
    const [paths, ran] = [changes(), [...unchecked]]
    checkedAtMs = performance.now()
    unchecked = new Set(running)
    if (paths.length === 0) return
    const what = `${paths.slice(0, 3).join(', ')}${paths.length > 3 ? ` and ${paths.length - 3} more` : ''}`
    for (const path of ran) suspects.add(path)
    if (onResult !== undefined) results.forget(ran)
    count({ failures: [`✗ the checkout changed (${what}) during: ${ran.join(', ') || 'the end'}`] })
  }

  function onMessage(message: LaneMessage): void {
    if ('started' in message) {
      running.add(message.started)
      unchecked.add(message.started)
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
    running.delete(path)
    if (onResult !== undefined && suspects.has(path)) results.forget([path])
    if (performance.now() - checkedAtMs > CHECKOUT_EVERY_MS) checkCheckout()
  }

  await runLanes(files, { sources, mode, onMessage, signal })
  checkCheckout()
  const missing = files.filter(({ path }) => !ended.has(path))
  if (signal?.aborted) print(`The time is up, with ${missing.length} of ${files.length} files unfinished.`)
  else count({ failures: missing.map(({ path }) => `✗ ${path} gave no result. See the logs in ${OUTPUT_FOLDER}.`) })
  const failedRows = [...ended.values()].flatMap((result) => result.failedRows)
  for (const line of addFailedRows(root, failedRows)) print(line)
  return [...ended.values()]
}

/** Returns the results of all files, also of those that passed earlier. */
async function prove(files: readonly TestFile[], part: Part, { names, fresh, failed }: Options): Promise<FileResult[]> {
  const passes = files.flatMap(({ path }) => results.passOf(path, failed ? 'any sources' : 'these sources') ?? [])
  const startsOver = fresh || (!failed && (names.length > 0 || passes.length === files.length))
  const kept = startsOver ? [] : passes
  const left = files.filter((file) => !kept.some(({ path }) => path === file.path))
  for (const result of kept) count(result)
  if (kept.length > 0) print(`${kept.length} of ${files.length} files passed earlier. --fresh runs them again.`)
  print(`Running ${left.length} files. Times and logs are in ${OUTPUT_FOLDER}.`)
  results.forget(left.map(({ path }) => path))
  const ended = await run(left, MODES[part], (result) => results.add(result))
  print(['', ...slowestOf(ended)].join('\n'))
  print(`${ended.length} files ran in ${elapsed()}, and ${kept.length} passed earlier.`)
  return [...kept, ...ended]
}

/** Measures each part of the files in turn. The last part takes hours, so it continues where it was stopped. */
async function record(options: Options): Promise<void> {
  if (process.platform !== 'linux') throw new Error('--record needs Linux, to count the CPU time of child processes.')
  const scale = scaleOf()
  for (const part of ['quick', 'long'] as const) {
    const files = named(filesWith(part, sources), options.names)
    if (files.length > 0) print(recordTimes(root, sources, part, await run(files, MODES[part]), scale))
  }
  const files = options.ci === undefined ? named(withMoreInProve(sources), options.names) : []
  if (files.length > 0) print(recordTimes(root, sources, 'prove', await prove(files, 'prove', options), scale))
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

function planOf({ rest, tenth, ci, record, searchMs }: Options): TestFile[] {
  if (searchMs !== undefined) return searchesOf(sources)
  if (ci !== undefined && !record) return filesWith('long', sources)
  if (tenth !== undefined) return tenthOf(sources, readTimes(root), tenth)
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
  if (options.ci !== undefined) process.env.ROTATION = options.ci
  if (options.searchMs !== undefined) await search(files, options.searchMs, options.seed)
  else if (options.record) await record(options)
  else await prove(files, options.ci === undefined ? 'prove' : 'long', options)
  process.stdout.write(summary.text)
  return summary.counts.failed === 0 && summary.counts.passed > 0 ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2)).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`)
  return 1
})
