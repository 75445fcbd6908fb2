/**
 * The charts of the report, drawn with uPlot: lines over time, and histograms. They adapt to the
 * window's width and to dark mode.
 */
import uPlot from 'uplot'
import type { Histogram } from '../../plot-data.ts'
import { formatValue, withUnit } from '../format.ts'
import { element } from './dom.ts'

/** A colour variable of the stylesheet, such as `--line-1`. */
export type Colour = `--${string}`

/** Removes a chart and its listeners. */
export type Destroy = () => void

export interface Line {
  readonly name: string
  readonly colour: Colour
  readonly values: readonly (number | null)[]
  readonly digits?: number
  readonly kind?: 'line' | 'dashed' | 'stems'
}

const FONT = '11px system-ui, sans-serif'
const MIN_WIDTH = 120
const HISTOGRAM_HEIGHT = 150
const TIME_HEIGHT = 130

function colourOf(name: Colour): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim()
}

/** Draws the chart, and draws it again whenever the colours or the width change. */
export function mount(
  host: HTMLElement,
  data: uPlot.AlignedData,
  options: () => Omit<uPlot.Options, 'width'>,
): Destroy {
  const widthOf = () => Math.max(MIN_WIDTH, Math.floor(host.clientWidth))
  const make = () => new uPlot({ ...options(), width: widthOf() }, data, host)
  let plot = make()
  const resized = new ResizeObserver(() => {
    if (Math.abs(widthOf() - plot.width) >= 1) plot.setSize({ width: widthOf(), height: plot.height })
  })
  resized.observe(host)
  const dark = matchMedia('(prefers-color-scheme: dark)')
  const recolour = () => {
    plot.destroy()
    plot = make()
  }
  dark.addEventListener('change', recolour)
  return () => {
    resized.disconnect()
    dark.removeEventListener('change', recolour)
    plot.destroy()
  }
}

export function axis(options: uPlot.Axis): uPlot.Axis {
  const grid = { stroke: colourOf('--grid'), width: 1 }
  return { stroke: colourOf('--axis'), font: FONT, grid, ticks: { ...grid, size: 4 }, gap: 4, ...options }
}

export function framed(host: HTMLElement, title: string, note: string): HTMLElement {
  const frame = element('figure', { class: 'plot' }, element('figcaption', {}, element('b', {}, title), ` ${note}`))
  host.append(frame)
  return frame
}

export interface TimePlot {
  readonly title: string
  readonly note: string
  readonly unit: string
  readonly lines: readonly Line[]
}

/** Charts with the same `key` zoom together and show their cursor at the same time. */
export function timePlot(host: HTMLElement, of: TimePlot, timeS: readonly number[], key: string): Destroy {
  const frame = framed(host, of.title, of.note)
  const data: uPlot.AlignedData = [[...timeS], ...of.lines.map(({ values }) => [...values])]
  return mount(frame, data, () => {
    const series = of.lines.map((line) => seriesOf(line, of.unit))
    const stems = of.lines.every(({ kind }) => kind === 'stems')
    const y: uPlot.Scale = stems ? { range: (_, __, max) => [0, max > 0 ? max * 1.1 : 1] } : {}
    return {
      height: TIME_HEIGHT,
      cursor: { sync: { key, setSeries: false }, points: { size: 6 }, y: false },
      scales: { x: { time: false }, y },
      axes: [
        axis({ values: (_, splits) => splits.map((at) => `${at} s`), size: 26 }),
        axis({ size: 60, space: 20, values: (_, splits) => splits.map((at) => withUnit(shortest(at), of.unit)) }),
      ],
      series: [{ label: 'time', value: (_, at) => (at === null ? '–' : `${formatValue(at, 2)} s`) }, ...series],
    }
  })
}

export function seriesOf(line: Line, unit: string): uPlot.Series {
  const stroke = colourOf(line.colour)
  const value = (_: uPlot, at: number | null) => withUnit(formatValue(at, line.digits ?? 1), unit)
  const base = { label: line.name, stroke, value, points: { show: false } }
  if (line.kind === 'stems') {
    const paths = uPlot.paths.bars?.({ size: [0.6, 4, 2] })
    return { ...base, fill: stroke, width: 0, ...(paths && { paths }) }
  }
  return { ...base, width: 1.5, ...(line.kind === 'dashed' && { dash: [5, 4] }) }
}

function shortest(value: number): string {
  return String(Number(value.toPrecision(6))).replace('-', '−')
}

export interface HistogramPlot {
  readonly title: string
  readonly histogram: Histogram
  /**
   * Set this if values below 0 have a special meaning, such as "too late". Their part of the histogram then gets its
   * own name and colour.
   */
  readonly below?: { readonly name: string; readonly colour: Colour }
  readonly name: string
  readonly colour: Colour
}

const MIN_SHARE = 0.001

/** Draws a histogram. Its vertical axis is logarithmic, so that rare large values stay visible. These values matter most. */
export function histogramPlot(host: HTMLElement, of: HistogramPlot): Destroy {
  const { binMs, fromMs, counts } = of.histogram
  const total = counts.reduce((sum, count) => sum + count, 0)
  const last = counts.length - 1
  const beyond = (counts[last] ?? 0) / Math.max(1, total)
  const edge = formatValue(fromMs + last * binMs, 0)
  const tail = beyond > 0 ? `; ${formatValue(beyond * 100, 2)} % from ${edge} ms on` : ''
  const frame = framed(host, of.title, `${total.toLocaleString('en-GB')} samples${tail}`)
  const first = Math.max(0, counts.findIndex((count) => count > 0) - 1)
  const end = Math.min(last, counts.findLastIndex((count) => count > 0) + 1)
  const shown = counts.slice(first, end + 1)
  const from = shown.map((_, at) => fromMs + (first + at) * binMs)
  const shares = shown.map((count) => (count === 0 ? null : Math.max(MIN_SHARE, (count / total) * 100)))
  const half = (keep: (edgeMs: number) => boolean) => shares.map((share, at) => (keep(from[at] ?? 0) ? share : null))
  const { below } = of
  const parts = below
    ? [
        { name: below.name, colour: below.colour, values: half((ms) => ms < 0) },
        { name: of.name, colour: of.colour, values: half((ms) => ms >= 0) },
      ]
    : [{ name: of.name, colour: of.colour, values: shares }]
  const min = from[0] ?? 0
  const max = (from.at(-1) ?? 0) + binMs
  return mount(frame, [from, ...parts.map(({ values }) => values)], () => {
    const bars = uPlot.paths.bars?.({ size: [1, 1000, 1], align: 1, gap: 1 })
    return {
      height: HISTOGRAM_HEIGHT,
      cursor: { y: false, points: { show: false }, drag: { x: false, y: false } },
      scales: {
        x: { time: false, range: [min, max] },
        y: { distr: 3, log: 10, range: [MIN_SHARE, 100] },
      },
      axes: [
        axis({ size: 26, values: (_, splits) => splits.map((at) => `${shortest(at)} ms`), space: 60 }),
        axis({
          size: 60,
          splits: () => [0.001, 0.01, 0.1, 1, 10, 100],
          filter: (_, splits) => splits,
          values: (_, splits) => splits.map((at) => `${at} %`),
        }),
      ],
      series: [
        { label: 'bin', value: (_, at) => (at === null ? '–' : `${shortest(at)} to ${shortest(at + binMs)} ms`) },
        ...parts.map(({ name, colour }) => ({
          label: name,
          fill: colourOf(colour),
          stroke: colourOf(colour),
          width: 0,
          points: { show: false },
          value: (_: uPlot, share: number | null) => (share === null ? '–' : `${formatValue(share, 3)} %`),
          ...(bars && { paths: bars }),
        })),
      ],
    }
  })
}
