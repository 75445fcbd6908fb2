/** A child process that plays network conditions of the quality bench and sends back their figures. */

import type { QualityCell, QualitySeries } from '../../../tickmesh/src/bench/quality-result.ts'
import { measureCell, seriesOf } from './measure.ts'
import { type CellSettings, playCell } from './play-cell.ts'

export interface CellTask {
  readonly index: number
  readonly settings: CellSettings
  readonly withSeries: boolean
}

export interface CellReport {
  readonly index: number
  readonly cell: QualityCell
  readonly series?: QualitySeries
}

process.on('message', (task: CellTask) => {
  void play(task).then((report) => process.send?.(report))
})

async function play({ index, settings, withSeries }: CellTask): Promise<CellReport> {
  const traces = await playCell(settings)
  const series = withSeries ? seriesOf(settings.condition, traces) : undefined
  return { index, cell: measureCell(settings.condition, traces), ...(series === undefined ? {} : { series }) }
}
