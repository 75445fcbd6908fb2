/** Reads how much memory and CPU time the container allows, or else the machine. */

import { readFileSync } from 'node:fs'
import { freemem, totalmem } from 'node:os'
import { otherRuntime } from './detect-js-runtime.ts'

/** Returns the text of a file, or undefined if it cannot be read. */
export type ReadText = (path: string) => string | undefined

export const readText: ReadText = (path) => {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}

const ROOT = '/sys/fs/cgroup'
const VERSION_2 = { root: ROOT, line: /^0::(\/.*)$/m, limit: 'max', usage: 'current', mapped: 'file_mapped', sum: '' }
const VERSION_1 = {
  root: `${ROOT}/memory`,
  line: /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(\/.*)$/m,
  limit: 'limit_in_bytes',
  usage: 'usage_in_bytes',
  mapped: 'mapped_file',
  sum: 'total_',
}

/** The folders of this process's control group, and of those around it. */
function* groupsOf(read: ReadText, { root, line }: typeof VERSION_2): Iterable<string> {
  const [, own = '/'] = line.exec(read('/proc/self/cgroup') ?? '') ?? []
  for (let group = own.replace(/\/+$/, ''); group !== ''; group = group.slice(0, group.lastIndexOf('/')))
    yield root + group
  yield root
}

/** The number of cores that may be used; undefined if there are no control groups. */
export function cpuLimit(read = readText): number | undefined {
  const quotas = [...groupsOf(read, VERSION_2)].flatMap((group) => {
    const [quota = '', period = ''] = (read(`${group}/cpu.max`) ?? '').trim().split(' ')
    return period === '' ? [] : coresOf(quota, period)
  })
  if (quotas.length > 0) return Math.min(...quotas)
  const [quota, period] = ['quota', 'period'].map((name) => read(`${ROOT}/cpu/cpu.cfs_${name}_us`))
  return quota === undefined || period === undefined ? undefined : coresOf(quota, period)
}

function coresOf(quota: string, period: string): number {
  const cores = Number(quota) / Number(period)
  return cores > 0 ? cores : Number.POSITIVE_INFINITY
}

export interface ContainerMemory {
  readonly limitBytes: number
  /** What all its processes use, without the caches that the kernel drops before it kills one. */
  readonly usedBytes: number
}

/** Finds the tightest limit, and returns a function that reads the memory within it. */
export function memoryReader(read = readText): () => ContainerMemory {
  const [tightest] = [VERSION_2, VERSION_1]
    .flatMap((names) =>
      [...groupsOf(read, names)].map((group) => ({
        group,
        names,
        bytes: Number(read(`${group}/memory.${names.limit}`)),
      })),
    )
    .filter(({ bytes }) => bytes > 0 && bytes < totalmem())
    .sort((a, b) => a.bytes - b.bytes)
  const reported = reportedMemory()
  // Node may report a group's soft limit, at which no process is killed. Any other lower limit counts.
  const isSoftLimit = (name: string) => Number(read(`${tightest?.group}/memory.${name}`)) === reported.limitBytes
  if (tightest === undefined) return reportedMemory
  if (reported.limitBytes < tightest.bytes && !['high', 'soft_limit_in_bytes'].some(isSoftLimit)) return reportedMemory
  return () => memoryOfGroup(read, tightest.group, tightest.names) ?? reportedMemory()
}

/** Node's `availableMemory` counts a group's page cache as used, and journals soon fill that. */
function memoryOfGroup(read: ReadText, group: string, names: typeof VERSION_2): ContainerMemory | undefined {
  const limitBytes = Number(read(`${group}/memory.${names.limit}`))
  const usage = Number(read(`${group}/memory.${names.usage}`))
  if (!(limitBytes > 0 && usage > 0)) return undefined
  const stat = `\n${read(`${group}/memory.stat`) ?? ''}`
  const bytesOf = (name: string): number => {
    const start = `\n${names.sum}${name} `
    const at = stat.indexOf(start)
    return at < 0 ? 0 : Number.parseInt(stat.slice(at + start.length), 10)
  }
  // Mapped files are the running code. The kernel could drop them, but the ticks would then wait for the disk.
  const cache = Math.max(0, bytesOf('active_file') + bytesOf('inactive_file') - bytesOf(names.mapped))
  return { limitBytes, usedBytes: Math.max(0, usage - cache - bytesOf('slab_reclaimable')) }
}

function reportedMemory(): ContainerMemory {
  const [limit, total] = [process.constrainedMemory?.() ?? 0, totalmem()]
  // Without a limit, Node reports 0 or a number that is larger than any memory.
  const isLimited = limit > 0 && limit < total
  const limitBytes = isLimited ? limit : total
  // Other systems swap instead of killing, and they or other runtimes may count caches as used.
  if (process.platform !== 'linux' || otherRuntime() !== undefined)
    return { limitBytes, usedBytes: process.memoryUsage.rss() }
  const free = (isLimited ? process.availableMemory?.() : undefined) ?? freemem()
  return { limitBytes, usedBytes: Math.max(0, limitBytes - free) }
}
