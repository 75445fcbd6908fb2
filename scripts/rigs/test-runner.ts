/** Vitest's runner, with two additions: it rotates the rows that `rotating` of rounds.ts marks, and notes the CPU time of each file. */
import { type RunnerTask, type RunnerTestFile, type RunnerTestSuite, TestRunner } from 'vitest'
import { cpuSeconds } from './cpu-time.ts'
import { FAILED_ROWS, readFailedRows, rowsInTurn } from './rotation.ts'

declare module 'vitest' {
  interface TaskMeta {
    /** This row runs at another commit. */
    isLeftOut?: boolean
    /** The rows of this file that failed, in the format of failed-rows.txt. */
    failedRows?: string[]
    cpuSeconds?: number | undefined
  }
}

/** Files can share a process. Its start counts towards the first. */
let countedSeconds = 0

const withinOf = (task: RunnerTask): RunnerTask[] =>
  task.type === 'suite' ? task.tasks.flatMap((child) => [child, ...withinOf(child)]) : []
const lineOf = (task: RunnerTask) => task.fullName.replaceAll(/\s+/g, ' ').trim()

/** The tests of a suite inherit its `meta`, but are not rows of its matrix. */
function rowsOf(file: RunnerTestFile): RunnerTask[] {
  return withinOf(file).filter(({ meta, suite }) => meta.matrix !== undefined && meta.matrix !== suite?.meta.matrix)
}

function leaveOut(row: RunnerTask): void {
  row.mode = 'skip'
  row.result = { state: 'skip' }
  // The suites of a matrix share one object.
  row.meta = { ...row.meta, isLeftOut: true }
}

/** Rows that a name or a tag filters out take no turn, so `-t` can select any single row. */
function rotate(file: RunnerTestFile, commit: string, failed: readonly string[]): void {
  const rows = rowsOf(file).filter(({ mode }) => mode === 'run')
  for (const matrix of new Set(rows.map(({ meta }) => meta.matrix))) {
    const own = rows.filter(({ meta }) => meta.matrix === matrix)
    const inTurn = rowsInTurn(own.map(lineOf), own[0]?.meta.turns ?? 1, commit)
    for (const [at, row] of own.entries()) if (!inTurn.includes(at) && !failed.includes(lineOf(row))) leaveOut(row)
  }
}

/** Fails a file if failed-rows.txt names a row that it lacks. Otherwise a renamed row would silently rotate again. */
function checkListed(file: RunnerTestFile, failed: readonly string[]): void {
  const rows = rowsOf(file).map(lineOf)
  const stale = failed.find((line) => line.startsWith(`${file.name} > `) && !rows.includes(line))
  if (stale === undefined || file.result !== undefined) return
  const message = `${FAILED_ROWS} lists "${stale}", which is no row of a matrix. Give that line the row's new name.`
  file.result = { state: 'fail', errors: [{ name: 'Error', message }] }
}

export default class RotatingRunner extends TestRunner {
  onBeforeRunFiles(files: RunnerTestFile[]): void {
    const { FULL_ROUNDS, ROTATION = '' } = this.config.env
    const failed = readFailedRows(this.config.root)
    for (const file of files)
      if (FULL_ROUNDS === 'yes') checkListed(file, failed)
      else if (ROTATION !== 'all') rotate(file, ROTATION, failed)
  }

  override async onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    await super.onAfterRunSuite(suite)
    if (suite !== suite.file) return
    suite.meta.failedRows = rowsOf(suite.file)
      .filter(({ result }) => result?.state === 'fail')
      .map(lineOf)
    const seconds = cpuSeconds()
    if (seconds === undefined) return
    // The sum shrinks when a program outlives its parent.
    suite.meta.cpuSeconds = Math.max(0, seconds - countedSeconds)
    countedSeconds = seconds
  }
}
