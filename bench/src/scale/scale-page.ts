/** The script of the report on scale: a chart for each figure, over the number of shards. */
import { startPage } from '../../../tickmesh/src/commands/bench/report-page/page/details.ts'
import { axis, framed, mount, seriesOf } from '../../../tickmesh/src/commands/bench/report-page/page/plots.ts'
import { FIGURE_NAMES, FIGURES, type FigureName, type ScaleRun } from './scale-result.ts'

const HEIGHT = 150

function plot(host: HTMLElement, key: FigureName, runs: readonly ScaleRun[]): void {
  const sizes = [...new Set(runs.map(({ shards }) => shards))]
  const builds = [...new Set(runs.map(({ build }) => build))]
  const lines = builds.map((build) =>
    sizes.map((size) => runs.find((run) => run.build === build && run.shards === size)?.figures[key] ?? null),
  )
  const { name, goal } = FIGURES[key]
  mount(framed(host, name, goal && `goal at 100 shards: ${goal}`), [sizes, ...lines], () => ({
    height: HEIGHT,
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { x: { time: false }, y: { range: (_, __, max) => [0, max > 0 ? max * 1.1 : 1] } },
    axes: [axis({ size: 26, splits: () => sizes }), axis({ size: 60 })],
    series: [
      { label: 'shards' },
      ...builds.map((build, at) => ({
        ...seriesOf({ name: build, colour: `--line-${at + 1}`, values: [] }, ''),
        points: { show: true },
      })),
    ],
  }))
}

startPage<{ readonly runs: readonly ScaleRun[] }>(({ runs }) => {
  const host = document.getElementById('growth')
  for (const key of FIGURE_NAMES) if (host && runs.some(({ figures }) => key in figures)) plot(host, key, runs)
})
