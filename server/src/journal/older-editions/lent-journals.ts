/**
 * Releases up to 0.6.0 ignore `.ended` files. So that a rollback finishes such a match, a stop lends it its room's journal
 * name, if that is free. An empty file marks the loan, and a later release undoes it before it reads the folder.
 */

import { join } from 'node:path'
import { ASIDE, ENDED_LEVEL, ENDING, LENT, LEVEL } from '../file-names.ts'
import type { Disk } from '../file-system.ts'
import { endedName } from '../owner-epoch.ts'
import { readRestartFile } from '../restart-file.ts'

const MARKER = /^((.+)\.\d+-\d+-\d+\.ended)-lent$/

/** `base` is the room's path without an ending. If the disk fails, the file waits for a later release. */
export async function lendJournal(disk: Disk, path: string, base: string): Promise<void> {
  await disk.writeFile(path + LENT, new Uint8Array(0), { mode: 0o600 })
  if (disk.existsSync(base + ENDING)) return
  const level = bytesOf(disk, path + ENDED_LEVEL)
  if (level !== undefined) await disk.writeFile(base + LEVEL, level, { mode: 0o600 })
  await disk.rename(path, base + ENDING)
}

/** Also takes back a journal that an older release has refused. */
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
