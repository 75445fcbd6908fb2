/** Kills a process at a write to its disk, cuts the disk's power, and restores older copies of it. */
import type { SavedMembership } from '@tickmesh/server/cluster'
import type { SeededRandom } from '@tickmesh/shared'
import type { CrashNote } from '../../../server/src/journal/crash-loop-guard.ts'
import type { DiskFiles } from './sim-disk.ts'

/** How `SimDisk` names the steps of a write. Each is drawn equally often, although most writes only append. */
const STEPS = ['empty', 'write', 'rename'] as const
const MAX_BACKUPS = 3
const FATES = ['whole', 'cut', 'cut', 'older', 'older', 'empty'] as const

/** A restore or a power cut may lose much, which would hide other losses. So only two seeds in five have any. */
export const hasRestores = (seed: number): boolean => seed % 5 < 2
/** Only one seed in five has crash loops, because they take much of a run's time. */
export const hasCrashLoops = (seed: number): boolean => seed % 5 === 2

export class DiskFaults {
  readonly files: DiskFiles
  /** What a real server keeps in its file `server`. */
  crashNote: CrashNote = { crashes: 0 }
  /**
   * What the shard has stored on disk about the cluster's members. It survives a crash. The shard writes it before it
   * answers a vote on a new list of members.
   */
  membership: SavedMembership | undefined
  /** The machine cannot start before this time. */
  mountsAtMs = 0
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

  /**
   * Loses writes that were not synced, which journals never are. Each file stays, loses its end or all its bytes, or goes back
   * to the last backup. So a new file may vanish, and a deleted one may return. Call this while no process uses the disk.
   */
  cutPower(random: SeededRandom): void {
    const before: DiskFiles = structuredClone(this.#backups.at(-1) ?? new Map())
    for (const key of new Set([...this.files.keys(), ...before.keys()])) {
      const [now = {}, old = {}] = [this.files.get(key), before.get(key)]
      const left = Object.keys({ ...now, ...old }).flatMap((ending) => {
        const fate = FATES[random.int(0, FATES.length - 1)]
        const file = (fate === 'older' ? old : now)[ending]
        if (file === undefined) return []
        const bytes = Buffer.concat(file.chunks)
        const share = fate === 'empty' ? 0 : fate === 'cut' ? Math.sqrt(random.next()) : 1
        const chunks = [new Uint8Array(bytes.subarray(0, share * bytes.length))]
        return [[ending, { ...file, chunks }] as const]
      })
      if (left.length === 0) this.files.delete(key)
      else this.files.set(key, Object.fromEntries(left))
    }
  }

  /** Call this while no process uses the disk. Without a backup, the disk becomes empty. */
  restore(random: SeededRandom): void {
    const backup = this.#backups[Math.floor(random.next() * this.#backups.length)]
    this.files.clear()
    for (const [key, entry] of backup ?? []) this.files.set(key, structuredClone(entry))
  }
}
