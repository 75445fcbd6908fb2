/** Cleans up after a process that has died while it replaced a journal and its level. */

import { ENDING, LEVEL, NEXT_LEVEL } from './file-names.ts'
import type { Disk } from './file-system.ts'
import { readRestartFile } from './restart-file.ts'

/** Puts the next level in place if it fits the journal. `base` is the journal's path without its ending. */
export function settleLevel(disk: Disk, base: string): void {
  const path = base + NEXT_LEVEL
  const read = (file: string) => new Uint8Array(disk.readFileSync(file))
  try {
    const fits = disk.existsSync(path) && readRestartFile(read(base + ENDING), read(path)) !== undefined
    if (fits) disk.renameSync(path, base + LEVEL)
  } catch (error) {
    // A sibling may have been faster.
    if (disk.existsSync(path)) throw error
  }
}
