/** Up to edition 3, a match continues without its journal when a write fails. It must then never resume from that file. */
import type { Disk } from '../file-system.ts'

/** Returns false if the file could still resume. An empty file needs no space, and tells the next process what is lost. */
export async function emptyJournal(disk: Disk, path: string): Promise<boolean> {
  try {
    await disk.truncate(path).catch(() => disk.rm(path, { force: true }))
    return true
  } catch (error) {
    // No match resumes from a path that is not a file.
    return error instanceof Error && 'code' in error && /EISDIR|ENOTDIR/.test(String(error.code))
  }
}

export function isEmptyFile(disk: Disk, path: string): boolean {
  try {
    return disk.readFileSync(path).length === 0
  } catch {
    return false
  }
}
