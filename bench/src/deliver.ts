/**
 * Writes a bench's result where the options ask for it: `--out file.json`, `--compare old.json`, `--html report.html`
 * and `--json`, whose line must be the last one printed.
 */
import { writeFile } from 'node:fs/promises'
import { type Comparison, compareResults, formatComparison } from '../../tickmesh/src/bench/compare.ts'
import type { LatencyResult } from '../../tickmesh/src/bench/latency-result.ts'
import type { QualityResult } from '../../tickmesh/src/bench/quality-result.ts'
import { readJson } from '../../tickmesh/src/bench/read-json.ts'
import { option } from './options.ts'
import { finish, heading, progress } from './report.ts'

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
  if (comparison !== undefined) {
    heading('Compared with the older result')
    for (const line of formatComparison(comparison)) console.log(`  ${line}`)
  }
  const html = option(args, 'html')
  if (html !== undefined) await writeHtml(html, result, comparison)
  finish(args, result)
}

async function writeHtml(
  file: string,
  result: QualityResult | LatencyResult,
  comparison: Comparison | undefined,
): Promise<void> {
  const { renderReport } = await import('../../tickmesh/src/bench/report-page/render-report.ts')
  const measured = result.kind === 'quality' ? { quality: result } : { latency: result }
  const page = await renderReport({ ...measured, ...(comparison && { comparison }) })
  await writeFile(file, page)
  progress(`${file}: ${Math.round(page.length / 1000)} kB, works offline`)
}
