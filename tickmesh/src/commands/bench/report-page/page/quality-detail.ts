/**
 * Shows one network condition in detail: all figures, histograms, and one player over time if that
 * was recorded.
 */

import type { GridCell } from '../../network-grid/grid-result.ts'
import type { QualitySeries } from '../../plot-data.ts'
import { conditionLabel } from '../network-condition-labels.ts'
import type { CellFact } from './cell-facts.ts'
import { element } from './dom.ts'
import { type Destroy, histogramPlot, type TimePlot, timePlot } from './plots.ts'

export interface DetailedCell extends GridCell {
  /** All figures as text. */
  readonly facts: readonly CellFact[]
}

export function factList(cell: DetailedCell): HTMLElement {
  const items = cell.facts.map(({ name, text, verdict = 'none' }) =>
    element('div', { class: verdict }, element('dt', {}, name), element('dd', {}, text)),
  )
  return element('dl', { class: 'cell-facts' }, ...items)
}

/** Replaces the content of `host`. Charts with the same `key` share their cursor. */
export function showQuality(
  host: HTMLElement,
  cell: DetailedCell,
  series: QualitySeries | undefined,
  key: string,
): Destroy {
  const histograms = element('div', { class: 'histograms' })
  const times = element('div', { class: 'times' })
  host.replaceChildren(element('h3', {}, conditionLabel(cell)), factList(cell), histograms, times)
  const destroy = [...drawHistograms(histograms, cell)]
  if (series) destroy.push(...drawSeries(times, series, key))
  else times.append(element('p', { class: 'lead' }, 'No time series was recorded for this condition.'))
  return () => {
    for (const end of destroy) end()
  }
}

function drawHistograms(host: HTMLElement, { histograms }: DetailedCell): Destroy[] {
  return [
    histogramPlot(host, {
      title: 'Input margin',
      histogram: histograms.inputMargin,
      name: 'in time',
      colour: '--line-1',
      below: { name: 'too late', colour: '--miss-line' },
    }),
    histogramPlot(host, {
      title: 'Snapshot lateness',
      histogram: histograms.snapshotLateness,
      name: 'share',
      colour: '--line-2',
    }),
    histogramPlot(host, {
      title: 'Clock error',
      histogram: histograms.clockError,
      name: 'share',
      colour: '--line-3',
    }),
  ]
}

function drawSeries(host: HTMLElement, series: QualitySeries, key: string): Destroy[] {
  const corrections = series.correction.map((size) => (size === 0 ? null : size))
  const plots: readonly TimePlot[] = [
    {
      title: 'Lead and margin',
      note: 'of inputs; with a margin below 0 they are late',
      unit: 'ms',
      lines: [
        { name: 'lead', values: series.leadMs, colour: '--line-1' },
        { name: 'margin', values: series.marginMs, colour: '--line-2' },
      ],
    },
    {
      title: 'Interpolation delay and lateness',
      note: 'of snapshots; when lateness exceeds the delay, frames are extrapolated',
      unit: 'ms',
      lines: [
        { name: 'delay', values: series.interpolationDelayMs, colour: '--line-1' },
        { name: 'lateness', values: series.snapshotLatenessMs, colour: '--line-2' },
      ],
    },
    {
      title: 'Clock error',
      note: 'against the true time',
      unit: 'ms',
      lines: [{ name: 'error', values: series.clockErrorMs, colour: '--line-3' }],
    },
    {
      title: 'Corrections',
      note: series.correction.some((size) => size !== 0) ? 'of the player’s predictions' : 'none in this run',
      unit: '',
      lines: [{ name: 'size', values: corrections, colour: '--miss-line', kind: 'stems', digits: 3 }],
    },
  ]
  return plots.map((plot) => timePlot(host, plot, series.timeS, key))
}
