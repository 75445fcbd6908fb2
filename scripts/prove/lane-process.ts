/** Runs the files of one lane in Vitest, and sends the result of each to lanes.ts. */
import { once } from 'node:events'
import { posix } from 'node:path'
import { inspect, stripVTControlCharacters } from 'node:util'
import { createVitest, type Reporter, type TestModule } from 'vitest/node'
import { Summary, secondsOf } from '../rigs/tally-reporter.ts'
import { reasonOfSkip } from './allowed-skips.ts'
import type { FileResult } from './results.ts'

export type LaneMessage = { readonly started: string } | { readonly result: FileResult; readonly details: string }

const [{ paths, mode }] = (await once(process, 'message')) as [{ paths: string[]; mode: string }]
const send = (message: LaneMessage) => new Promise<void>((resolve) => process.send?.(message, () => resolve()))
const pathOf = (file: string): string => posix.relative(vitest.config.root, file)
const hasAllRounds = (module: TestModule) => module.project.config.env?.FULL_ROUNDS !== 'no'
let lastFile = ''
let reportedErrors = 0

function textOf({ stack, message, diff = '', cause }: Summary['errors'][number]): string {
  return `${stack ?? message}\n${diff}${cause ? `\nCaused by: ${textOf(cause)}` : ''}`
}

function sendResult(file: string, summary: Summary, module?: TestModule): Promise<void> {
  const { counts, failures, skips, secondTries, errors } = summary
  const { cpuSeconds, failedRows = [] } = module?.meta() ?? {}
  const result: FileResult = {
    path: pathOf(file),
    seconds: module === undefined ? 0 : secondsOf(module),
    cpuSeconds,
    passed: counts.passed,
    failures,
    failedRows,
    skips,
    secondTries,
    hasAllRounds: module !== undefined && hasAllRounds(module),
  }
  return send({ result, details: stripVTControlCharacters(errors.map(textOf).join('\n')) })
}

/** An error outside of tests fails the file that it names, or else the one that started or ended last. */
async function sendUnhandledErrors(): Promise<void> {
  const errors = vitest.state.getUnhandledErrors().slice(reportedErrors)
  reportedErrors += errors.length
  for (const error of errors) {
    const { VITEST_TEST_PATH: file = lastFile, message = inspect(error), stack } = Object(error)
    const summary = new Summary()
    summary.addFailure(file, { message, stack }, 'outside every test')
    await sendResult(file, summary)
  }
}

const reporter: Reporter = {
  onTestModuleQueued({ moduleId }) {
    lastFile = moduleId
    return send({ started: pathOf(moduleId) })
  },
  async onTestModuleEnd(module) {
    const summary = new Summary(hasAllRounds(module) ? reasonOfSkip : undefined)
    summary.addModule(module)
    lastFile = module.moduleId
    await sendResult(lastFile, summary, module)
    await sendUnhandledErrors()
  },
}

Object.assign(process.env, { TEST: 'true', VITEST: 'true', NODE_ENV: process.env.NODE_ENV ?? 'test' })
const vitest = await createVitest('test', { mode, watch: false, reporters: ['verbose', reporter] })

/** The first call lets the running tests end and clean up. The second one kills their workers. */
function cancel(): void {
  void vitest.cancelCurrentRun('keyboard-input')
  setTimeout(() => vitest.cancelCurrentRun('keyboard-input'), 10_000)
}

await vitest.standalone()
const all = new Map((await vitest.globTestSpecifications()).map((file) => [pathOf(file.moduleId), file]))
process.once('disconnect', cancel)
if (process.connected) await vitest.runTestSpecifications(paths.flatMap((path) => all.get(path) ?? []))
await sendUnhandledErrors()
await vitest.exit(true)
