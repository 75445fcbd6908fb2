/** Connects a server's headroom with the real process and its container. */
import { rename, writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import vm from 'node:vm'
import { NetError } from '@tickmesh/shared'
import type { HostOptions } from './host/host-options.ts'
import type { Log } from './log/log-line.ts'
import { cpuLimit, memoryLimitsReader, readText } from './platform/container-limits.ts'
import { otherRuntime } from './platform/detect-js-runtime.ts'
import { heapGauge } from './platform/heap-limit.ts'
import { journalDirOf } from './settings/journal-dir.ts'
import type { InnerOptions } from './settings/serve-options.ts'
import { DEFAULT_MEMORY_SHARE, MemoryHeadroom, type MemoryOptions } from './tick/memory-headroom.ts'

const NOTE_FILE = 'room-bytes'
/** The note is written again when the size has changed by this share, or by 1 MB if that is more. */
const NOTED_CHANGE = 0.125

export function measureHeadroom(options: InnerOptions, log: Log): Pick<HostOptions, 'memory' | 'cpuMsPerCore'> {
  const { maxMemoryShare: share = DEFAULT_MEMORY_SHARE } = options
  if (!(share >= 0.1 && share <= 1))
    throw new NetError('BAD_ARGUMENT', `maxMemoryShare is ${share}.`, 'Use a share from 0.1 to 1.')
  const processes = options.sharedPort?.shards ?? 1
  const cpuMsPerCore = cpuReader(processes)
  if (share === 1) return { cpuMsPerCore }
  const [container, dir] = [memoryLimitsReader(), journalDirOf(options)]
  const memory = new MemoryHeadroom({
    share,
    historyMs: options.spectators?.maxDelayMs,
    processes,
    log,
    nowMs: () => performance.now(),
    read: () => ({ residentBytes: process.memoryUsage.rss(), limits: container() }),
    heap: heapGauge(),
    collect,
    sizeNote: dir === undefined ? undefined : sizeNote(join(dir, NOTE_FILE)),
  })
  return { cpuMsPerCore, memory }
}

function cpuReader(processes: number): () => number {
  const all = Math.min(availableParallelism(), cpuLimit() ?? Number.POSITIVE_INFINITY)
  // If there are more shards than cores, a busy one may still use the core of an idle one.
  const cores = Math.max(all / processes, Math.min(1, all))
  return () => {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1_000 / cores
  }
}

/** An eager measurement starts an incremental collection. `gc()` needs a flag, and would stop the ticks until it is done. */
function collect(): void {
  if (otherRuntime() !== undefined) return
  const { emitWarning } = process
  // Node warns that the function is experimental, which an operator can do nothing about.
  process.emitWarning = () => {}
  try {
    vm.measureMemory({ execution: 'eager' }).catch(() => {})
  } finally {
    process.emitWarning = emitWarning
  }
}

function sizeNote(path: string): MemoryOptions['sizeNote'] {
  let noted = Math.max(0, Number.parseInt(readText(path) ?? '', 10) || 0)
  let isWriting = false
  const write = async (bytes: number): Promise<void> => {
    if (isWriting || Math.abs(bytes - noted) <= Math.max(2 ** 20, NOTED_CHANGE * noted)) return
    noted = Math.round(bytes)
    isWriting = true
    // The journals in the same folder report a disk that fails.
    await writeFile(`${path}-next`, `${noted}\n`)
      .then(() => rename(`${path}-next`, path))
      .catch(() => {})
    isWriting = false
  }
  return { bytes: noted, write: (bytes) => void write(bytes) }
}
