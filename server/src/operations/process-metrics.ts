/**
 * Metrics of the server's process, under the names that dashboards for Node expect. The first request for metrics
 * starts to sample the event loop's delay, every 20 ms. The default metrics of `@prometheus-io/client` lack
 * `nodejs_eventloop_utilization_ratio`, and cost an idle process 1 % of a core.
 */

import { type ELDHistogram, monitorEventLoopDelay, performance } from 'node:perf_hooks'
import type { Metric } from './prometheus-format.ts'

const SAMPLE_MS = 20
const NANOSECONDS = 1e9

export class ProcessMetrics {
  private histogram: ELDHistogram | undefined
  private before = performance.eventLoopUtilization()

  /** The figures of the event loop are those since the last call. */
  read(): Metric[] {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, this.before)
    this.before = now
    this.histogram ??= monitorEventLoopDelay({ resolution: SAMPLE_MS })
    const { histogram } = this
    const [p50, p99, max] = [delay(histogram, 50), delay(histogram, 99), delay(histogram, 100)]
    histogram.reset()
    histogram.enable()
    const { user, system } = process.cpuUsage()
    const { rss, heapUsed, heapTotal, external } = process.memoryUsage()
    return [
      ['process_cpu_seconds_total', 'CPU time, user and system.', (user + system) / 1e6],
      ['process_start_time_seconds', 'When the process started, in Unix time.', performance.timeOrigin / 1000],
      ['process_resident_memory_bytes', 'Resident memory of the process.', rss],
      ['nodejs_heap_size_used_bytes', 'Heap memory in use.', heapUsed],
      ['nodejs_heap_size_total_bytes', 'Total size of the heap.', heapTotal],
      ['nodejs_external_memory_bytes', 'Memory outside the heap that belongs to JavaScript objects.', external],
      ['nodejs_eventloop_lag_p50_seconds', 'Median delay of the event loop since the last scrape.', p50],
      [
        'nodejs_eventloop_lag_p99_seconds',
        '99th percentile of the delay of the event loop since the last scrape.',
        p99,
      ],
      ['nodejs_eventloop_lag_max_seconds', 'Greatest delay of the event loop since the last scrape.', max],
      [
        'nodejs_eventloop_utilization_ratio',
        'Share of the time since the last scrape in which the event loop was busy.',
        utilization,
      ],
    ]
  }

  stop(): void {
    this.histogram?.disable()
    this.histogram = undefined
  }
}

/** The histogram includes the sampling interval, so that is subtracted. */
function delay(histogram: ELDHistogram, percentile: number): number {
  if (histogram.count === 0) return 0
  return Math.max(0, histogram.percentile(percentile) / NANOSECONDS - SAMPLE_MS / 1000)
}
