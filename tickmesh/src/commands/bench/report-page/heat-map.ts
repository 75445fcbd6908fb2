/**
 * Draws one figure for all network conditions, as a coloured table for each kind of link. It has a row for each round
 * trip, and a column for each combination of jitter and loss. Values that miss their target are red and have a marked
 * corner, so that the colour alone is never needed.
 */

import { median } from '../../../testing/statistics.ts'
import type { Condition } from '../../../traces/network-conditions.ts'
import { LINKS } from '../../../traces/network-conditions.ts'
import { formatShort, formatValue, withUnit } from './format.ts'
import { figureText, keepsLimit, type MappedFigure, type TargetScope } from './metric.ts'
import { conditionKey, conditionLabel, levels } from './network-condition-labels.ts'
import { html, type SafeHtml } from './safe-html.ts'

type Shade = 'within' | 'miss' | 'beyond'

interface Shaded {
  readonly shade: Shade
  /** How dark the colour is, from 0 (light) to 100 (dark). */
  readonly depth: number
}

/** Cells that are at least this dark get light text. */
const STRONG_FROM = 60
/** Values that meet their target use only the lighter colours, up to this darkness. So none of them looks alarming. */
const DEEPEST_WITHIN = 60

/**
 * If the median is below this share of the range, most values are small. Colours can then follow the square root of the
 * value, so that small values can be told apart.
 */
const ROOT_BELOW = 0.2

interface Scale {
  readonly min: number
  readonly max: number
  /** The number of network conditions for which the figure has a value. */
  readonly values: number
  /**
   * True if most values are small compared with the largest. If the figure has no target, colours then follow the
   * square root of the value.
   */
  readonly root: boolean
  readonly limit: number | undefined
}

function scaleOf<Cell extends Condition>(figure: MappedFigure<Cell>, cells: readonly Cell[]): Scale {
  const values = cells.map((cell) => figure.read(cell)).filter((value) => isNumber(value))
  const [min, max] = [Math.min(...values), Math.max(...values)]
  const root = figure.better === 'lower' && (median(values) - min) / (max - min) < ROOT_BELOW
  return { min, max, values: values.length, root, limit: figure.target?.limit }
}

function shadeOf<Cell extends Condition>(figure: MappedFigure<Cell>, cell: Cell, value: number, scale: Scale): Shaded {
  const badness = (of: number) => (figure.better === 'lower' ? of : (figure.best ?? scale.max) - of)
  const [bad, worst] = [badness(value), badness(figure.better === 'lower' ? scale.max : scale.min)]
  if (scale.limit === undefined) {
    const min = badness(figure.better === 'lower' ? scale.min : (figure.best ?? scale.max))
    const part = share(bad - min, worst - min)
    return { shade: 'within', depth: (scale.root ? Math.sqrt(part) : part) * 100 }
  }
  const limit = badness(scale.limit)
  if (keepsLimit(figure, value, scale.limit))
    return { shade: 'within', depth: share(Math.max(0, bad), limit) * DEEPEST_WITHIN }
  // Values beyond the limit can differ a lot, so their colours follow the logarithm. If the limit is 0, they follow the
  // square root.
  const depth = limit > 0 ? share(Math.log(bad / limit), Math.log(worst / limit)) : Math.sqrt(share(bad, worst))
  return { shade: figure.target?.covers(cell) ? 'miss' : 'beyond', depth: depth * 100 }
}

export function heatMap<Cell extends Condition>(figure: MappedFigure<Cell>, cells: readonly Cell[]): SafeHtml {
  const scale = scaleOf(figure, cells)
  const panels = LINKS.flatMap((link) => {
    const ofLink = cells.filter((cell) => cell.link === link)
    return ofLink.length === 0 ? [] : [panel(figure, ofLink, scale)]
  })
  return html`<section class="figure" id="figure-${figure.id}">
<header><h4>${figure.name}${figure.unit === '' ? '' : html` <small>${figure.unit}</small>`}</h4>
<p>${figure.about}</p>${legend(figure, cells, scale)}</header>
${sameEverywhere(scale) ? everywhere(figure, cells, scale) : html`<div class="panels">${panels}</div>`}</section>`
}

/** Returns true if all values are equal. The report then shows one sentence instead of the table. */
function sameEverywhere({ min, max, values }: Scale): boolean {
  return values > 1 && min === max
}

function everywhere<Cell extends Condition>(
  figure: MappedFigure<Cell>,
  cells: readonly Cell[],
  { max, values }: Scale,
): SafeHtml {
  const value = withUnit(formatValue(max, Number.isInteger(max) ? 0 : figure.digits), figure.unit)
  const where =
    values === cells.length
      ? `in each of the ${values} conditions`
      : `in each of the ${values} conditions that have a value; ${cells.length - values} have none`
  return html`<p class="everywhere"><b>${value}</b> ${where}.</p>`
}

function panel<Cell extends Condition>(figure: MappedFigure<Cell>, cells: readonly Cell[], scale: Scale): SafeHtml {
  const link = cells[0]?.link ?? ''
  const jitters = levels(cells.map((cell) => cell.jitterMs))
  const losses = levels(cells.map((cell) => cell.lossPct))
  const columns = jitters.flatMap((jitterMs) => losses.map((lossPct) => ({ jitterMs, lossPct })))
  const rows = [...new Set(cells.toSorted((a, b) => a.rttMs - b.rttMs).map(rowName))].map((name) => {
    const found = columns.map(({ jitterMs, lossPct }) =>
      cells.find((cell) => rowName(cell) === name && cell.jitterMs === jitterMs && cell.lossPct === lossPct),
    )
    const drawn = found.map((cell, at) => heatCell(figure, cell, scale, at % losses.length === 0))
    return html`<tr><th scope="row">${name}</th>${drawn}</tr>`
  })
  return html`<table class="heat" role="grid" aria-label="${figure.name}, ${link} links">
<caption>${link}</caption>
<thead><tr><th scope="col" class="corner">jitter</th>${jitters.map(
    (jitter) => html`<th colspan="${losses.length}" scope="colgroup" class="group">${jitter} ms</th>`,
  )}</tr>
<tr><th scope="col" class="corner">rtt \\ loss</th>${columns.map(
    ({ lossPct }, at) =>
      html`<th scope="col"${at % losses.length === 0 ? html` class="group"` : undefined}>${lossPct} %</th>`,
  )}</tr></thead><tbody>${rows}</tbody></table>`
}

function rowName({ profile, rttMs }: Condition): string {
  if (profile === undefined) return String(rttMs)
  return rttMs === 0 ? profile : `${profile} + ${rttMs}`
}

function heatCell<Cell extends Condition>(
  figure: MappedFigure<Cell>,
  cell: Cell | undefined,
  scale: Scale,
  first: boolean,
): SafeHtml {
  const group = first ? ' group' : ''
  if (cell === undefined) return html`<td class="none${group}"></td>`
  const value = figure.read(cell)
  const where = html`data-cell="${conditionKey(cell)}" role="gridcell" tabindex="-1"`
  if (!isNumber(value))
    return html`<td class="none${group}" ${where} aria-label="${conditionLabel(cell)}: not measured">–</td>`
  const { shade, depth } = shadeOf(figure, cell, value, scale)
  const said = figureText(figure, value)
  const verdict =
    shade === 'miss' ? ', misses the target' : shade === 'beyond' ? ', beyond the limit, no target here' : ''
  const strong = depth >= STRONG_FROM ? ' strong' : ''
  return html`<td class="${shade}${strong}${group}" style="--depth:${Math.round(depth)}%" ${where} aria-label="${conditionLabel(cell)}: ${said}${verdict}">${cellText(figure, value)}</td>`
}

/** Rounds down if higher values are better, so that 99.996 % does not look like a perfect 100 %. */
function cellText<Cell extends Condition>(figure: MappedFigure<Cell>, value: number): string {
  if (figure.best === undefined || value >= figure.best) return formatShort(value, figure.digits)
  const digits = value >= 99 ? 2 : 1
  return (Math.floor(value * 10 ** digits) / 10 ** digits).toFixed(digits)
}

function legend<Cell extends Condition>(
  figure: MappedFigure<Cell>,
  cells: readonly Cell[],
  scale: Scale,
): SafeHtml | undefined {
  const [min, max] = [scale.min, scale.max].map((value) => withUnit(cellText(figure, value), figure.unit))
  const [good, bad] = figure.better === 'lower' ? [min, max] : [max, min]
  if (figure.target !== undefined) return targetLegend(figure, figure.target, cells, scale, bad ?? '')
  if (sameEverywhere(scale)) return undefined
  // If higher values are better, the legend starts at the best possible value.
  const from = figure.best === undefined ? good : withUnit(String(figure.best), figure.unit)
  const root = scale.root ? html`<span>colour scale: square root</span>` : undefined
  return html`<p class="legend"><span>${from}</span><i class="ramp within"></i><span>${bad}</span>${root}</p>`
}

function targetLegend<Cell extends Condition>(
  figure: MappedFigure<Cell>,
  target: TargetScope<Cell>,
  cells: readonly Cell[],
  scale: Scale,
  worst: string,
): SafeHtml {
  const covered = cells.filter((cell) => target.covers(cell))
  const shadesOf = (some: readonly Cell[]) =>
    some.flatMap((cell) => {
      const value = figure.read(cell)
      return isNumber(value) ? [shadeOf(figure, cell, value, scale).shade] : []
    })
  const judged = shadesOf(covered)
  const misses = judged.filter((shade) => shade === 'miss').length
  const limit = `${figure.better === 'lower' ? '≤' : '≥'} ${withUnit(String(target.limit), figure.unit)}`
  const outcome =
    misses > 0
      ? html`<b class="missed">✗ ${misses} of ${judged.length} miss ${limit}</b>`
      : html`<b class="${judged.length > 0 ? 'met' : ''}">${judged.length > 0 ? `✓ all ${judged.length} meet` : 'not measured:'} ${limit}</b>`
  const unknown = covered.length - judged.length
  const blank = unknown > 0 && judged.length > 0 ? html`<b class="missed">${unknown} without a value</b>` : undefined
  const missed = misses > 0 ? html`<i class="ramp miss"></i><span>missed</span>` : undefined
  const side = figure.better === 'lower' ? 'above' : 'below'
  const beyond = shadesOf(cells).includes('beyond')
    ? html`<i class="ramp beyond"></i><span>${side} the limit, but no target here</span>`
    : undefined
  const keys = sameEverywhere(scale)
    ? undefined
    : html`<i class="ramp limited"></i><span>to the limit</span>${missed}${beyond}<span class="worst">worst ${worst}</span>`
  return html`<p class="legend">${outcome}${blank}<span class="scope">${target.where}</span>${keys}</p>`
}

function share(part: number, whole: number): number {
  return whole > 0 ? Math.min(1, Math.max(0, part / whole)) : 0
}

function isNumber(value: number | undefined): value is number {
  return typeof value === 'number' && Number.isFinite(value)
}
