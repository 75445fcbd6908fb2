/** Opens a single server's journal folder. Its file `server` is the lock. */
import { CLUSTER_EVENTS, type NoteEvent } from './core/cluster-events.ts'
import { ownFile } from './database/sqlite-lock-socket.ts'
import { CrashCountFile } from './journal/crash-count-file.ts'
import type { CrashLoopGuard } from './journal/crash-loop-guard.ts'
import { RestartJournals } from './journal/restart-journals.ts'
import { gatherJournals } from './journal/shard-folders.ts'
import type { Log } from './log/log-line.ts'
import type { TickTimer } from './tick/tick-timer.ts'

export interface JournalFolder {
  readonly volume: string
  readonly journals: RestartJournals
  readonly crashes: CrashLoopGuard
  /** When this code replaced another in the folder. */
  readonly deployedMs: number | undefined
  close(): Promise<void>
}

/** Throws if the folder cannot be used, or if another server uses it. */
export async function openJournalFolder(
  dir: string,
  timer: TickTimer,
  log: Log,
  codeHash?: string,
): Promise<JournalFolder> {
  const file = new CrashCountFile(dir)
  let unlock = () => {}
  const release = (): void => {
    unlock()
    file.close()
  }
  try {
    unlock = await ownFile(file.path, (socket) => socket.destroy(), 'another server uses it')
    const { volume, crashes } = file.read(timer, codeHash)
    gatherJournals(dir, 0)
    const note: NoteEvent = (event, message) => log({ level: CLUSTER_EVENTS[event], event, message })
    const journals = new RestartJournals(dir, note)
    return { volume, journals, crashes, deployedMs: file.deployedMs, close: () => journals.close().then(release) }
  } catch (error) {
    release()
    throw error
  }
}
