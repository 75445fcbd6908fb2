/**
 * `npm run bench -- scale [--shards 30] [--only steady,join] [--builds this,last] [--html growth.html] [--profile folder]`
 * runs real cluster nodes in virtual time, and shows how their costs grow with the size of the cluster.
 */
import { cpSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { hasLastRelease, LAST_RELEASE, unpackRelease } from '../../../test/differential/release-sources.ts'
import { html } from '../../../tickmesh/src/commands/bench/report-page/safe-html.ts'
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
  builds: option.list(['this', 'last'], ['this']),
  html: option.text,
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
  const builds = new Map<string, URL>()
  if (options.builds.includes('this')) builds.set('this build', new URL('./', import.meta.url))
  const release = options.builds.includes('last') ? benchOn(LAST_RELEASE) : undefined
  if (release !== undefined) builds.set(LAST_RELEASE.slice(0, 8), pathToFileURL(join(release, 'bench/src/scale/')))
  heading('scale: real cluster nodes in virtual time, without games and sockets')
  const runs: ScaleRun[] = []
  try {
    for (const shards of options.shards === undefined ? SIZES : [options.shards])
      for (const [build, folder] of builds) {
        const size = { shards, rooms: shards === 3 ? 100 : 100 * shards }
        const child = new Child<ScaleProcess>('scale', new URL('measured/scale-process.ts', folder), {}, { flags })
        runs.push({ build, ...size, figures: await measure(child, build, size, options.only) })
      }
  } finally {
    if (release !== undefined) rmSync(dirname(release), { recursive: true, force: true })
  }
  table(rowsOf(runs))
  if (options.html !== undefined) await writePage(options.html, runs)
  finish(args, { runs })
}

/** Returns a folder with the sources and the bench of a release, which answers today's parent process. */
function benchOn(commit: string): string {
  if (!hasLastRelease) throw new Error(`--builds needs the commit ${commit}. Run git fetch --unshallow to get it.`)
  const release = unpackRelease(commit, 'bench/src')
  for (const path of ['parent.ts', '../../tickmesh/src/processes/process-rpc.ts'])
    cpSync(new URL(`../${path}`, import.meta.url), join(release, 'bench/src', path), { recursive: true })
  return release
}

async function measure(
  child: Child<ScaleProcess>,
  build: string,
  size: Pick<ScaleRun, 'shards' | 'rooms'>,
  phases: readonly (typeof PHASES)[number][],
): Promise<Figures> {
  const figures: Figures = {}
  try {
    for (const phase of ['start', ...phases] as const) {
      const fromMs = performance.now()
      Object.assign(figures, await child.ask(phase, phase === 'start' ? size : undefined, PHASE_PATIENCE_MS))
      progress(`${build}, ${size.shards} shards: ${phase} took ${Math.round((performance.now() - fromMs) / 1000)} s`)
    }
  } catch (error) {
    // The other runs have taken minutes, so their figures are still shown.
    console.error(`${build}, ${size.shards} shards: the run has failed. ${problemText(error)}`)
    process.exitCode = 1
  }
  await child.stop()
  return figures
}

async function writePage(file: string, runs: readonly ScaleRun[]): Promise<void> {
  const { renderPage } = await import('../../../tickmesh/src/commands/bench/report-page/render-report.ts')
  const [head = [], ...rows] = rowsOf(runs)
  const section = html`<section><h1>How a cluster's costs grow</h1>
<p>Simulated: real cluster nodes in virtual time, without games and sockets.</p>
<table><thead><tr>${head.map((cell) => html`<th>${cell}</th>`)}</tr></thead>
<tbody>${rows.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)}</tbody></table>
<div id="growth"></div></section>`
  const script = new URL('scale-page.ts', import.meta.url)
  await writeFile(file, await renderPage({ sections: [section], data: { runs }, script }))
  progress(file)
}
