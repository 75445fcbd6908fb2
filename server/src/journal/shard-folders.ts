/** With `--shards`, each shard has a folder of its own in the journal folder. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ENDED_NAME } from './ended-journal-files.ts'
import { ASIDE, BESIDE, ENDED_LEVEL, ENDING, LEVEL, SHARD_FOLDER } from './file-names.ts'
import { type Disk, REAL_DISK } from './file-system.ts'
import { chooseJournal, type StoppedRoom } from './journal-store.ts'
import { reclaimJournals } from './reclaim-lent-journals.ts'
import { readRestartFile } from './restart-file.ts'
import { settleLevel } from './settle-level.ts'

interface JournalPaths {
  readonly journal: string
  readonly level: string
}

export function journalFolder(dir: string, number: number): string {
  return join(dir, `shard-${number}`)
}

/** The names of the other shards' folders. */
export function siblingsOf(folder: string, disk: Disk): string[] {
  return disk.readdirSync(dirname(folder)).filter((name) => SHARD_FOLDER.test(name) && name !== basename(folder))
}

export function hasJournals(folder: string, disk: Disk): boolean {
  return disk.readdirSync(folder).some((file) => file.endsWith(ENDING))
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
  for (const { folder, heir } of moves) moveJournals(folder, heir)
}

/** Moves all journals into another folder. No process may write to either. */
export function moveJournals(folder: string, heir: string): void {
  for (const place of [folder, heir]) if (existsSync(place)) reclaimJournals(REAL_DISK, place)
  for (const name of readdirSync(folder)) {
    if (name.endsWith(BESIDE)) rmSync(join(folder, name))
    if (name.endsWith(ENDING)) settleLevel(REAL_DISK, join(folder, name.slice(0, -ENDING.length)))
    const level = levelOf(name)
    if (level === undefined) continue
    const pathsIn = (place: string) => ({ journal: join(place, name), level: join(place, level) })
    mkdirSync(heir, { recursive: true, mode: 0o700 })
    moveIfBetter(pathsIn(folder), pathsIn(heir))
  }
}

/** The name of a journal's level file. Undefined for other files. */
function levelOf(name: string): string | undefined {
  if (ENDED_NAME.test(name)) return name + ENDED_LEVEL
  const suffix = ['', ASIDE].find((one) => name.endsWith(ENDING + one))
  return suffix === undefined ? undefined : name.slice(0, -(ENDING + suffix).length) + LEVEL + suffix
}

function moveIfBetter(from: JournalPaths, to: JournalPaths): void {
  if (existsSync(to.journal)) {
    const [staying, moving] = [read(to), read(from)]
    if (chooseJournal(staying, moving) === staying) return discard(from, moving !== undefined)
    discard(to, staying !== undefined)
  }
  move(from, to)
}

/** If the process dies in between, the next start moves the journal to its level. */
function move(from: JournalPaths, to: JournalPaths): void {
  if (existsSync(from.level)) moveFile(from.level, to.level)
  moveFile(from.journal, to.journal)
}

function moveFile(from: string, to: string): void {
  try {
    renameSync(from, to)
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'EXDEV')) throw error
    // The folders are on two disks. The next start deletes half a copy, because of its ending.
    copyFileSync(from, to + BESIDE)
    renameSync(to + BESIDE, to)
    rmSync(from)
  }
}

/** A journal that cannot be read may be the newer one, so it is kept for the operator. */
function discard({ journal, level }: JournalPaths, isReadable: boolean): void {
  if (!isReadable && journal.endsWith(ENDING))
    move({ journal, level }, { journal: journal + ASIDE, level: level + ASIDE })
  else for (const path of [journal, level]) rmSync(path, { force: true })
}

function read({ journal, level }: JournalPaths): StoppedRoom | undefined {
  const bytesOf = (path: string) => new Uint8Array(readFileSync(path))
  const file = readRestartFile(bytesOf(journal), existsSync(level) ? bytesOf(level) : undefined)
  return file && { id: journal, ...file }
}
