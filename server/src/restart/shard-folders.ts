/** With `--shards`, each shard has a folder of its own in the journal folder. */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'

export function journalFolder(dir: string, number: number): string {
  return join(dir, `shard-${number}`)
}

/**
 * Gives the journals of all other processes to the shards 1 to `shards`, which are about to start, or with 0 to a single
 * server. Their number changes with a release, or with the machine. Of two files for one room, the newer file stays.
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
