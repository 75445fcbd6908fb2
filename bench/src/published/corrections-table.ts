/** The corrections of each starter on a clean network. */
import type { GameCell } from '../../../tickmesh/src/commands/bench/network-grid/game-result.ts'
import { numberText, tableText } from './cells.ts'
import type { Starter } from './parts.ts'

export interface CorrectionsRow extends GameCell {
  readonly starter: Starter
  readonly players: number
}

export const CORRECTION_HEADINGS = [
  'starter',
  'players',
  'own, any field, /min',
  'own, visible, /min',
  'median',
  'largest',
  'others, visible, /min',
  'median',
  'largest',
]

export function correctionCells(row: CorrectionsRow): string[] {
  const size = (value: number | null) => (value === null ? '–' : String(Number(value.toPrecision(2))))
  return [
    `\`${row.starter}\``,
    numberText(row.players),
    numberText(row.correctionsPerMinute, 1),
    numberText(row.visibleOwnPerMinute, 1),
    size(row.visibleOwnMedian),
    size(row.visibleOwnLargest),
    numberText(row.visibleOthersPerMinute, 1),
    size(row.visibleOthersMedian),
    size(row.visibleOthersLargest),
  ]
}

export function correctionsTable(rows: readonly CorrectionsRow[] = []): string {
  return tableText(CORRECTION_HEADINGS, rows.map(correctionCells))
}
