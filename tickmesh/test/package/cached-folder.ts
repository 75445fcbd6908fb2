/** Folders that take long to fill. All tests of a checkout share them, also across runs, until the package changes. */
import { existsSync } from 'node:fs'
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as pass } from 'node:timers/promises'
import { hashOfFiles, sourcePaths } from '../../../scripts/rigs/checkout.ts'
import { repository } from './commands.ts'

const CACHE = join(repository, 'node_modules', '.cache', 'tickmesh-packed')
/** The package has no tests but those of the starters. */
const NOT_PACKED = /^(?!examples\/starters\/)(.*\/)?test\//
const SQLITE_BUSY = 5

let hash: string | undefined

/** Only one process runs `fill`, and the others wait for it. The folder is renamed afterwards. */
export async function cachedFolder(name: string, fill: (folder: string) => Promise<unknown>): Promise<string> {
  hash ??= hashOfFiles(
    repository,
    sourcePaths(repository).filter((path) => !NOT_PACKED.test(path)),
  )
  const folder = join(CACHE, `${hash}-${name}`)
  if (existsSync(folder)) return folder
  await mkdir(CACHE, { recursive: true })
  for (const other of await readdir(CACHE))
    if (!other.startsWith(hash)) await rm(join(CACHE, other), { recursive: true, force: true })
  // Unlike a plain lock file, SQLite's lock ends with a process that is killed.
  const lock = new DatabaseSync(`${folder}.lock`)
  try {
    while (!tryToLock(lock)) await pass(250)
    if (existsSync(folder)) return folder
    const unfinished = `${folder}-unfinished`
    await rm(unfinished, { recursive: true, force: true })
    await mkdir(unfinished)
    await fill(unfinished)
    await rename(unfinished, folder)
    return folder
  } finally {
    lock.close()
  }
}

function tryToLock(lock: DatabaseSync): boolean {
  try {
    lock.exec('BEGIN EXCLUSIVE')
    return true
  } catch (error) {
    if (error instanceof Error && 'errcode' in error && error.errcode === SQLITE_BUSY) return false
    throw error
  }
}
