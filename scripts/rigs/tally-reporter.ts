/**
 * Prints a summary at the end of a test run: the five slowest files, why tests were skipped, and one line for each test
 * that failed or that passed only at its second try. The very last line is `tests: N passed, N failed, N skipped`,
 * which `.ci/run` reads.
 * Vitest has printed the complete errors above. A file that cannot be loaded and an error outside of tests count as
 * failed. A run in which no test ran fails.
 */
import { relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { SerializedError } from 'vitest'
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node'
import { addFailedRows } from './rotation.ts'

/** How much of an expected or received value is shown, in characters. */
const MAX_VALUE = 90
const MAX_MESSAGE = 200
const SLOWEST_FILES = 5
const DIFF_HEADING = /^. (Expected|Received):?\s*$/

/** Test errors also have a `diff`, in which lines with `-` were expected and lines with `+` received. */
interface Failure extends SerializedError {
  readonly diff?: string
}

function shortened(text: string, maxLength: number): string {
  const line = text.replaceAll(/\s+/g, ' ').trim()
  return line.length > maxLength ? `${line.slice(0, maxLength - 1)}…` : line
}

/** Describes in one line what was expected and received. If that is not known, returns the error's message. */
function problemOf({ message, diff = '' }: Failure): string {
  const lines = stripVTControlCharacters(diff).split('\n')
  const marked = (sign: string) =>
    lines.filter((line) => line.startsWith(sign) && !DIFF_HEADING.test(line)).map((line) => line.slice(1))
  const [expected, received] = [marked('-'), marked('+')]
  if (expected.length + received.length === 0) return shortened(stripVTControlCharacters(message), MAX_MESSAGE)
  const value = (of: readonly string[]) => shortened(of.join(' ').replace(/,\s*$/, ''), MAX_VALUE) || 'nothing there'
  return `expected ${value(expected)}, received ${value(received)}`
}

/** Returns the line of the test file in which the error arose, or else the first known line. */
function placeOf(file: string | undefined, { stacks = [] }: Failure): string {
  const stack = stacks.find((one) => one.file === file) ?? stacks[0]
  const path = file ?? stack?.file
  if (path === undefined) return 'outside every test'
  return `${relative(process.cwd(), path)}${stack?.file === path ? `:${stack.line}` : ''}`
}

/** Joins the names of the suites and of the test, which together make a sentence. */
function sentenceOf(test: TestCase): string {
  let sentence = test.name
  for (let at = test.parent; at.type === 'suite'; at = at.parent) sentence = `${at.name} ${sentence}`
  return sentence
}

/**
 * Vitest calls a test skipped if it belongs to another run: a long one in `npm test`, a quick one in `test:long`, or a
 * row of a matrix that runs at another commit.
 */
function belongsToAnotherRun(test: TestCase): boolean {
  for (let at: TestCase | TestSuite | TestModule = test; at.type !== 'module'; at = at.parent)
    if (at.meta().isLeftOut) return true
  return test.project.serializedConfig.tagsFilter?.includes(test.tags.includes('long') ? '!long' : 'long') === true
}

/** The time of a file includes its imports. */
export function secondsOf(module: TestModule): number {
  return Math.round(module.diagnostic().collectDuration + module.diagnostic().duration) / 1000
}

export function slowestOf(files: readonly { path: string; seconds: number }[]): string[] {
  const slowest = files
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_FILES)
    .map(({ path, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${path}`)
  return files.length > 1 ? ['The slowest files:', ...slowest] : []
}

type ReasonOfSkip = (pathAndName: string, note?: string) => string | undefined

export class Summary {
  readonly counts = { passed: 0, failed: 0, skipped: 0 }
  readonly failures: string[] = []
  readonly errors: Failure[] = []
  readonly secondTries: string[] = []
  /** The reason of each skipped test that has one. */
  readonly skips: string[] = []
  readonly #reasonOfSkip: ReasonOfSkip | undefined

  /** With `reasonOfSkip`, the summary is strict: a second try fails, and so does a skip for which it knows no reason. */
  constructor(reasonOfSkip?: ReasonOfSkip) {
    this.#reasonOfSkip = reasonOfSkip
  }

  addFailure(file: string | undefined, error: Failure, sentence?: string): void {
    this.counts.failed++
    this.errors.push(error)
    const name = sentence === undefined ? '' : `${sentence}: `
    this.failures.push(`✗ ${placeOf(file, error)} ${name}${problemOf(error)}`)
  }

  #addTest(test: TestCase): void {
    const [file, sentence, result] = [test.module.moduleId, sentenceOf(test), test.result()]
    const fail = (message: string) => this.addFailure(file, result.errors?.[0] ?? { message }, sentence)
    const isStrict = this.#reasonOfSkip !== undefined
    const isFlaky = test.diagnostic()?.flaky === true
    if (isFlaky) this.secondTries.push(`passed only at the second try: ${placeOf(file, { message: '' })} ${sentence}`)
    if (result.state === 'failed' || (isFlaky && isStrict))
      fail('failed without an error: run this file alone to see its output')
    else if (result.state === 'passed') this.counts.passed++
    else this.#addSkip(test, result.state === 'skipped' ? result.note : undefined)
  }

  #addSkip(test: TestCase, note: string | undefined): void {
    const [file, sentence] = [test.module.moduleId, sentenceOf(test)]
    const reason = this.#reasonOfSkip === undefined ? note : this.#reasonOfSkip(`${file} ${sentence}`, note)
    if (reason !== undefined) this.skips.push(reason)
    // A hook that fails skips its tests, and is reported itself.
    if (reason !== undefined || this.#reasonOfSkip === undefined || test.module.state() === 'failed')
      this.counts.skipped++
    else
      this.addFailure(
        file,
        { message: `skipped, but not listed in scripts/prove/allowed-skips.ts. ${note ?? ''}` },
        sentence,
      )
  }

  addModule(module: TestModule): void {
    const failedBefore = this.counts.failed
    for (const test of module.children.allTests()) if (!belongsToAnotherRun(test)) this.#addTest(test)
    for (const suite of module.children.allSuites())
      for (const error of suite.errors()) this.addFailure(module.moduleId, error, suite.name)
    // The file failed, but no test in it did: an import or a hook of the file threw an error.
    if (module.state() === 'failed' && this.counts.failed === failedBefore)
      this.addFailure(
        module.moduleId,
        module.errors()[0] ?? { message: 'an import or a hook of the file failed: see the error above' },
      )
  }

  get text(): string {
    const { passed, failed, skipped } = this.counts
    const reasons = [...new Set(this.skips)].map(
      (reason) => `${this.skips.filter((one) => one === reason).length} skipped: ${reason}`,
    )
    return [
      ...reasons,
      ...this.secondTries,
      ...this.failures,
      `tests: ${passed} passed, ${failed} failed, ${skipped} skipped\n`,
    ].join('\n')
  }
}

export default class TallyReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly SerializedError[]): void {
    const summary = new Summary()
    for (const module of modules) summary.addModule(module)
    for (const error of unhandledErrors) summary.addFailure(undefined, error)
    if (summary.counts.passed + summary.counts.failed === 0) process.exitCode = 1
    const files = modules.map((one) => ({ path: relative(process.cwd(), one.moduleId), seconds: secondsOf(one) }))
    const added = addFailedRows(
      process.cwd(),
      modules.flatMap((one) => one.meta().failedRows ?? []),
    )
    process.once('exit', () => process.stdout.write([...slowestOf(files), ...added, summary.text].join('\n')))
  }
}
