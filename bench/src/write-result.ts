/** Writes a bench's result where the options ask: `--out file.json`, `--compare old.json` and `--html report.html`. */

import { writeFile } from 'node:fs/promises'
import { showComparison } from '../../tickmesh/src/commands/bench/comparison-text.ts'
import { readJson } from '../../tickmesh/src/commands/bench/read-result.ts'
import type { LatencyResult } from './latency/latency-result.ts'
import { type Options, option } from './options.ts'
import type { QualityResult } from './quality/quality-result.ts'
import { progress } from './report.ts'
import type { ReportInput } from './report-page/head-section.ts'
import { compareResults } from './saved-results.ts'

export const DELIVERY = { out: option.text, compare: option.text, html: option.text }

/**
 * Returns the function that writes the result. Call this before the measurement, so that a wrong file name after
 * `--compare` does not cost a whole run.
 */
export async function prepareDelivery(given: Options<typeof DELIVERY>) {
  const old = given.compare === undefined ? undefined : await readJson(given.compare)
  return (result: QualityResult | LatencyResult) => deliver(given, result, old)
}

async function deliver({ out, html }: Options<typeof DELIVERY>, result: QualityResult | LatencyResult, old: unknown) {
  if (out !== undefined) {
    await writeFile(out, `${JSON.stringify(result)}\n`)
    progress(out)
  }
  const comparison = old === undefined ? undefined : compareResults(old, result)
  if (comparison !== undefined) showComparison(comparison)
  const measured = result.kind === 'quality' ? { quality: result } : { latency: result }
  if (html !== undefined) await writeReport(html, { ...measured, comparison })
}

async function writeReport(file: string, input: ReportInput): Promise<void> {
  const { renderReport } = await import('./report-page/render-report.ts')
  const page = await renderReport(input)
  await writeFile(file, page)
  progress(`${file}: ${Math.round(page.length / 1000)} kB, works offline`)
}
