/** Gives each room of a single server a journal, stops all rooms, and resumes stopped ones. */

import { type IncrementalWork, messageOf } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import { letSave, UPDATING } from '../host/quiesce-rooms.ts'
import type { RoomKeeper, Vacate } from '../host/restart-persistence-api.ts'
import type { RoomHost } from '../host/room-host.ts'
import type { Log } from '../log/log-line.ts'
import { EFFECTS } from '../room/effects/replicated-side-effects.ts'
import { RELOAD_WAIT_MS, RESTART_WAIT_MS } from '../room/seats/reconnecting-players.ts'
import type { Store } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { CrashLoopGuard } from './crash-loop-guard.ts'
import type { DeployHandover } from './deploy-handover.ts'
import { freezeEnded, freezeRoom, stateOfEnded } from './freeze-room-for-shutdown.ts'
import { runsIn } from './held-rows.ts'
import type { JournalStore, StoppedRoom } from './journal-store.ts'
import type { RoomEpoch } from './owner-epoch.ts'
import { blaming, matchIdIn } from './resume-journal.ts'
import { type Resumed, ResumingRooms } from './resuming-rooms.ts'
import { isOfOtherVersion, RoomsAwaitingResume } from './rooms-awaiting-resume.ts'
import { RoomStandbyStream } from './standby-stream.ts'

export type KeepingHost = Pick<RoomHost, 'runner' | 'games' | 'stats'>

export interface JournalParts {
  readonly host: () => KeepingHost
  /** Both are undefined if the server cannot use its folder. */
  readonly journals?: JournalStore | undefined
  readonly crashes?: CrashLoopGuard | undefined
  readonly database?: Store | undefined
  /** Only with a database that other servers can reach. */
  readonly handover?: DeployHandover | undefined
  readonly timer: TickTimer
  readonly wallMs: () => number
  readonly log: Log
}

export class JournaledRooms {
  /** Why matches did not resume, in words for their players. */
  readonly ended = new Map<string, string>()
  readonly stored: RoomsAwaitingResume
  /** Until then, the players of upgraded rooms may be away to load the new version. */
  reloadedByMs = Number.NEGATIVE_INFINITY
  readonly #parts: JournalParts
  /** How many rooms have left `#rooms`, and still need their journals. */
  #finishing = 0
  readonly #rooms = new Map<string, { readonly epoch: RoomEpoch; readonly stream: RoomStandbyStream }>()
  /** Rooms that have resumed after a crash, and so may have changes that the database lacks. */
  readonly #crashed = new WeakSet<ServerRoom>()

  constructor(parts: JournalParts) {
    const { host, journals: store, crashes, database, log } = parts
    this.#parts = parts
    this.stored = new RoomsAwaitingResume({
      ...{ store, log, keeping: { crashes, database } },
      refused: (...given) => this.#refused(...given),
      notOnDisk: ({ id }) => {
        // Once the database has given up its copy, a crash would lose the match, or resume it from an older journal.
        if (store !== undefined)
          throw new Error(`the disk has not taken the match in the room "${id}". It stays in the database.`)
      },
      get host() {
        return host().runner
      },
      get upgrader() {
        return host().games.upgrader
      },
    })
  }

  /** `before` is the epoch of a room that resumes. Clients accept only a later one. */
  open(id: string, make: Parameters<RoomKeeper['open']>[1], before?: RoomEpoch): ServerRoom {
    const { journals, wallMs } = this.#parts
    this.#rooms.get(id)?.stream.room?.ending?.release()
    const { generation = 1, view = 0 } = before ?? {}
    const epoch = { generation, view: Math.max(view + 1, Math.floor(wallMs())), k: 0 }
    const stream = new RoomStandbyStream((record) => journals?.record(id, record))
    stream.standbyTick = Number.POSITIVE_INFINITY
    stream.mayRest = true
    stream.isJournalOnly = true
    const room = make({ epoch: [generation, epoch.view, 0], standby: stream, copies: stream })
    stream.room = room
    this.#rooms.set(id, { epoch, stream })
    if (journals !== undefined) stream.writeTo(journals, id, epoch, before !== undefined && this.stored.isOnDisk(id))
    return room
  }

  /** Whether any room runs, or has ended and still needs its journal. */
  get isInUse(): boolean {
    return this.#rooms.size + this.#finishing + this.stored.unfinished.size > 0
  }

  /** Set while a room has closed, but its journal lacks the end. No new room may take its id until then. */
  whenEnded(id: string): Promise<void> | undefined {
    const ending = this.#rooms.get(id)?.stream.room?.ending
    return ending?.state === 'committing' ? ending.whenCommitted : undefined
  }

  close(id: string): void {
    const { host, journals, handover, log } = this.#parts
    const { epoch, stream } = this.#rooms.get(id) ?? {}
    if (epoch === undefined || stream === undefined) return
    this.#rooms.delete(id)
    const { whenFinished, hasDurableWork } = stream.room?.ending ?? {}
    const keyframe = handover !== undefined && hasDurableWork ? stateOfEnded(host(), id, stream, log) : undefined
    if (keyframe !== undefined)
      void whenFinished?.then(this.stored.track({ id, epoch, journal: { keyframe, records: [] } }))
    if (whenFinished !== undefined) this.#finishing++
    journals?.ended(
      id,
      whenFinished?.finally(() => this.#finishing--),
    )
  }

  /** All rooms that wait to resume. */
  get all(): StoppedRoom[] {
    return this.stored.claims.flatMap(({ id, epoch }) => {
      const journal = this.stored.load(id)
      return journal === undefined ? [] : { id, epoch, journal }
    })
  }

  /**
   * Stores released rooms. If another volume has had them, any other journal here is of a match that has ended since.
   * Throws if the disk fails.
   */
  receive(rooms: readonly StoppedRoom[], unreadable: readonly string[], isOwn: boolean): void {
    const ids = new Set([...rooms.map(({ id }) => id), ...unreadable])
    for (const { id } of this.stored.claims) if (!isOwn && !ids.has(id)) this.stored.drop(id)
    for (const room of rooms) this.stored.put(room)
  }

  /** Call this before the rooms save for a stop. */
  letCrashedRoomsSave(): void {
    for (const room of this.#parts.host().runner.rooms.values()) if (this.#crashed.has(room)) letSave(room)
  }

  /**
   * Stops all rooms, and tells all clients to reconnect. Each of `writes` resolves when a journal is written. `lost` counts
   * the rooms that cannot be frozen.
   */
  stopAll(vacate: Vacate): { readonly stopped: StoppedRoom[]; readonly writes: unknown[]; readonly lost: number } {
    const { host, journals, crashes, log } = this.#parts
    const waiting = this.all
    const running = new Set(host().runner.rooms.keys())
    const stopped = [...this.#rooms].flatMap(([id, { epoch, stream }]) => {
      const keyframe = freezeRoom(host(), id, log) ?? freezeEnded(host(), id, stream, log)
      return keyframe === undefined ? [] : { id, epoch, journal: { keyframe, records: [] } }
    })
    for (const { id } of stopped) running.delete(id)
    const writes = stopped.map(({ id, journal }) => journals?.shelved(id, journal.keyframe))
    this.#rooms.clear()
    vacate(UPDATING)
    crashes?.stop()
    return { stopped: [...stopped, ...waiting], writes, lost: running.size }
  }

  /** Begins to resume the stored rooms. Calls `done` whenever each has resumed, is given up, or waits for memory. */
  resumeAll(done: () => void): ResumingRooms {
    const { host, crashes, database, timer, log } = this.#parts
    const keys = host().runner.recovery?.effectKeys
    const rooms = new Map(this.stored.claims.map(({ id, epoch }) => [id, epoch]))
    this.ended.clear()
    crashes?.start()
    this.stored.followEffects()
    keys?.setStored('any')
    const report = (count: number): void => {
      const message = `${count} of ${rooms.size} matches of the previous server resume.`
      if (rooms.size > 0) log({ level: 'info', event: 'matches-resumed', message })
      rooms.clear()
    }
    const runsOf = (id: string) => runsIn(this.stored.statesOf(id))
    const effectsOf = (id: string) => this.stored.statesOf(id)?.rowsOf(EFFECTS) ?? []
    const deferred = (ids: readonly string[]) => {
      keys?.setStored(new Set(ids.flatMap(effectsOf).flatMap(({ key }) => key ?? [])))
      done()
    }
    const resume = (id: string) => this.#resume(id, rooms.get(id))
    const finishEnded = this.stored.finishEnded()
    const parts = { timer, database, runsOf, resume, finishEnded, deferred, done: report }
    return new ResumingRooms(parts, [...rooms.keys()])
  }

  *#resume(id: string, epoch: RoomEpoch | undefined): IncrementalWork<Resumed | 'waits' | undefined> {
    const { host, crashes } = this.#parts
    const { memory } = host().runner.loop.headroom
    if (memory?.mayResume(id) === false) return 'waits'
    const replica = yield* this.stored.replay(id)
    if (replica === undefined) return undefined
    // Other rooms may have resumed during the replay.
    if (memory?.mayResume(id) === false) {
      replica.close()
      return 'waits'
    }
    // A room that has not ticked since the last stop still has that stop's journal.
    const hasCrashed = replica.head.isStopped !== true || crashes?.followsCrash === true
    const matchId = matchIdIn(id, replica)
    const about = { created: replica.head.created, isRestarted: true, isStored: true, crash: crashes?.crashOf(matchId) }
    try {
      const room = blaming(crashes, matchId, () =>
        this.open(id, (kept) => host().runner.restoreRoom(id, { ...kept, ...about }, replica), epoch),
      )
      this.stored.resumed(id)
      if (hasCrashed) this.#crashed.add(room)
      if (replica.isUpgraded) this.reloadedByMs = this.#parts.timer.nowMs() + RELOAD_WAIT_MS
      return { room, waitMs: replica.isUpgraded ? RELOAD_WAIT_MS : RESTART_WAIT_MS }
    } catch (error) {
      return void this.stored.giveUp(id, error)
    }
  }

  #refused(id: string, error: unknown, aside: string | undefined): void {
    const isVersion = isOfOtherVersion(error)
    const why = isVersion
      ? 'the new version of the game cannot continue it'
      : 'it could not be restored after a restart'
    this.ended.set(id, why)
    const kept = aside === undefined ? '' : ` Its journal stays on disk as ${aside}.`
    const message = `the match ends, because ${why}: ${messageOf(error).replace(/\.$/, '')}.${kept}`
    this.#parts.log({ level: isVersion ? 'warn' : 'error', event: 'match-not-resumed', message, room: id })
  }
}
