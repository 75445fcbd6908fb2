/** Reads V8's limit for long-lived objects, at which it aborts the process, and what counts against that limit. */

import { totalmem } from 'node:os'
import { constants, PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8'
import { otherRuntime } from './detect-js-runtime.ts'
import type { HeapGauge } from './memory-limits.ts'

const MB = 2 ** 20
/** The old generation's share of V8's default heap limit. The young generation adds up to 3/32 to it. */
const DEFAULT_OLD_SHARE = 32 / 35
const SEMI_SPACES = 3

/**
 * V8 reports only the sum of both generations, but a young generation of up to 192 MB is of no use to objects that stay.
 * Later flags override earlier ones.
 */
export function oldGenerationBytes(
  heapBytes = getHeapStatistics().heap_size_limit,
  flags = `${process.env.NODE_OPTIONS ?? ''} ${process.execArgv.join(' ')}`,
  memoryBytes = Math.min(totalmem(), process.constrainedMemory() || totalmem()),
): number {
  const flag = (name: string): number =>
    Number([...flags.replaceAll('_', '-').matchAll(new RegExp(`--${name}[= ]([\\d.]+)`, 'g'))].at(-1)?.[1] ?? 0)
  const setBytes = (flag('max-old-space-size-percentage') / 100) * memoryBytes || flag('max-old-space-size') * MB
  if (setBytes > 0 && setBytes < heapBytes) return setBytes
  // V8 rounds a semi-space up to a power of two.
  const youngBytes = SEMI_SPACES * MB * 2 ** Math.ceil(Math.log2(flag('max-semi-space-size')))
  return youngBytes > 0 && youngBytes < heapBytes ? heapBytes - youngBytes : DEFAULT_OLD_SHARE * heapBytes
}

let gauge: HeapGauge | undefined

/** All servers of a process share one gauge. Other runtimes only imitate V8's statistics, and get none. */
export function heapGauge(): HeapGauge | undefined {
  if (gauge !== undefined || otherRuntime() !== undefined) return gauge
  const usedBytes = () => getHeapStatistics().used_heap_size
  const made = { limitBytes: oldGenerationBytes(), collections: 0, survivingBytes: usedOldBytes(), usedBytes }
  new PerformanceObserver((list) => {
    if (!list.getEntries().some(isFullCollection)) return
    made.collections++
    made.survivingBytes = usedOldBytes()
  }).observe({ entryTypes: ['gc'] })
  gauge = made
  return gauge
}

function isFullCollection({ detail }: { readonly entryType: string; readonly detail?: unknown }): boolean {
  return Reflect.get(Object(detail), 'kind') === constants.NODE_PERFORMANCE_GC_MAJOR
}

function usedOldBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !space_name.startsWith('new_'))
  return spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0)
}
