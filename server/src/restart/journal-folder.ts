/** Opens a single server's journal folder. Its file `server` has the volume's id and the crash note, and is the lock. */

import { randomUUID } from 'node:crypto'
import { closeSync, constants, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { CLUSTER_EVENTS, type NoteEvent } from '../cluster/cluster-events.ts'
import { RestartJournals } from '../cluster/net/restart-journals.ts'
import { ownFile } from '../database/file-socket.ts'
import type { Log } from '../log/log-line.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { CrashGuard, type CrashNote } from './crash-guard.ts'
import { gatherJournals } from './shard-folders.ts'

export interface JournalFolder {
  readonly volume: string
  readonly journals: RestartJournals
  readonly crashes: CrashGuard
  close(): Promise<void>
}

/** Throws if the folder cannot be used, or if another server uses it. */
export async function openJournalFolder(dir: string, timer: TickTimer, log: Log): Promise<JournalFolder> {
  mkdirSync(dir, { recursive: true, mode: 0o700 })
  const path = join(dir, 'server')
  const file = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600)
  let unlock = () => {}
  const release = (): void => {
    unlock()
    closeSync(file)
  }
  try {
    unlock = await ownFile(path, (socket) => socket.destroy(), 'another server uses it')
    // Each note overwrites the first line in place, so it needs no more disk space.
    const [, volume = randomUUID(), crashes = 0, room] = /^(\S+) (\d+) (\S+)?\n/.exec(readFileSync(file, 'utf8')) ?? []
    const write = (note: CrashNote): void => {
      try {
        writeSync(file, `${volume} ${note.crashes} ${note.room ?? ''}\n`, 0)
      } catch {
        // The journals fail on this disk, too, and log the cause.
      }
    }
    const found = { crashes: Number(crashes), room }
    write(found)
    gatherJournals(dir, 0)
    const note: NoteEvent = (event, message) => log({ level: CLUSTER_EVENTS[event], event, message })
    const journals = new RestartJournals(dir, note, true)
    return {
      volume,
      journals,
      crashes: new CrashGuard(found, write, timer),
      close: () => journals.close().then(release),
    }
  } catch (error) {
    release()
    throw error
  }
}
