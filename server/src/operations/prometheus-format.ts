/**
 * Writes figures in Prometheus's text format. `@prometheus-io/client` would only join these lines, and takes 80 to
 * 110 ms of CPU time to load: a slower start, or a pause of all rooms at the first scrape.
 */
import type { LogHistogram } from '../tick/log-histogram.ts'

/**
 * The buckets of the Prometheus histogram end at powers of two in microseconds: 2^7 (128 us) to 2^20 (about 1 s). The
 * buckets of the server's own histograms end at these values, too, so the counts are exact.
 */
const FIRST_OCTAVE = 7
const LAST_OCTAVE = 20
const OCTAVES = Array.from({ length: LAST_OCTAVE - FIRST_OCTAVE + 1 }, (_, index) => FIRST_OCTAVE + index)
const INFINITIES: Readonly<Record<string, string>> = { Infinity: '+Inf', '-Infinity': '-Inf' }

/** Each value of a label, such as an error code, with its figure. No value may occur twice. */
type LabelledFigures = Iterable<readonly [string, number]>

/** Metrics whose names end with `_total` are counters, all others are gauges. */
export type Metric =
  | readonly [name: string, help: string, figure: number | LogHistogram, label?: undefined]
  | readonly [name: string, help: string, figures: LabelledFigures, label: string]

export const METRICS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

export function metricText([name, help, figure, label]: Metric): string {
  const text = (samples: readonly string[], type = name.endsWith('_total') ? 'counter' : 'gauge') =>
    `# HELP ${name} ${escaped(help)}\n# TYPE ${name} ${type}\n${samples.join('')}`
  const sample = (suffix: string, value: number) => `${name}${suffix} ${INFINITIES[value] ?? value}\n`
  if (label !== undefined)
    return text(
      Array.from(figure, ([key, value]) => sample(`{${label}="${escaped(key).replaceAll('"', '\\"')}"}`, value)),
    )
  if (typeof figure === 'number') return text([sample('', figure)])
  const samples = [
    ...OCTAVES.map((octave) => sample(`_bucket{le="${2 ** octave / 1e6}"}`, figure.countUpTo(octave))),
    sample('_bucket{le="+Inf"}', figure.count),
    sample('_sum', figure.sum / 1000),
    sample('_count', figure.count),
  ]
  return text(samples, 'histogram')
}

function escaped(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')
}
