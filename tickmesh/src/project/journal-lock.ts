/** A supervisor or a shard takes the same lock on the journal folder as a single server, so that two servers never share it. */
import { appendFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { ownFile } from '@tickmesh/server/internal'

/** Holds the lock until the process ends. Rejects if the folder is read-only or in use. */
export async function lockJournals(dir: string): Promise<void> {
  const file = join(dir, 'server')
  mkdirSync(dir, { recursive: true, mode: 0o700 })
  appendFileSync(file, '', { mode: 0o600 })
  process.once('exit', await ownFile(file, (socket) => socket.destroy(), 'another server uses it'))
}
