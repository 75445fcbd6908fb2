/** A supervisor or a shard takes the same lock on the journal folder as a single server, so that two servers never share it. */
import { appendFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { ownFile } from '@tickmesh/server/internal'

/** Holds the lock until the process ends. Rejects if the folder is read-only or in use. */
export async function lockJournals(dir: string): Promise<void> {
  process.once('exit', await lock(dir))
}

/** Holds the lock only while `work` runs. */
export async function whileLocked(dir: string, work: () => void): Promise<void> {
  const release = await lock(dir)
  try {
    work()
  } finally {
    release()
  }
}

async function lock(dir: string): Promise<() => void> {
  const file = join(dir, 'server')
  mkdirSync(dir, { recursive: true, mode: 0o700 })
  appendFileSync(file, '', { mode: 0o600 })
  return await ownFile(file, (socket) => socket.destroy(), 'another server uses it')
}
