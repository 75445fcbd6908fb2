/** Compares saved results of the quality and latency benches with new ones. */
import { type Comparison, compareGrids } from '../../tickmesh/src/commands/bench/compare-results.ts'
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

/** Throws a NetError (`MALFORMED`) if `old` is not a result of the same bench and version. */
export function compareResults(old: unknown, now: QualityResult | LatencyResult): Comparison {
  if (now.kind === 'quality') return compareGrids(old, now, QUALITY_FIGURES, SETTINGS.quality)
  return compareGrids(old, now, LATENCY_FIGURES, SETTINGS.latency)
}
