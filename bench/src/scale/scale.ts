/**
 * `npm run bench -- scale [--shards 30] [--only steady,join] [--profile folder]`
 * runs real cluster nodes in virtual time, and shows how their costs grow with the size of the cluster.
 */
import { Child } from '../child.ts'
import { option, readOptions } from '../options.ts'
import { problemText } from '../problem-text.ts'
import { finish, heading, progress, table } from '../report.ts'
import type { ScaleProcess } from './measured/scale-process.ts'
import { type Figures, rowsOf, type ScaleRun } from './scale-result.ts'

const SIZES = [3, 10, 30, 100]
const PHASES = ['steady', 'join', 'death', 'update', 'calls', 'ranked', 'crowd'] as const
const OPTIONS = {
  shards: option.number(undefined, 3, 200),
  only: option.list(PHASES),
  profile: option.text,
}
/** All shards share one heap. Its garbage collector gets no threads, so that its time counts. */
const FLAGS = ['--max-old-space-size=6000', '--single-threaded-gc']
const PHASE_PATIENCE_MS = 3_600_000

export async function run(args: readonly string[]): Promise<void> {
  const options = readOptions(args, OPTIONS)
  if (options.shards !== undefined && !Number.isInteger(options.shards))
    throw new Error(`--shards is ${options.shards}, but must be a whole number.`)
  const flags = options.profile === undefined ? FLAGS : [...FLAGS, '--cpu-prof', `--cpu-prof-dir=${options.profile}`]
  heading('scale: real cluster nodes in virtual time, without games and sockets')
  const runs: ScaleRun[] = []
  for (const shards of options.shards === undefined ? SIZES : [options.shards]) {
    const size = { shards, rooms: shards === 3 ? 100 : 100 * shards }
    const child = new Child<ScaleProcess>('scale', new URL('measured/scale-process.ts', import.meta.url), {}, { flags })
    runs.push({ ...size, figures: await measure(child, size, options.only) })
  }
  table(rowsOf(runs))
  finish(args, { runs })
}

async function measure(
  child: Child<ScaleProcess>,
  size: Pick<ScaleRun, 'shards' | 'rooms'>,
  phases: readonly (typeof PHASES)[number][],
): Promise<Figures> {
  const figures: Figures = {}
  try {
    for (const phase of ['start', ...phases] as const) {
      const fromMs = performance.now()
      Object.assign(figures, await child.ask(phase, phase === 'start' ? size : undefined, PHASE_PATIENCE_MS))
      progress(`${size.shards} shards: ${phase} took ${Math.round((performance.now() - fromMs) / 1000)} s`)
    }
  } catch (error) {
    // The other runs have taken minutes, so their figures are still shown.
    console.error(`${size.shards} shards: the run has failed. ${problemText(error)}`)
    process.exitCode = 1
  }
  await child.stop()
  return figures
}
