/**
 * Writes a bench's result where the options ask for it: `--out file.json`, `--compare old.json`, `--html report.html`
 * and `--json`, whose line must be the last one printed.
 */
import { writeFile } from 'node:fs/promises'
import { showComparison } from '../../tickmesh/src/bench/comparison-text.ts'
import { readJson } from '../../tickmesh/src/bench/read-result.ts'
import type { LatencyResult } from './latency/latency-result.ts'
import { option } from './options.ts'
import type { QualityResult } from './quality/quality-result.ts'
import { finish, progress } from './report.ts'
import type { ReportInput } from './report-page/head-section.ts'
import { compareResults } from './saved-results.ts'

/**
 * Reads the file of `--compare`. Call it before the measurement, so that a wrong file name does not cost a whole run.
 */
export async function readOld(args: readonly string[]): Promise<unknown> {
  const file = option(args, 'compare')
  return file === undefined ? undefined : readJson(file)
}

export async function deliver(
  args: readonly string[],
  result: QualityResult | LatencyResult,
  old: unknown,
): Promise<void> {
  const out = option(args, 'out')
  if (out !== undefined) {
    await writeFile(out, `${JSON.stringify(result)}\n`)
    progress(out)
  }
  const comparison = old === undefined ? undefined : compareResults(old, result)
  if (comparison !== undefined) showComparison(comparison)
  const html = option(args, 'html')
  const measured = result.kind === 'quality' ? { quality: result } : { latency: result }
  if (html !== undefined) await writeReport(html, { ...measured, comparison })
  finish(args, result)
}

export async function writeReport(file: string, input: ReportInput): Promise<void> {
  const { renderReport } = await import('./report-page/render-report.ts')
  const page = await renderReport(input)
  await writeFile(file, page)
  progress(`${file}: ${Math.round(page.length / 1000)} kB, works offline`)
}
