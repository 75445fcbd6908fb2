/**
 * `npm run bench -- report a.json [b.json] --html out.html [--compare old.json] [--date text] [--picture out.png]`
 * turns saved results into an HTML report. A file may also be the whole output of a bench with --json.
 */

import { resolve } from 'node:path'
import { NetError } from '@tickmesh/shared'
import type { Comparison } from '../../../tickmesh/src/commands/bench/compare-results.ts'
import { formatComparison } from '../../../tickmesh/src/commands/bench/comparison-text.ts'
import { readJson } from '../../../tickmesh/src/commands/bench/read-result.ts'
import type { LatencyResult } from '../latency/latency-result.ts'
import { option, readCommandLine } from '../options.ts'
import type { QualityResult } from '../quality/quality-result.ts'
import { finish, heading, progress } from '../report.ts'
import { compareResults, readResult } from '../saved-results.ts'
import { writeReport } from '../write-result.ts'
import { takePicture } from './picture.ts'

const USAGE =
  'report <quality.json> [latency.json] --html <file> [--compare <old.json>] [--date <text>] [--picture <file.png>]'
const OPTIONS = { html: option.text, compare: option.text, date: option.text, picture: option.text }

export async function run(args: readonly string[]): Promise<void> {
  const { options, names: files } = readCommandLine(args, OPTIONS, 2)
  const { html: out, compare: old, date, picture } = options
  if (files.length === 0 || out === undefined) throw new NetError('BAD_ARGUMENT', `usage: ${USAGE}.`, '')
  heading('report')
  const results = await Promise.all(files.map(async (file) => readResult(await readJson(file), file)))
  const quality = results.find((result): result is QualityResult => result.kind === 'quality')
  const latency = results.find((result): result is LatencyResult => result.kind === 'latency')
  if (Number(quality !== undefined) + Number(latency !== undefined) < results.length)
    throw new NetError(
      'BAD_ARGUMENT',
      `both files are results of the same bench, ${results[0]?.kind}.`,
      'Pass one result per bench, and the older one after --compare.',
    )
  const comparison = old === undefined ? undefined : await compareWith(old, quality, latency)
  for (const line of comparison === undefined ? [] : formatComparison(comparison)) console.log(`  ${line}`)
  await writeReport(out, { quality, latency, comparison, date })
  if (picture !== undefined) {
    await takePicture(resolve(out), picture)
    progress(picture)
  }
  finish(args, { html: out, better: countOf(comparison, true), worse: countOf(comparison, false) })
}

function countOf(comparison: Comparison | undefined, better: boolean): number | undefined {
  return comparison?.changes.filter((change) => change.better === better).length
}

async function compareWith(
  file: string,
  quality: QualityResult | undefined,
  latency: LatencyResult | undefined,
): Promise<Comparison> {
  const old = readResult(await readJson(file), file)
  const now = old.kind === 'quality' ? quality : latency
  if (now === undefined)
    throw new NetError(
      'BAD_ARGUMENT',
      `${file} is a result of the ${old.kind} bench, but there is no new result of that bench.`,
      `Pass a new ${old.kind} result as well.`,
    )
  return compareResults(old, now)
}
