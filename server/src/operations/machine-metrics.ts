/** Metrics of the container's memory, and of the disks that the server writes to. */
import fs from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import pTimeout from 'p-timeout'
import { memoryLimitsReader } from '../platform/container-limits.ts'
import type { Metric } from './prometheus-format.ts'

/** The paths that the server writes to, by what they store. */
export type StoragePaths = Readonly<Record<string, string | undefined>>

/** A disk that hangs must not hold back the other metrics, so its last figures count after this time. */
const DISK_MS = 500

export class MachineMetrics {
  #memory: ReturnType<typeof memoryLimitsReader> | undefined
  readonly #free = new Map<string, number>()
  readonly #size = new Map<string, number>()
  #measuring: Promise<void> | undefined

  async read(paths: StoragePaths = {}): Promise<Metric[]> {
    this.#measuring ??= this.#measureDisks(paths).finally(() => {
      this.#measuring = undefined
    })
    await pTimeout(this.#measuring, { milliseconds: DISK_MS, message: false })
    this.#memory ??= memoryLimitsReader()
    const [{ limitBytes, usedBytes }] = this.#memory()
    return [
      ['tickmesh_memory_limit_bytes', 'Memory of the container, or else of the machine.', limitBytes],
      ['tickmesh_memory_used_bytes', 'What all processes use of that memory, without the page cache.', usedBytes],
      ['tickmesh_disk_free_bytes', 'Free space on the disk, by what the server stores there.', this.#free, 'use'],
      ['tickmesh_disk_size_bytes', 'Size of the disk, by what the server stores there.', this.#size, 'use'],
    ]
  }

  async #measureDisks(paths: StoragePaths): Promise<void> {
    for (const [use, path] of Object.entries(paths)) {
      const disk = path === undefined ? undefined : await diskOf(resolve(path))
      if (disk === undefined) continue
      this.#free.set(use, disk.bavail * disk.bsize)
      this.#size.set(use, disk.blocks * disk.bsize)
    }
  }
}

/** A folder may be created only with its first file. */
async function diskOf(path: string): Promise<{ bavail: number; blocks: number; bsize: number } | undefined> {
  return fs
    .statfs?.(path)
    .catch(({ code }) => (code === 'ENOENT' && dirname(path) !== path ? diskOf(dirname(path)) : undefined))
}
