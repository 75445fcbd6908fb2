/** Measures whether a bench's own clients are the bottleneck. */
import { performance } from 'node:perf_hooks'

/** Clients in a busier process send their inputs late, so the server gets less load than it seems. */
export const MAX_BUSY_SHARE = 0.95

/** Returns a function that says for which share of the time since now this process's event loop has been busy. */
export function busyMeter(): () => number {
  const since = performance.eventLoopUtilization()
  return () => performance.eventLoopUtilization(since).utilization
}

/** Returns why a measurement is invalid, or undefined if the clients kept up. */
export function clientsProblem(busyShare: number, maxShare = MAX_BUSY_SHARE): string | undefined {
  if (busyShare <= maxShare) return undefined
  return `the bench's clients are the bottleneck, busy for ${Math.ceil(100 * busyShare)} % of the time`
}
