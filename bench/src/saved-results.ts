/** Reads saved results of the quality and latency benches, and compares them with new ones. */
import { NetError } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import { type Comparison, compareGrids } from '../../tickmesh/src/commands/bench/compare-results.ts'
import { validated } from '../../tickmesh/src/commands/bench/read-result.ts'
import type { LatencyResult } from './latency/latency-result.ts'
import type { QualityResult } from './quality/quality-result.ts'
import { LATENCY_FIGURES } from './report-page/latency-figures.ts'
import { QUALITY_FIGURES } from './report-page/quality-figures.ts'

const SETTINGS = {
  quality: [
    'seed',
    'players',
    'secondsPerCell',
    'warmUpSeconds',
    'tickRate',
    'snapshotRate',
    'displayHz',
    'pixelsPerUnit',
    'networkModel',
  ],
  latency: ['seed', 'secondsPerCell', 'tickRate', 'snapshotRate', 'displayHz', 'networkModel'],
}

/**
 * Checks that a parsed JSON file is a result of the quality or latency bench, in version 1. Otherwise throws a NetError
 * (`MALFORMED`). `what` names the file in the error's text.
 */
export function readResult(value: unknown, what: string): QualityResult | LatencyResult {
  const kind = isRecord(value) ? value.kind : undefined
  if (kind !== 'quality' && kind !== 'latency')
    throw new NetError(
      'MALFORMED',
      `${what} is not a bench result: its \`kind\` is ${JSON.stringify(kind) ?? 'missing'}.`,
      'Pass the JSON that `npm run bench -- quality` or `latency` wrote.',
    )
  const result: unknown = validated(value, kind, 1, what)
  return result as QualityResult | LatencyResult
}

/** Throws a NetError (`MALFORMED`) if `old` is not a result of the same bench and version. */
export function compareResults(old: unknown, now: QualityResult | LatencyResult): Comparison {
  if (now.kind === 'quality') return compareGrids(old, now, QUALITY_FIGURES, SETTINGS.quality)
  return compareGrids(old, now, LATENCY_FIGURES, SETTINGS.latency)
}
