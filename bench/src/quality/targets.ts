/** Checks whether the results meet the targets of the quality bench. */

import { keepsLimit } from '../../../tickmesh/src/commands/bench/report-page/metric.ts'
import { nameOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { QUALITY_FIGURES, type QualityFigure } from '../report-page/quality-figures.ts'
import type { QualityCell, QualityTarget } from './quality-result.ts'

/**
 * Returns the targets and whether they were met. A target is left out if it applies to none of the measured network
 * conditions. A target without a measured value counts as missed.
 */
export function targetsOf(cells: readonly QualityCell[]): QualityTarget[] {
  return QUALITY_FIGURES.flatMap((figure) => targetOf(figure, cells))
}

function targetOf(figure: QualityFigure, cells: readonly QualityCell[]): QualityTarget[] {
  const { target, name, unit } = figure
  if (target === undefined) return []
  const read = (cell: QualityCell): number => figure.read(cell) ?? Number.NaN
  const scope = cells.filter((cell) => target.covers(cell))
  const worst = scope.reduce<QualityCell | undefined>(
    (max, cell) => (max === undefined || isWorse(figure, read(cell), read(max)) ? cell : max),
    undefined,
  )
  if (worst === undefined) return []
  const value = read(worst)
  const passed = scope.every((cell) => keepsLimit(figure, read(cell), target.limit))
  return [
    { name: `${name} (${target.where})`, unit, limit: target.limit, worst: value, worstCell: nameOf(worst), passed },
  ]
}

function isWorse({ better }: QualityFigure, value: number, max: number): boolean {
  return Number.isNaN(value) || (better === 'lower' ? value > max : value < max)
}
