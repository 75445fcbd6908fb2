/** Gives each room of a single server a journal, stops all rooms, and resumes stopped ones. */
import { NetError } from '@tickmesh/shared'
import { messageOf, UpgradeRefusal } from '@tickmesh/shared/internal'
import type { JournalStore, StoredJournal } from '../cluster/hosting/journal-store.ts'
import { RoomStandbyStream } from '../cluster/hosting/standby-stream.ts'
import type { RoomEpoch } from '../cluster/membership/membership.ts'
import type { ServerRoom } from '../features/server-room.ts'
import type { RoomHost } from '../host/room-host.ts'
import type { RoomKeeper, Vacate } from '../host/room-keeper.ts'
import { UPDATING } from '../host/settle-rooms.ts'
import type { Log } from '../log/log-line.ts'
import { Ledger } from '../room/backup/ledger.ts'
import { unpackNotes } from '../room/backup/pack-notes.ts'
import type { Upgraded } from '../room/backup/upgrade-room.ts'
import { RUN } from '../room/state/run-state.ts'
import type { Store } from '../store/store-api.ts'
import type { CrashGuard } from './crash-guard.ts'
import type { StoppedRoom } from './packed-rooms.ts'

export type KeepingHost = Pick<RoomHost, 'runner' | 'games' | 'stats'>

export interface JournalParts {
  readonly host: () => KeepingHost
  /** Both are undefined if the server cannot use its folder. */
  readonly journals?: JournalStore | undefined
  readonly crashes?: CrashGuard | undefined
  readonly database?: Store | undefined
  readonly wallMs: () => number
  readonly log: Log
}

export class JournaledRooms {
  /** Why matches did not resume, in words for their players. */
  readonly ended = new Map<string, string>()
  readonly #parts: JournalParts
  readonly #rooms = new Map<string, { readonly epoch: RoomEpoch; readonly stream: RoomStandbyStream }>()

  constructor(parts: JournalParts) {
    this.#parts = parts
  }

  /** `before` is the epoch of a room that resumes. Clients accept only a later one. */
  open(id: string, make: Parameters<RoomKeeper['open']>[1], before?: RoomEpoch): ServerRoom {
    const { journals, wallMs } = this.#parts
    const { generation = 1, view = 0 } = before ?? {}
    const epoch = { generation, view: Math.max(view + 1, Math.floor(wallMs())), k: 0 }
    const stream = new RoomStandbyStream('inputs', (record) => journals?.record(id, record))
    stream.standbyTick = Number.POSITIVE_INFINITY
    stream.mayRest = true
    const room = make({ epoch: [generation, epoch.view, 0], standby: stream })
    stream.room = room
    this.#rooms.set(id, { epoch, stream })
    if (journals !== undefined) stream.writeTo(journals, id, epoch)
    return room
  }

  close(id: string): void {
    this.#rooms.get(id)?.stream.ended()
    this.#rooms.delete(id)
    this.#parts.journals?.ended(id)
  }

  /** The rooms on disk that do not run. */
  get stored(): StoppedRoom[] {
    const { journals } = this.#parts
    return (journals?.found ?? []).flatMap(({ id, epoch }) => {
      const journal = journals?.load(id)
      return journal === undefined ? [] : { id, epoch, journal }
    })
  }

  /** Call this when another server has the rooms. */
  dropStored(): void {
    for (const { id } of this.stored) this.#parts.journals?.drop(id)
  }

  /** Stops all rooms, and tells all clients to reconnect. Resolves when the journals are written. */
  async stopAll(vacate: Vacate): Promise<StoppedRoom[]> {
    const { journals, crashes } = this.#parts
    const stopped = [...this.#rooms].flatMap(([id, { epoch }]) => this.#stop(id, epoch) ?? [])
    const writes = stopped.map(({ id, journal }) => journals?.shelved(id, journal.keyframe))
    this.#rooms.clear()
    vacate(UPDATING)
    crashes?.stop()
    await Promise.all(writes)
    return stopped
  }

  #stop(id: string, epoch: RoomEpoch): StoppedRoom | undefined {
    const { runner, games } = this.#parts.host()
    const room = runner.roomNamed(id)
    if (room === undefined) return undefined
    try {
      room.lifecycle.stop()
      const keyframe = games.upgrader.withWayBack(room.backup.keyframe('for-restart'))
      return { id, epoch, journal: { keyframe, records: [] } }
    } catch (error) {
      const message = `the match ends, because its state cannot be written: ${messageOf(error)}`
      this.#parts.log({ level: 'error', event: 'match-not-resumed', message, room: id })
      runner.closeRoom(id, { code: 'SERVER_STOPPING', message: 'The match has ended with an update. Join again.' })
      return undefined
    }
  }

  resumeAll(stopped: readonly StoppedRoom[]): void {
    const { crashes, log } = this.#parts
    this.ended.clear()
    crashes?.start()
    for (const room of stopped) {
      crashes?.running(room.id)
      try {
        this.#resume(room)
      } catch (error) {
        this.#giveUp(room, error)
      }
    }
    crashes?.running(undefined)
    const message = `${stopped.length - this.ended.size} of ${stopped.length} matches of the previous server resume.`
    if (stopped.length > 0) log({ level: 'info', event: 'matches-resumed', message })
  }

  #resume({ id, epoch, journal }: StoppedRoom): void {
    const refusal = this.#parts.crashes?.refusalOf(id)
    if (refusal !== undefined) throw new Error(refusal)
    const replica = this.#replay(journal)
    const diverged = replica.diverged ?? replica.divergedBeforeUpgrade
    // The replay may have left an item in the world that a player has already saved elsewhere.
    if (diverged !== undefined && replica.head.saves !== undefined)
      throw new Error(`its replay differs from tick ${diverged} on, so it may not fit the saves`)
    const about = { created: replica.head.created, isRestarted: true }
    this.open(id, (kept) => this.#parts.host().runner.restoreRoom(id, { ...kept, ...about }, replica), epoch)
  }

  #replay({ keyframe, records }: StoredJournal): Upgraded {
    const { runner, games } = this.#parts.host()
    if (games.upgrader.isNeeded(keyframe)) return games.upgrader.upgrade(keyframe, records)
    const replica = runner.openReplica(keyframe)
    for (const record of records) {
      replica.append(record)
      replica.replay(Number.POSITIVE_INFINITY)
    }
    return replica
  }

  #giveUp({ id, journal }: StoppedRoom, error: unknown): void {
    const { journals, database, log } = this.#parts
    const isVersion = error instanceof UpgradeRefusal || (error instanceof NetError && error.code.endsWith('_MISMATCH'))
    const why = isVersion
      ? 'the new version of the game cannot continue it'
      : 'it could not be restored after a restart'
    this.ended.set(id, why)
    const kept = journals?.load(id) === undefined ? '' : ` Its journal stays on disk as ${journals.setAside(id)}.`
    const message = `the match ends, because ${why}: ${messageOf(error).replace(/\.$/, '')}.${kept}`
    log({ level: isVersion ? 'warn' : 'error', event: 'match-not-resumed', message, room: id })
    // Otherwise its characters and its world would stay locked for 15 s.
    for (const { id: run, known } of runsOf(journal))
      for (const save of known) database?.ask('endRun', { run, save }, () => {})
  }
}

function runsOf({ keyframe, records }: StoredJournal) {
  const ledger = new Ledger()
  for (const { session } of [keyframe, ...records]) ledger.apply(unpackNotes(session) ?? [])
  return ledger.rowsOf(RUN)
}
