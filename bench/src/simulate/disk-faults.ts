/** Kills a process at a write to its disk, and restores older copies of that disk. */
import type { SeededRandom } from '@tickmesh/shared'
import type { DiskFiles } from './sim-disk.ts'

/** How `SimDisk` names the steps of a write. Each is drawn equally often, although most writes only append. */
const STEPS = ['empty', 'write', 'rename'] as const
const MAX_BACKUPS = 3

/** A restore may lose much, which would hide other losses. So only two seeds in five have any. */
export const hasRestores = (seed: number): boolean => seed % 5 < 2

export class DiskFaults {
  readonly files: DiskFiles
  readonly #backups: DiskFiles[] = []
  #planned: { readonly step: string; kill(what: string): void } | undefined

  constructor(files: DiskFiles = new Map()) {
    this.files = files
  }

  hasJournal(room: string): boolean {
    return this.files.get(room)?.['.journal'] !== undefined
  }

  /** Calls `kill` once, before the next write of a random kind. */
  killAtWrite(random: SeededRandom, kill: (what: string) => void): void {
    this.#planned = { step: STEPS[random.int(0, STEPS.length - 1)] ?? '', kill }
  }

  cancelKill(): void {
    this.#planned = undefined
  }

  readonly beforeWrite = (what: string): void => {
    const planned = this.#planned
    if (planned === undefined || !what.startsWith(planned.step)) return
    this.cancelKill()
    planned.kill(what)
  }

  /** Only the newest backups are kept. */
  backUp(): void {
    if (this.#backups.push(structuredClone(this.files)) > MAX_BACKUPS) this.#backups.shift()
  }

  /** Call this while no process uses the disk. Without a backup, the disk becomes empty. */
  restore(random: SeededRandom): void {
    const backup = this.#backups[Math.floor(random.next() * this.#backups.length)]
    this.files.clear()
    for (const [key, entry] of backup ?? []) this.files.set(key, structuredClone(entry))
  }
}
