/** Lists all figures of a network condition as text, for its tooltip and its details. */
import { GAME_FIGURES } from '../../grid/game-figures.ts'
import type { GameCell } from '../../grid/game-result.ts'
import type { QualityCell } from '../../quality-result.ts'
import { formatValue } from '../format.ts'
import { figureText, keepsLimit, QUALITY_FIGURES } from '../quality-figures.ts'

export interface CellFact {
  readonly name: string
  readonly text: string
  readonly verdict: 'met' | 'missed' | 'none'
}

export type DetailedCell = QualityCell | GameCell

export function cellFacts(cell: DetailedCell): CellFact[] {
  if ('hitAgreementPct' in cell) return qualityFacts(cell)
  return GAME_FIGURES.map((figure) => ({
    name: figure.name,
    text: figureText(figure, figure.read(cell)),
    verdict: 'none',
  }))
}

function qualityFacts(cell: QualityCell): CellFact[] {
  const judged = QUALITY_FIGURES.map((figure): CellFact => {
    const value = figure.read(cell)
    const text = figureText(figure, value)
    const covered = figure.target?.covers(cell) === true && typeof value === 'number'
    if (!covered) return { name: figure.name, text, verdict: 'none' }
    const kept = keepsLimit(figure, value, figure.target.limit)
    return { name: figure.name, text: `${text} ${kept ? '✓' : '✗'}`, verdict: kept ? 'met' : 'missed' }
  })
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
  return [...judged, ...others.map(([name, text]): CellFact => ({ name, text, verdict: 'none' }))]
}
