/** Gives each room of a single server a journal, stops all rooms, and resumes stopped ones. */
import { NetError } from '@tickmesh/shared'
import { messageOf, UpgradeRefusal, type Work } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import type { RoomHost } from '../host/room-host.ts'
import type { RoomKeeper, Vacate } from '../host/room-keeper.ts'
import { UPDATING } from '../host/settle-rooms.ts'
import type { Log } from '../log/log-line.ts'
import { RELOAD_WAIT_MS, RESTART_WAIT_MS } from '../room/seats/returning-players.ts'
import type { Store } from '../store/store-api.ts'
import { LongWork } from '../tick/long-work.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { CrashGuard } from './crash-guard.ts'
import type { RoomEpoch } from './epoch.ts'
import type { JournalStore } from './journal-store.ts'
import type { StoppedRoom } from './packed-rooms.ts'
import { abandonMatch, blaming, ledgerOf, type ResumeOptions, replayJournal } from './resume-journal.ts'
import { RoomStandbyStream, type StreamedRoom } from './standby-stream.ts'
import { whenFinished } from './when-finished.ts'

export type KeepingHost = Pick<RoomHost, 'runner' | 'games' | 'stats'>

export interface JournalParts {
  readonly host: () => KeepingHost
  /** Both are undefined if the server cannot use its folder. */
  readonly journals?: JournalStore | undefined
  readonly crashes?: CrashGuard | undefined
  readonly database?: Store | undefined
  readonly timer: TickTimer
  readonly wallMs: () => number
  readonly log: Log
}

/** Building a room costs about as much as handling this many values in other long work. */
const ROOM_VALUES = 65_536

export class JournaledRooms {
  /** Why matches did not resume, in words for their players. */
  readonly ended = new Map<string, string>()
  /** How many ended rooms still need their journals. */
  unfinished = 0
  readonly #parts: JournalParts
  readonly #rooms = new Map<string, { readonly epoch: RoomEpoch; readonly stream: RoomStandbyStream }>()
  /** Rooms that have resumed after a crash, and so may have changes that the database lacks. */
  readonly #crashed = new WeakSet<ServerRoom>()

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
    stream.isJournalOnly = true
    const room = make({ epoch: [generation, epoch.view, 0], standby: stream })
    stream.room = room
    this.#rooms.set(id, { epoch, stream })
    if (journals !== undefined) stream.writeTo(journals, id, epoch)
    return room
  }

  close(id: string): void {
    const { stream } = this.#rooms.get(id) ?? {}
    stream?.ended()
    this.#rooms.delete(id)
    this.#parts.journals?.ended(id, stream?.room && this.#finish(stream.room))
  }

  #finish(room: StreamedRoom): Promise<void> {
    this.unfinished++
    return whenFinished(room).finally(() => this.unfinished--)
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

  /** Call this before the rooms save for a stop. A room cannot save while it waits for its players, because no tick runs. */
  letCrashedRoomsSave(): void {
    for (const room of this.#parts.host().runner.rooms.values()) {
      if (!this.#crashed.has(room) || room.saves === undefined || room.time.state !== 'waiting') continue
      room.seats.returning.cancel()
      room.lifecycle.goOn(true)
    }
  }

  /** Stops all rooms, and tells all clients to reconnect. Each of `writes` resolves when a journal is written. */
  stopAll(vacate: Vacate): { readonly stopped: StoppedRoom[]; readonly writes: unknown[] } {
    const { journals, crashes } = this.#parts
    const stopped = [...this.#rooms].flatMap(([id, { epoch }]) => this.#stop(id, epoch) ?? [])
    const writes = stopped.map(({ id, journal }) => journals?.shelved(id, journal.keyframe))
    this.#rooms.clear()
    vacate(UPDATING)
    crashes?.stop()
    return { stopped, writes }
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

  /** Works in slices, so that the process keeps answering health checks. Admit no client until this resolves. */
  resumeAll(stopped: readonly StoppedRoom[]): Promise<void> {
    return new Promise((resolve, reject) => {
      new LongWork(this.#parts.timer).start(this.#resumeAll(stopped), (job) => {
        Promise.resolve().then(job.result).then(resolve, reject)
      })
    })
  }

  *#resumeAll(stopped: readonly StoppedRoom[]): Work {
    const { host, crashes, database, log } = this.#parts
    const { runner, games } = host()
    const options = { host: runner, upgrader: games.upgrader, log, keeping: { crashes, database } }
    const waits = new Map<ServerRoom, number>()
    this.ended.clear()
    crashes?.start()
    for (const stored of stopped) {
      const { id, epoch, journal } = stored
      try {
        const replica = yield* replayJournal(options, id, journal)
        const about = { created: replica.head.created, isRestarted: true }
        const room = blaming(crashes, id, () =>
          this.open(id, (kept) => runner.restoreRoom(id, { ...kept, ...about }, replica), epoch),
        )
        // Its players cannot connect before the last room is back, so the wait for them begins only then.
        room.seats.returning.cancel()
        // A clean stop stores only a keyframe. So does a crash just after a keyframe, or during the wait for players.
        if (journal.records.length > 0 || crashes?.followsCrash === true) this.#crashed.add(room)
        waits.set(room, replica.isUpgraded ? RELOAD_WAIT_MS : RESTART_WAIT_MS)
      } catch (error) {
        this.#giveUp(options, stored, error)
      }
      yield ROOM_VALUES
    }
    for (const [{ time, lifecycle }, ms] of waits) if (time.state === 'waiting') lifecycle.waitForPlayers(ms)
    const message = `${waits.size} of ${stopped.length} matches of the previous server resume.`
    if (stopped.length > 0) log({ level: 'info', event: 'matches-resumed', message })
  }

  #giveUp(options: ResumeOptions, { id, journal }: StoppedRoom, error: unknown): void {
    const { journals, log } = this.#parts
    const isVersion = error instanceof UpgradeRefusal || (error instanceof NetError && error.code.endsWith('_MISMATCH'))
    const why = isVersion
      ? 'the new version of the game cannot continue it'
      : 'it could not be restored after a restart'
    this.ended.set(id, why)
    const kept = journals?.load(id) === undefined ? '' : ` Its journal stays on disk as ${journals.setAside(id)}.`
    const message = `the match ends, because ${why}: ${messageOf(error).replace(/\.$/, '')}.${kept}`
    log({ level: isVersion ? 'warn' : 'error', event: 'match-not-resumed', message, room: id })
    abandonMatch(options, id, ledgerOf(journal))
  }
}
