/** The script of the report on quality and latency. It reads the results from the page itself and loads nothing. */

import {
  type CellCondition,
  conditionKey,
} from '../../../../tickmesh/src/commands/bench/report-page/network-condition-labels.ts'
import {
  connectChoice,
  connectGrid,
  type OpenDialog,
  type Show,
  startPage,
} from '../../../../tickmesh/src/commands/bench/report-page/page/details.ts'
import type { LatencyResult } from '../../latency/latency-result.ts'
import type { QualityResult } from '../../quality/quality-result.ts'
import { QUALITY_FIGURES } from '../quality-figures.ts'
import { showLatency } from './latency-detail.ts'
import { qualityFacts } from './quality-facts.ts'

function withoutWhere(condition: CellCondition): string {
  const { where: _, ...network } = condition
  return conditionKey(network)
}

function connectLatency(latency: LatencyResult, open: OpenDialog): void {
  const show: Show = (host, key) => {
    const cells = latency.cells.filter((cell) => withoutWhere(cell) === key)
    return cells[0] && showLatency(host, cells[0], cells)
  }
  connectChoice('latency', show)
  for (const bar of document.querySelectorAll<HTMLElement>('[data-latency]')) {
    const cell = latency.cells.find((candidate) => conditionKey(candidate) === bar.dataset.latency)
    if (cell) bar.addEventListener('click', () => open(show, withoutWhere(cell)))
  }
}

startPage<{ readonly quality?: QualityResult; readonly latency?: LatencyResult }>(({ quality, latency }, open) => {
  if (quality) connectGrid(quality, QUALITY_FIGURES, open, qualityFacts)
  if (latency && latency.cells.length > 0) connectLatency(latency, open)
})
