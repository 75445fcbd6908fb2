/** The values of the quality bench that have no heat map, for a network condition's tooltip and details. */

import { formatValue } from '../../../../tickmesh/src/commands/bench/report-page/format.ts'
import type { CellFact } from '../../../../tickmesh/src/commands/bench/report-page/page/cell-facts.ts'
import type { QualityCell } from '../../quality/quality-result.ts'

export function qualityFacts(cell: QualityCell): CellFact[] {
  const others: readonly [name: string, text: string][] = [
    ['Clock error, p50', `${formatValue(cell.clockErrorP50Ms, 1)} ms`],
    ['Lead, mean', `${formatValue(cell.leadMs, 1)} ms`],
    ['Corrections caused by others', `${formatValue(cell.interferencePerMinute, 1)}/min`],
    ['Corrections caused by late inputs', `${formatValue(cell.latenessPerMinute, 1)}/min`],
    ['Correction size, p99', `${formatValue(cell.correctionP99, 2)} units`],
    ['Shots compared', String(cell.shotsCompared)],
    ['Disturbed · other shots', `${formatValue(cell.disturbedShots, 0)} · ${cell.otherShots}`],
    ['Shots lost', String(cell.shotsLost)],
    ['Stalls', String(cell.stalls)],
  ]
  return others.map(([name, text]) => ({ name, text }))
}
