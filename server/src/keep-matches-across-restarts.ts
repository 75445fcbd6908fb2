/** Sets up `keepMatches` with the real disk, database and clock. */

import { randomUUID } from 'node:crypto'
import { messageOf } from '@tickmesh/shared/internal'
import type { ServerDatabase } from './database/server-database.ts'
import type { HostOptions } from './host/host-options.ts'
import { RESTART_MS } from './host/restart-persistence-api.ts'
import { DeployHandover } from './journal/deploy-handover.ts'
import { isAmong, type JournalStore, type StoppedRoom } from './journal/journal-store.ts'
import type { KeepingHost } from './journal/journaled-rooms.ts'
import { RestartCoordinator } from './journal/restart-coordinator.ts'
import { unpackRooms } from './journal/room-archive-codec.ts'
import { within } from './journal/timeouts.ts'
import { openJournalFolder } from './lock-journals.ts'
import type { Log } from './log/log-line.ts'
import type { Requests } from './store/database.ts'
import type { TickTimer } from './tick/tick-timer.ts'

interface Setting {
  readonly dir: string
  /** Servers with the same name and database take each other's rooms. */
  readonly name: string
  readonly codeHash?: string | undefined
  readonly host: () => KeepingHost
  readonly database: ServerDatabase | undefined
  readonly timer: TickTimer
  readonly log: Log
}

type DatabaseSetting = Omit<Setting, 'dir' | 'host'>

export interface KeptMatches {
  readonly hostOptions: Pick<HostOptions, 'keeper' | 'restartMs' | 'clusterMs'>
  /** How many rooms wait for a slow disk, or cannot be written. */
  unsavedRooms(): number
  /** Stores the rooms for the next server, and returns whether all are stored. Call this before the host closes. */
  close(withinMs?: number): Promise<boolean>
}

/** The keeper has waited for the disk already. If a write hangs, the folder stays locked until the process ends. */
const CLOSE_MS = 200
/** How long a starting shard repeats failed requests. */
const COLLECT_MS = 4_000

/** Returns undefined if neither the folder nor the database can keep matches. The server then drains as usual. */
export async function keepMatches(setting: Setting): Promise<KeptMatches | undefined> {
  const { dir, name, host, database, timer, log } = setting
  const shared = sharedDatabase(setting)
  const folder = await openJournalFolder(dir, timer, log, setting.codeHash).catch((error: unknown) => {
    const ends = shared === undefined ? 'A restart' : 'A crash'
    const message = `cannot use ${dir} for journals: ${messageOf(error)}. ${ends} ends all matches. Give this server a writable folder of its own with --matches-dir.`
    return void log({ level: 'error', event: 'journal-failed', message })
  })
  if (folder === undefined && shared === undefined) return undefined
  const { volume = randomUUID(), journals, crashes, deployedMs } = folder ?? {}
  const startedMs = Date.now()
  // Clients keep their clock across the restart, so each process starts its own from the wall clock.
  const offsetMs = startedMs - timer.nowMs()
  const wallMs = () => timer.nowMs() + offsetMs
  const handover = shared && new DeployHandover(shared, timer, name, { volume, startedMs, code: setting.codeHash })
  const keeper = new RestartCoordinator({
    host,
    journals,
    crashes,
    handover,
    deployedMs,
    database: database?.saves.database,
    timer,
    wallMs,
    log,
  })
  return {
    hostOptions: { keeper, restartMs: RESTART_MS, clusterMs: wallMs },
    unsavedRooms: () => journals?.unsaved ?? 0,
    async close(withinMs) {
      try {
        return await keeper.stop(withinMs)
      } finally {
        await within(timer, CLOSE_MS, folder?.close())
      }
    },
  }
}

/** Moves the rooms that a single server has left in the database into a shard's folder. */
export async function collectMatches(setting: DatabaseSetting, store: JournalStore): Promise<void> {
  const { name, timer, log } = setting
  const shared = sharedDatabase(setting)
  if (shared === undefined) return
  const failed = (message: string) => log({ level: 'error', event: 'handover-failed', message })
  const untilMs = timer.nowMs() + COLLECT_MS
  const unpack = (text: string): StoppedRoom[] => {
    const { rooms, unreadable } = unpackRooms(text)
    for (const { id, problem } of unreadable)
      failed(`the match in the room "${id}" resumes only from a disk, because ${problem}`)
    return rooms
  }
  const keep = (text: string, ended: string): boolean =>
    unpack(text).every((room) => store.files?.put(room)) &&
    unpack(ended).every((room) => isAmong(store.found, room) || store.files?.ended.put(room))
  await new DeployHandover(shared, timer, name, { volume: '', startedMs: 0 })
    .collect(() => timer.nowMs() < untilMs, keep)
    .catch((error: unknown) => failed(`cannot look for a single server's matches in the database: ${messageOf(error)}`))
}

function sharedDatabase({ database }: DatabaseSetting): Requests | undefined {
  return database?.shared && database.saves.database
}
