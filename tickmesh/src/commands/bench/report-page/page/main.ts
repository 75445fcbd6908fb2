/** The script of the report page. It reads the result from the page itself and loads nothing. */
import { GAME_FIGURES } from '../../network-grid/game-metrics.ts'
import type { GameResult } from '../../network-grid/game-result.ts'
import { connectGrid, startPage } from './details.ts'

startPage<{ readonly quality?: GameResult }>(({ quality }, open) => {
  if (quality) connectGrid(quality, GAME_FIGURES, open)
})
