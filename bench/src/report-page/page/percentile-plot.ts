/** The chart of a latency's percentiles. */

import {
  axis,
  type Colour,
  type Destroy,
  framed,
  mount,
  seriesOf,
} from '../../../../tickmesh/src/commands/bench/report-page/page/plots.ts'
import { percentileCurve, type Step } from './percentile-curve.ts'

export interface PercentileLine {
  readonly name: string
  readonly colour: Colour
  readonly dashed: boolean
  readonly count: number
  readonly steps: readonly Step[]
}

const POINTS_PER_DECADE = 60

const NOTE = 'logarithmic in the nines; a flat curve has no tail'

export function percentilePlot(
  host: HTMLElement,
  title: string,
  lines: readonly PercentileLine[],
  height: number,
): Destroy {
  const frame = framed(host, title, lines.some(({ dashed }) => dashed) ? `${NOTE}; dashed: real sockets` : NOTE)
  const decades = Math.max(1, ...lines.map(({ count }) => Math.log10(Math.max(10, count))))
  const nines = Array.from({ length: Math.floor(decades * POINTS_PER_DECADE) + 1 }, (_, at) => at / POINTS_PER_DECADE)
  const curves = lines.map((line) => percentileCurve(line, nines))
  return mount(frame, [nines, ...curves], () => ({
    height,
    cursor: { y: false, points: { size: 6 }, drag: { x: false, y: false } },
    scales: { x: { time: false }, y: { range: (_, __, max) => [0, max * 1.05] } },
    axes: [
      axis({
        size: 26,
        splits: () => Array.from({ length: Math.floor(decades) + 1 }, (_, at) => at),
        values: (_, splits) => splits.map((at) => percentLabel(at)),
      }),
      axis({ size: 52, values: (_, splits) => splits.map((at) => `${at} ms`) }),
    ],
    series: [
      { label: 'percentile', value: (_, at) => (at === null ? '–' : percentLabel(at)) },
      ...lines.map(({ name, colour, dashed }) =>
        seriesOf({ name, colour, values: [], digits: 1, kind: dashed ? 'dashed' : 'line' }, 'ms'),
      ),
    ],
  }))
}

function percentLabel(nines: number): string {
  const percent = 100 * (1 - 10 ** -nines)
  return `${Number(percent.toFixed(Math.max(0, Math.ceil(nines) - 1)))} %`
}
