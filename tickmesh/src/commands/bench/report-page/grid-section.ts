/** The sections on a grid of networks: a heat map for each figure, and the details of one network condition. */
import type { GridCell, GridResult } from '../network-grid/grid-result.ts'
import { heatMap } from './heat-map.ts'
import { isMeasured, type MappedFigure } from './metric.ts'
import { conditionKey, conditionLabel } from './network-condition-labels.ts'
import { html, type SafeHtml } from './safe-html.ts'

interface GridLayout<Cell> {
  readonly title: string
  /** Follows the explanation of rows and columns. */
  readonly note?: string
  /** A figure without a value is left out, and so is a group that has only such figures. */
  readonly groups: readonly { readonly name?: string; readonly figures: readonly MappedFigure<Cell>[] }[]
}

export function gridSection<Cell extends GridCell>(
  grid: GridResult<Cell>,
  { title, note, groups }: GridLayout<Cell>,
): SafeHtml {
  const { cells } = grid
  const drawn = groups.flatMap(({ name, figures }) => {
    const maps = figures.filter((figure) => isMeasured(figure, cells)).map((figure) => heatMap(figure, cells))
    return name === undefined || maps.length === 0 ? maps : [html`<h3>${name}</h3>`, ...maps]
  })
  return html`<section id="quality"><h2>${title}</h2>
<p class="lead">An <i>ordered</i> link is a WebSocket, and a <i>datagram</i> link is WebRTC. Rows: round trip in ms, or profile. Columns: loss, grouped by jitter. ${note} <span class="hint">Point at a cell to see all its figures, click it for plots.</span></p>
${drawn}</section>${conditionPicker(grid)}`
}

function conditionPicker({ cells, series }: GridResult<GridCell>): SafeHtml {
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
