/** Renames a stored journal, which cannot be read without its level. */
import type { Disk } from './file-system.ts'

type Paths = readonly [from: string, to: string]

/**
 * The level is copied, so that it lies beside the journal whenever this process dies. If that fails, as on a full disk, it
 * is renamed too.
 */
export function moveJournal(disk: Disk, journal: Paths, level: Paths, copyLevel: () => void): void {
  const moves = [journal]
  try {
    copyLevel()
  } catch {
    moves.push(level)
  }
  for (const [from, to] of moves) disk.renameSync(from, to)
}
