/** Reads how much memory and CPU time the container allows, or else the machine. */

import { readFileSync } from 'node:fs'
import { freemem, totalmem } from 'node:os'
import { otherRuntime } from './detect-js-runtime.ts'
import type { MemoryLimit, MemoryLimits } from './memory-limits.ts'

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
const VERSION_2 = {
  root: ROOT,
  line: /^0::(\/.*)$/m,
  limit: 'max',
  soft: 'high',
  usage: 'current',
  mapped: 'file_mapped',
  sum: '',
}
const VERSION_1 = {
  root: `${ROOT}/memory`,
  line: /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(\/.*)$/m,
  limit: 'limit_in_bytes',
  soft: 'soft_limit_in_bytes',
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

interface Group {
  readonly folder: string
  readonly names: typeof VERSION_2
}

/**
 * Returns a function that reads each limit with its own usage: a parent group also holds other containers. Soft limits
 * are left out, because the kernel kills no process at them. The machine counts if no other limit does.
 */
export function memoryLimitsReader(read = readText): () => MemoryLimits {
  const groups = [VERSION_2, VERSION_1]
    .flatMap((names) => Array.from(groupsOf(read, names), (folder) => ({ folder, names })))
    .filter(({ folder, names }) => read(`${folder}/memory.${names.limit}`) !== undefined)
  const setting = ({ folder, names }: Group, kind: 'limit' | 'soft') => Number(read(`${folder}/memory.${names[kind]}`))
  const [own] = groups
  // Version 1 also tells the smallest limit of all parents, even of those that a container cannot see.
  const inheritedBytes = () => statsOf(read, own?.folder)('hierarchical_memory_limit')
  const inherits = own?.names === VERSION_1 && isLimit(inheritedBytes())
  return () => {
    const limits = groups.flatMap((group) =>
      limitOfGroup(read, group, group === own ? 'the container' : 'a parent cgroup', setting(group, 'limit')),
    )
    const isTighter = (bytes: number) => isLimit(bytes) && limits.every(({ limitBytes }) => bytes < limitBytes)
    // A hidden parent's usage is unknown, and at least that of the process's own group.
    const inherited = inherits ? inheritedBytes() : 0
    if (own && isTighter(inherited)) limits.push(...limitOfGroup(read, own, 'a parent cgroup', inherited))
    // Node reports the lower of a group's hard and soft limit, or a limit that has no files here.
    const reported = process.constrainedMemory()
    if (isTighter(reported) && groups.every((group) => setting(group, 'soft') !== reported))
      limits.push(reportedLimit('the container', reported, () => process.availableMemory()))
    const [smallest = reportedLimit('the machine', totalmem(), freemem), ...others] = limits.sort(
      (a, b) => a.limitBytes - b.limitBytes,
    )
    return [smallest, ...others]
  }
}

/** No limit reads as `max`, as 0, or as a number that is larger than any memory. */
function isLimit(bytes: number): boolean {
  return bytes > 0 && bytes < totalmem()
}

/** Node's `availableMemory` counts a group's page cache as used, and journals soon fill that. */
function limitOfGroup(read: ReadText, { folder, names }: Group, name: string, limitBytes: number): MemoryLimit[] {
  if (!isLimit(limitBytes)) return []
  const usage = Number(read(`${folder}/memory.${names.usage}`))
  if (!(usage > 0)) return []
  const stats = statsOf(read, folder)
  const bytesOf = (counter: string) => stats(names.sum + counter)
  // Mapped files are the running code. The kernel could drop them, but the ticks would then wait for the disk.
  const cache = Math.max(0, bytesOf('active_file') + bytesOf('inactive_file') - bytesOf(names.mapped))
  return [{ name, limitBytes, usedBytes: Math.max(0, usage - cache - bytesOf('slab_reclaimable')) }]
}

/** A counter that the group lacks reads as 0. */
function statsOf(read: ReadText, folder: string | undefined): (counter: string) => number {
  const stat = `\n${read(`${folder}/memory.stat`) ?? ''}`
  return (counter) => {
    const at = stat.indexOf(`\n${counter} `)
    return at < 0 ? 0 : Number.parseInt(stat.slice(at + counter.length + 2), 10)
  }
}

function reportedLimit(name: string, limitBytes: number, freeBytes: () => number): MemoryLimit {
  // Other systems swap instead of killing, and they or other runtimes may count caches as used.
  const isExact = process.platform === 'linux' && otherRuntime() === undefined
  return { name, limitBytes, usedBytes: isExact ? Math.max(0, limitBytes - freeBytes()) : process.memoryUsage.rss() }
}
