/** The section with a heat map for each figure of the quality bench, and details of one network condition. */
import type { Condition } from '../conditions.ts'
import type { QualityResult } from '../quality-result.ts'
import { conditionKey, conditionLabel } from './condition.ts'
import { heatMap } from './heat-map.ts'
import { type Html, html } from './html.ts'
import { type Figure, QUALITY_FIGURES, type QualityGroup } from './quality-figures.ts'

const GROUPS: readonly QualityGroup[] = ['Inputs', 'Snapshots', 'Time', 'Prediction', 'Hits', 'Bytes']

export function qualitySection(quality: QualityResult | undefined): Html | undefined {
  if (quality === undefined) return undefined
  const groups = GROUPS.flatMap((group) => {
    const figures = QUALITY_FIGURES.filter((figure) => figure.group === group && isMeasured(figure, quality.cells))
    if (figures.length === 0) return []
    return [html`<h3>${group}</h3>${figures.map((figure) => heatMap(figure, quality.cells))}`]
  })
  return html`<section id="quality"><h2>Quality over the grid</h2>
<p class="lead">Rows: round trip in ms. Columns: loss, grouped by jitter. Each cell covers all players. Red cells with a marked corner miss their target. <span class="hint">Point at a cell to see all its figures, click it for histograms.</span></p>
${groups}</section>${runSection(quality)}`
}

/** Returns false if no network condition has a value for this figure. */
export function isMeasured<Cell>(figure: Figure<Cell>, cells: readonly Cell[]): boolean {
  return cells.some((cell) => Number.isFinite(figure.read(cell) ?? Number.NaN))
}

export function runSection(quality: Pick<QualityResult, 'series'> & { readonly cells: readonly Condition[] }): Html {
  const recorded = new Set(quality.series.map(({ cell }) => conditionKey(cell)))
  const options = quality.cells.map((cell) => {
    const key = conditionKey(cell)
    return html`<option value="${key}">${conditionLabel(cell)}${recorded.has(key) ? ' · time series' : ''}</option>`
  })
  const first = quality.series[0]?.cell ?? quality.cells[0]
  return html`<section id="run"><h2>One condition in detail</h2>
<p class="lead"><label>Condition <select id="quality-choice" data-first="${first ? conditionKey(first) : ''}">${options}</select></label> <span class="hint">The time series show one player; drag to zoom, double click to zoom out.</span></p>
<div id="quality-detail"></div></section>`
}
