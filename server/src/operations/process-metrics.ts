/**
 * Metrics of the server's process, under the names that dashboards for Node expect. The first request for metrics
 * starts to sample the event loop's delay, every 20 ms. The default metrics of prom-client are not used, because they
 * cannot be stopped.
 */
import { type IntervalHistogram, monitorEventLoopDelay, performance } from 'node:perf_hooks'

const SAMPLE_MS = 20
const NANOSECONDS = 1e9

export const PROCESS_METRICS: readonly (readonly [
  name: string,
  help: string,
  read: (measured: ProcessMetrics) => number,
])[] = [
  ['process_cpu_seconds_total', 'CPU time, user and system.', cpuSeconds],
  ['process_start_time_seconds', 'When the process started, in Unix time.', () => performance.timeOrigin / 1000],
  ['process_resident_memory_bytes', 'Resident memory of the process.', () => process.memoryUsage.rss()],
  ['nodejs_heap_size_used_bytes', 'Heap memory in use.', () => process.memoryUsage().heapUsed],
  ['nodejs_heap_size_total_bytes', 'Total size of the heap.', () => process.memoryUsage().heapTotal],
  [
    'nodejs_external_memory_bytes',
    'Memory outside the heap that belongs to JavaScript objects.',
    () => process.memoryUsage().external,
  ],
  [
    'nodejs_eventloop_lag_p50_seconds',
    'Median delay of the event loop since the last request for metrics.',
    ({ delays }) => delays.p50,
  ],
  [
    'nodejs_eventloop_lag_p99_seconds',
    '99th percentile of the delay of the event loop since the last request for metrics.',
    ({ delays }) => delays.p99,
  ],
  [
    'nodejs_eventloop_lag_max_seconds',
    'Greatest delay of the event loop since the last request for metrics.',
    ({ delays }) => delays.max,
  ],
  [
    'nodejs_eventloop_utilization_ratio',
    'Share of the time since the last request for metrics in which the event loop was busy.',
    ({ utilization }) => utilization,
  ],
]

/** Measures the event loop between two requests for metrics. */
export class ProcessMetrics {
  utilization = 0
  /** In seconds. */
  delays = { p50: 0, p99: 0, max: 0 }
  private histogram: IntervalHistogram | undefined
  private before = performance.eventLoopUtilization()

  update(): void {
    const now = performance.eventLoopUtilization()
    this.utilization = performance.eventLoopUtilization(now, this.before).utilization
    this.before = now
    if (this.histogram === undefined) {
      this.histogram = monitorEventLoopDelay({ resolution: SAMPLE_MS })
      this.histogram.enable()
      return
    }
    this.delays = { p50: delay(this.histogram, 50), p99: delay(this.histogram, 99), max: delay(this.histogram, 100) }
    this.histogram.reset()
  }

  stop(): void {
    this.histogram?.disable()
    this.histogram = undefined
  }
}

/** The histogram includes the sampling interval, so that is subtracted. */
function delay(histogram: IntervalHistogram, percentile: number): number {
  if (histogram.count === 0) return 0
  return Math.max(0, histogram.percentile(percentile) / NANOSECONDS - SAMPLE_MS / 1000)
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}
