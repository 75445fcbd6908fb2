/** The section in which the reader chooses a network condition, to see its details. */
import type { Condition } from '../../../traces/network-conditions.ts'
import type { QualitySeries } from '../plot-data.ts'
import { conditionKey, conditionLabel } from './network-condition-labels.ts'
import { html, type SafeHtml } from './safe-html.ts'

export function runSection(cells: readonly Condition[], series: readonly QualitySeries[]): SafeHtml {
  const recorded = new Set(series.map(({ cell }) => conditionKey(cell)))
  const options = cells.map((cell) => {
    const key = conditionKey(cell)
    return html`<option value="${key}">${conditionLabel(cell)}${recorded.has(key) ? ' · time series' : ''}</option>`
  })
  const first = series[0]?.cell ?? cells[0]
  return html`<section id="run"><h2>One condition in detail</h2>
<p class="lead"><label>Condition <select id="quality-choice" data-first="${first ? conditionKey(first) : ''}">${options}</select></label> <span class="hint">The time series show one player; drag to zoom, double click to zoom out.</span></p>
<div id="quality-detail"></div></section>`
}
