/**
 * Reads a folder of 0.7.0 or 0.8.0. Their stop gave an `.ended` file its room's journal name, so that a rollback to 0.6.0
 * could finish the match. An empty file marks the loan.
 */

import { join } from 'node:path'
import { ASIDE, ENDED_LEVEL, ENDING } from './file-names.ts'
import type { Disk } from './file-system.ts'
import { endedName } from './owner-epoch.ts'
import { readRestartFile } from './restart-file.ts'

const MARKER = /^((.+)\.\d+-\d+-\d+\.ended)-lent$/

/** Undoes the loans, also of a journal that 0.6.0 has refused and set aside since. */
export function reclaimJournals(disk: Disk, dir: string): void {
  for (const marker of disk.readdirSync(dir)) {
    const [, name, id] = MARKER.exec(marker) ?? []
    if (name === undefined || id === undefined) continue
    try {
      const level = bytesOf(disk, join(dir, name + ENDED_LEVEL))
      for (const path of [join(dir, id + ENDING), join(dir, id + ENDING + ASIDE)]) {
        const bytes = bytesOf(disk, path)
        const file = bytes && readRestartFile(bytes, level)
        if (file !== undefined && endedName(id, file.epoch) === name) disk.renameSync(path, join(dir, name))
      }
      disk.rmSync(join(dir, marker), { force: true, recursive: true })
    } catch {
      // A sibling was quicker, or the disk fails. The match can also be finished under its lent name.
    }
  }
}

function bytesOf(disk: Disk, path: string): Uint8Array | undefined {
  return disk.existsSync(path) ? new Uint8Array(disk.readFileSync(path)) : undefined
}
