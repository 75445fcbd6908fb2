/** With `--shards`, each shard has a folder of its own in the journal folder. */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Disk } from './file-system.ts'

export function journalFolder(dir: string, number: number): string {
  return join(dir, `shard-${number}`)
}

/** The names of the other shards' folders that have journals. */
export function siblingsOf(folder: string, disk: Disk): string[] {
  const dir = dirname(folder)
  return disk
    .readdirSync(dir)
    .filter((name) => /^shard-\d+$/.test(name) && name !== basename(folder))
    .filter((name) => disk.readdirSync(join(dir, name)).some((file) => file.endsWith('.journal')))
}

/**
 * Moves journals into the folders of the shards that are about to start, because the previous run may have had a different
 * shard count. Pass 0 for a single server. If two folders hold a file for the same room, this keeps the newer one.
 */
export function gatherJournals(dir: string, shards: number): void {
  if (!existsSync(dir)) return
  const numbers = readdirSync(dir).map((name) => Number(/^shard-(\d+)$/.exec(name)?.[1] ?? 0))
  const heirOf = (number: number) => (shards === 0 ? dir : journalFolder(dir, ((number - 1) % shards) + 1))
  const moves = numbers
    .filter((number) => number > shards)
    .map((number) => ({ folder: journalFolder(dir, number), heir: heirOf(number) }))
  if (shards > 0) moves.push({ folder: dir, heir: heirOf(1) })
  for (const { folder, heir } of moves) {
    for (const file of readdirSync(folder).filter((name) => /\.(journal|level)\b/.test(name))) {
      const [from, to] = [join(folder, file), join(heir, file)]
      mkdirSync(heir, { recursive: true, mode: 0o700 })
      if (existsSync(to) && statSync(to).mtimeMs > statSync(from).mtimeMs) rmSync(from)
      else renameSync(from, to)
    }
  }
}
