/**
 * Keeps `npm test` and `.ci/run` within their minutes on two slow cores. It adds up the recorded times of the test files,
 * so the result is the same on a busy machine.
 */
import { laneOf } from '../prove/lanes.ts'
import { filesWith } from '../prove/plan.ts'
import { linesOf, type RecordedTimes, type Seconds, TIMES_FILE } from '../prove/recorded-times.ts'
import { projectOf, type Sources, type TestFile } from '../rigs/test-files.ts'

const MAX_QUICK_MINUTES = 4
const MAX_CI_MINUTES = 35
const CORES = 2
/** The parts of `.ci/run` that are no test files: the installation, `npm run check`, the compatibility kit, the simulation. */
const OTHER_MINUTES = 9.5
/** Vitest's own processes, and moments in which a core is idle, add to the files' CPU time. */
const OVERHEAD = 1.1
/** What a quick file counts until it is measured. */
const NEW_QUICK_FILE: Seconds = { wall: 1, cpu: 1 }
/** A long file must be measured again when it has grown by this factor, and by some lines. */
const GROWTH = { factor: 1.25, lines: 20 }
const DEAREST_FILES = 10

type Measured = TestFile & Seconds

const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0)
const computingMinutes = (files: readonly Measured[]) => (sum(files.map(({ cpu }) => cpu)) * OVERHEAD) / CORES / 60

/** How long a file occupies the lane of the tests in real time. Those that mostly wait share it. */
function laneSeconds(file: Measured): number {
  if (laneOf(file) === 'computing') return 0
  return ['sockets', 'waiting'].includes(projectOf(file)) ? file.wall / CORES : file.wall
}

function measured(part: 'quick' | 'long', sources: Sources, times: RecordedTimes): Measured[] {
  return filesWith(part, sources).map((file) => ({ ...file, ...(times.get(file.path)?.[part] ?? NEW_QUICK_FILE) }))
}

/** The long tests run in two lanes side by side, so either the cores or the lane in real time set their duration. */
function estimate(sources: Sources, times: RecordedTimes) {
  const [quick, long] = [measured('quick', sources, times), measured('long', sources, times)]
  const [quickMinutes, laneMinutes] = [computingMinutes(quick), sum(long.map(laneSeconds)) / 60]
  const ciMinutes = OTHER_MINUTES + quickMinutes + Math.max(computingMinutes(long), laneMinutes)
  return { quick, long, quickMinutes, ciMinutes, isLaneFull: laneMinutes > computingMinutes(long) }
}

function unmeasured(sources: Sources, times: RecordedTimes): string[] {
  return filesWith('long', sources).flatMap(({ path }) => {
    const [entry, lines] = [times.get(path), linesOf(sources.get(path) ?? '')]
    const remedy = `Run \`npm run prove -- --record ${path}\`, and commit ${TIMES_FILE}.`
    if (entry?.long === undefined) return [`${path} has long tests, but no recorded time. ${remedy}`]
    if (lines <= Math.max(entry.lines * GROWTH.factor, entry.lines + GROWTH.lines)) return []
    return [`${path} has grown from ${entry.lines} to ${lines} lines since it was measured. ${remedy}`]
  })
}

function overrun(command: string, minutes: number, max: number, costs: readonly [string, number][]): string[] {
  if (minutes <= max) return []
  const dearest = costs.toSorted(([, a], [, b]) => b - a).slice(0, DEAREST_FILES)
  return [
    `${command} would take ${minutes.toFixed(1)} minutes, and may take ${max}. Make tests cheaper, and record them again. The dearest:`,
    ...dearest.map(([path, seconds]) => `${seconds.toFixed(1).padStart(7)} s  ${path}`),
  ]
}

export function overTimeBudget(sources: Sources, times: RecordedTimes): string[] {
  const { quick, long, quickMinutes, ciMinutes, isLaneFull } = estimate(sources, times)
  const byCpu = (file: Measured): [string, number] => [file.path, file.cpu]
  const ciCosts = isLaneFull
    ? long.map((file): [string, number] => [file.path, laneSeconds(file)])
    : [...quick, ...long].map(byCpu)
  return [
    ...unmeasured(sources, times),
    ...overrun('`npm test`', quickMinutes, MAX_QUICK_MINUTES, quick.map(byCpu)),
    ...overrun('`.ci/run`', ciMinutes, MAX_CI_MINUTES, ciCosts),
  ]
}
