/**
 * The stages and figures of the latency bench, with their names and units, and the smallest change that a comparison
 * lists.
 */

import { type Figure, fieldFigure } from '../../../tickmesh/src/commands/bench/report-page/metric.ts'
import type { LatencyCell, LatencyDistribution, LatencyStageName } from '../latency/latency-result.ts'

export const STAGES: readonly { readonly id: LatencyStageName; readonly name: string; readonly about: string }[] = [
  { id: 'sampling', name: 'sampling', about: 'from the key event until the client sends the input of its next tick' },
  { id: 'uplink', name: 'uplink', about: 'network to the server' },
  { id: 'serverWait', name: 'server wait', about: 'from arrival until the input’s tick is computed' },
  { id: 'snapshotWait', name: 'snapshot wait', about: 'from the tick until a snapshot contains it' },
  { id: 'downlink', name: 'downlink', about: 'network to the other player' },
  { id: 'interpolation', name: 'interpolation', about: 'from arrival until the drawn time reaches the snapshot' },
  { id: 'display', name: 'display', about: 'until the next display frame shows it' },
]

export const DESTINATIONS: readonly {
  readonly id: 'own' | 'server' | 'other'
  readonly name: string
  readonly about: string
}[] = [
  { id: 'own', name: 'own screen', about: 'until the player who pressed sees the effect' },
  { id: 'server', name: 'server', about: 'until the server computes the input’s tick' },
  { id: 'other', name: 'other screen', about: 'until another player sees the effect' },
]

type Percentile = 'p50Ms' | 'p90Ms' | 'p99Ms' | 'maxMs'

export const PERCENTILES: readonly { readonly id: Percentile; readonly name: string }[] = [
  { id: 'p50Ms', name: 'p50' },
  { id: 'p90Ms', name: 'p90' },
  { id: 'p99Ms', name: 'p99' },
  { id: 'maxMs', name: 'max' },
]

/** Comparisons leave out the maximum, because it depends on a single press. The report still shows it. */
const COMPARED: readonly Percentile[] = ['p50Ms', 'p99Ms']

function figureOf(destination: (typeof DESTINATIONS)[number], id: Percentile): Figure<LatencyCell> {
  const tail = id === 'p99Ms'
  return {
    id: `${destination.id}.${id}`,
    name: `${destination.name}, ${tail ? 'p99' : 'p50'}`,
    unit: 'ms',
    better: 'lower',
    digits: 1,
    minChange: tail ? 4 : 2,
    minRatio: tail ? 0.08 : 0.04,
    read: (cell) => (cell[destination.id] as LatencyDistribution | undefined)?.[id],
  }
}

export const LATENCY_FIGURES: readonly Figure<LatencyCell>[] = [
  ...DESTINATIONS.flatMap((destination) => COMPARED.map((id) => figureOf(destination, id))),
  fieldFigure<LatencyCell>('ownFramesP99', 'own screen, p99 in display frames', 'frames', 1, [0.5, 0.05]),
  fieldFigure<LatencyCell>('pressesLost', 'presses lost', '', 0, [2, 0.25]),
]
