/** Prepares measured values for the plots of the report. */

import { round } from '../../testing/statistics.ts'
import type { Condition } from '../../traces/network-conditions.ts'

/**
 * Counts values by size. The first bin starts at `fromMs`, and each bin is `binMs` wide. Smaller values are counted in
 * the first bin, and larger ones in the last.
 */
export interface Histogram {
  readonly binMs: number
  readonly fromMs: number
  readonly counts: readonly number[]
}

export type Histograms = Readonly<Record<'inputMargin' | 'snapshotLateness' | 'clockError', Histogram>>

/** How one player's figures changed over time, for charts. All arrays have the same length. */
export interface QualitySeries {
  readonly cell: Condition
  readonly timeS: readonly number[]
  readonly leadMs: readonly number[]
  readonly marginMs: readonly number[]
  readonly interpolationDelayMs: readonly number[]
  readonly snapshotLatenessMs: readonly number[]
  readonly clockErrorMs: readonly number[]
  readonly correction: readonly number[]
}

type Samples = Readonly<Record<'marginsMs' | 'latenessMs' | 'clockErrorsMs', readonly number[]>>

export function histograms({ marginsMs, latenessMs, clockErrorsMs }: Samples): Histograms {
  return {
    inputMargin: histogram(marginsMs, 5, -200, 500),
    snapshotLateness: histogram(latenessMs, 5, 0, 600),
    clockError: histogram(clockErrorsMs, 0.25, -10, 10),
  }
}

function histogram(values: readonly number[], binMs: number, fromMs: number, toMs: number): Histogram {
  const counts = new Array<number>(Math.ceil((toMs - fromMs) / binMs)).fill(0)
  for (const value of values) {
    const bin = Math.max(0, Math.min(counts.length - 1, Math.floor((value - fromMs) / binMs)))
    counts[bin] = (counts[bin] ?? 0) + 1
  }
  return { binMs, fromMs, counts }
}

/** JSON cannot store NaN. So unknown values become 0. */
export function roundForJson(value: number): number {
  return Number.isFinite(value) ? round(value, 2) : 0
}
