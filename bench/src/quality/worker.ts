/** A child process that plays network conditions of the quality bench and sends back their figures. */
import { answerParent } from '../parent.ts'
import { measureCell, seriesOf } from './measure.ts'
import { type CellSettings, playCell } from './play-cell.ts'

export interface CellTask {
  readonly settings: CellSettings
  readonly withSeries: boolean
}

export type PlayCell = typeof play

async function play({ settings, withSeries }: CellTask) {
  const traces = await playCell(settings)
  const series = withSeries ? seriesOf(settings.condition, traces) : undefined
  return { cell: { ...measureCell(settings.condition, traces), runsLateInputs: settings.runsLateInputs }, series }
}

answerParent({ play })
