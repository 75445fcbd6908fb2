/** The script of the report page. It reads the result from the page itself and loads nothing. */
import { GAME_FIGURES } from '../../network-grid/game-metrics.ts'
import type { GameCell, GameResult } from '../../network-grid/game-result.ts'
import { figureText } from '../metric.ts'
import { connectCells, startPage } from './details.ts'
import type { CellFact } from './quality-detail.ts'

function factsOf(cell: GameCell): CellFact[] {
  return GAME_FIGURES.map((figure) => ({
    name: figure.name,
    text: figureText(figure, figure.read(cell)),
    verdict: 'none',
  }))
}

startPage<{ readonly quality?: GameResult }>(({ quality }, open) => {
  if (quality === undefined) return
  const cells = quality.cells.map((cell) => ({ ...cell, facts: factsOf(cell) }))
  connectCells(cells, quality.series, open)
})
