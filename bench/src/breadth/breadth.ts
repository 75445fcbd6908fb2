/**
 * `npm run bench -- breadth [word...]` times the interfaces that authors call, each at a small and a large size, to find
 * work that grows faster than the job. Words choose the rows that have one of them in their name.
 *
 *   --scale 3        multiplies all sizes, to try some that nothing was tuned to
 *   --profile DIR    keeps a .cpuprofile of each row's process
 *   --package FILE   the tarball whose command line is timed, such as another release's. By default, this checkout's
 *
 * Each row runs in a process of its own: the small size as a warm-up, and then both sizes. Matches run in virtual time.
 * A figure is the CPU time of the main thread, without the set-up.
 *
 * The rows of the command line need Linux. They run in a new copy of the starter `dots`, and count all threads and child
 * processes. "Cold" is the first start after the installation, without Vite's prebundle or a compile cache.
 */
import { resolve } from 'node:path'
import { Child } from '../child.ts'
import { type Options, option, readCommandLine } from '../options.ts'
import { problemText } from '../problem-text.ts'
import { finish, heading, progress, table } from '../report.ts'
import type { Cell, Row } from './row.ts'
import type { functions } from './row-process.ts'
import { ROWS } from './rows.ts'

const OPTIONS = { scale: option.number(1, 0.01, 100), profile: option.text, package: option.text }
const ROW_TIMEOUT_MS = 600_000

export interface RowResult {
  readonly name: string
  readonly sizes: readonly number[]
  readonly cells: readonly Cell[]
  /** The large size's time, divided by the small one's. */
  readonly ratio?: number | undefined
  /** Why the row has no cells. A scaled size may be above a limit of Tickmesh. */
  readonly failure?: string
}

async function measure({ name, sizes: own }: Row, options: Options<typeof OPTIONS>): Promise<RowResult> {
  const { scale, profile } = options
  const tarball = options.package && resolve(options.package)
  const sizes = [...new Set(own)].map((size) => Math.max(1, Math.round(size * scale)))
  const flags = profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}`]
  const child = new Child<typeof functions>(name, new URL('./row-process.ts', import.meta.url), {}, { flags })
  try {
    const cells = await child.ask('measure', { name, sizes, tarball }, ROW_TIMEOUT_MS)
    const [small, large] = cells
    return { name, sizes, cells, ratio: small && large && large.cpuMs / small.cpuMs }
  } catch (error) {
    return { name, sizes, cells: [], failure: problemText(error) }
  } finally {
    await child.stop()
  }
}

function lineOf({ name, sizes, cells, ratio }: RowResult): string[] {
  const also = Object.keys(cells[0]?.also ?? {}).map(
    (unit) => `${cells.map(({ also }) => also?.[unit]?.toFixed(1)).join(', ')} ${unit}`,
  )
  const [small = '', large = ''] = cells.map(({ cpuMs }) => cpuMs.toFixed(1))
  return [name, ratio === undefined ? '' : sizes.join(', '), small, large, ratio?.toFixed(1) ?? '', also.join('; ')]
}

export async function run(args: readonly string[]): Promise<void> {
  const { options, names: words } = readCommandLine(args, OPTIONS, Number.POSITIVE_INFINITY)
  const unknown = words.find((word) => !ROWS.some(({ name }) => name.includes(word)))
  if (unknown !== undefined)
    throw new Error(`No row has "${unknown}" in its name. The rows are:\n${ROWS.map(({ name }) => name).join('\n')}`)
  heading('Breadth: CPU time at two sizes')
  const rows: RowResult[] = []
  for (const row of ROWS) {
    if (words.length > 0 && !words.some((word) => row.name.includes(word))) continue
    progress(row.name)
    rows.push(await measure(row, options))
  }
  table([['', 'sizes', 'small, ms', 'large, ms', 'ratio', ''], ...rows.map(lineOf)])
  for (const { name, failure } of rows) {
    if (failure === undefined) continue
    console.error(`"${name}" has failed: ${failure}`)
    process.exitCode = 1
  }
  finish(args, { rows })
}
