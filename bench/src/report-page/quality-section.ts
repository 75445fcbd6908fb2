/** The section with a heat map for each figure of the quality bench, and details of one network condition. */

import { runSection } from '../../../tickmesh/src/commands/bench/report-page/condition-picker-section.ts'
import { heatMap } from '../../../tickmesh/src/commands/bench/report-page/heat-map.ts'
import { isMeasured } from '../../../tickmesh/src/commands/bench/report-page/metric.ts'
import { html, type SafeHtml } from '../../../tickmesh/src/commands/bench/report-page/safe-html.ts'
import type { QualityResult } from '../quality/quality-result.ts'
import { QUALITY_FIGURES, type QualityGroup } from './quality-figures.ts'

const GROUPS: readonly QualityGroup[] = ['Inputs', 'Snapshots', 'Time', 'Prediction', 'Hits', 'Bytes']

export function qualitySection(quality: QualityResult | undefined): SafeHtml | undefined {
  if (quality === undefined) return undefined
  const groups = GROUPS.flatMap((group) => {
    const figures = QUALITY_FIGURES.filter((figure) => figure.group === group && isMeasured(figure, quality.cells))
    if (figures.length === 0) return []
    return [html`<h3>${group}</h3>${figures.map((figure) => heatMap(figure, quality.cells))}`]
  })
  return html`<section id="quality"><h2>Quality over the grid</h2>
<p class="lead">Rows: round trip in ms. Columns: loss, grouped by jitter. Each cell covers all players. Red cells with a marked corner miss their target. <span class="hint">Point at a cell to see all its figures, click it for histograms.</span></p>
${groups}</section>${runSection(quality.cells, quality.series)}`
}
