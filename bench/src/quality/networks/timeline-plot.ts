/** Draws matches over time as SVG: the path's delay in each direction, the buffer that covers it, and the missed shots. */
import { html, type SafeHtml } from '../../../../tickmesh/src/commands/bench/report-page/safe-html.ts'
import { type Played, STEP_MS } from './target-practice.ts'

type Series = Played['series']

export interface Timeline {
  readonly title: string
  readonly adaptive: Series
  readonly fixed: Series
}

const [LEFT, PLOT_WIDTH, WIDTH] = [130, 800, 960]
const [LEGEND_HEIGHT, CHART_HEIGHT, PANEL_HEIGHT] = [40, 90, 305]
/** Longer stalls are cut off, or they would flatten the buffers. */
const TOP_MS = 300
const COLOURS = { path: '#b4bcc8', adaptive: '#0b62d6', fixed: '#c9640a' }

export function timelinePlot(timelines: readonly Timeline[]): SafeHtml {
  const height = LEGEND_HEIGHT + timelines.length * PANEL_HEIGHT
  const key = (x: number, colour: string, text: string) =>
    html`<rect x="${LEFT + x}" y="16" width="18" height="8" fill="${colour}"/><text x="${LEFT + x + 24}" y="24">${text}</text>`
  return html`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" font-family="system-ui, sans-serif" font-size="12" fill="#222">
<title>Path delay, buffers and missed shots over time</title>
<rect width="100%" height="100%" fill="#fff"/>
${key(0, COLOURS.adaptive, 'Tickmesh')}${key(110, COLOURS.fixed, 'fixed buffer')}${key(230, COLOURS.path, `one-way path delay, cut off at ${TOP_MS} ms`)}
${timelines.map((timeline, n) => shifted(LEGEND_HEIGHT + n * PANEL_HEIGHT, panel(timeline)))}</svg>
`
}

function panel(timeline: Timeline): SafeHtml {
  const seconds = (timeline.adaptive.upMs.length * STEP_MS) / 1000
  const ticks = [0, 0.25, 0.5, 0.75, 1].map(
    (share) => html`<text x="${LEFT + share * PLOT_WIDTH}" y="282" text-anchor="middle">${share * seconds} s</text>`,
  )
  return html`<text x="10" y="12" font-size="14" font-weight="bold">${timeline.title}</text>
${shifted(28, chart(timeline, 'upMs', 'leadMs', ['uplink and', 'input lead']))}
${shifted(136, chart(timeline, 'downMs', 'interpolationDelayMs', ['downlink and', 'interpolation']))}
${shifted(237, misses(timeline.adaptive, COLOURS.adaptive))}${shifted(253, misses(timeline.fixed, COLOURS.fixed))}${ticks}`
}

function chart(
  { adaptive, fixed }: Timeline,
  path: keyof Series,
  buffer: keyof Series,
  label: readonly string[],
): SafeHtml {
  const grid = [0, 100, 200, TOP_MS].map(
    (ms) =>
      html`<path d="M${LEFT} ${yOf(ms)}h${PLOT_WIDTH}" stroke="#e4e7ec"/><text x="${LEFT - 5}" y="${yOf(ms) + 4}" text-anchor="end" font-size="10">${ms === TOP_MS ? `${ms} ms` : ms}</text>`,
  )
  return html`${grid}${label.map((line, n) => html`<text x="10" y="${42 + 15 * n}">${line}</text>`)}
<path d="M${points(adaptive[path])}V${CHART_HEIGHT}H${LEFT}z" fill="${COLOURS.path}"/>
<path d="M${points(fixed[buffer])}" fill="none" stroke="${COLOURS.fixed}" stroke-dasharray="5 3"/>
<path d="M${points(adaptive[buffer])}" fill="none" stroke="${COLOURS.adaptive}" stroke-width="1.5"/>`
}

function misses({ missedSteps, upMs }: Series, colour: string): SafeHtml {
  const marks = missedSteps.map((step) => `M${xOf(step, upMs.length)} 0v12`).join('')
  return html`<text x="10" y="10" fill="${colour}">missed shots: ${missedSteps.length}</text><path d="${marks}" stroke="${colour}" stroke-width="1.5"/>`
}

/** Leaves out the points inside a level stretch. */
function points(valuesMs: readonly number[]): string {
  const ys = valuesMs.map(yOf)
  return ys.flatMap((y, n) => (y === ys[n - 1] && y === ys[n + 1] ? [] : `${xOf(n, ys.length)},${y}`)).join(' ')
}

function xOf(step: number, steps: number): string {
  return (LEFT + (PLOT_WIDTH * step) / steps).toFixed(1)
}

function yOf(ms: number): number {
  return Math.round(CHART_HEIGHT * (1 - Math.min(1, ms / TOP_MS)))
}

function shifted(y: number, content: SafeHtml): SafeHtml {
  return html`<g transform="translate(0 ${y})">${content}</g>`
}
