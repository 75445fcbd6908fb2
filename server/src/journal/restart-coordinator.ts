/**
 * Decides when a single server with `keepMatches` runs its deployment's rooms. They resume when the first client arrives,
 * because only that proves that the host routes players here. They stop when this server stops, or when the next one
 * asks for them. docs/decisions/042-matches-follow-their-clients.md gives the reasons.
 */

import { NetError } from '@tickmesh/shared'
import { type HelloMessage, messageOf } from '@tickmesh/shared/internal'
import { DEFAULT_ROOM } from '../host/default-room.ts'
import { awaitHooks, pause, quiesceRooms } from '../host/quiesce-rooms.ts'
import { RESTART_MS, type RoomKeeper, type Vacate } from '../host/restart-persistence-api.ts'
import { ServerBusyError } from '../host/server-busy-error.ts'
import type { DeployHandover } from './deploy-handover.ts'
import type { Persists } from './handover-rows.ts'
import type { StoppedRoom } from './journal-store.ts'
import { JournaledRooms, type JournalParts } from './journaled-rooms.ts'
import type { ResumingRooms } from './resuming-rooms.ts'
import { packRooms, type UnpackedRooms, unpackRooms } from './room-archive-codec.ts'
import { countUnwritten, DISK_MS, STOP_MS, within } from './timeouts.ts'

interface KeeperParts extends JournalParts, Pick<RoomKeeper, 'effectKeys'> {
  /** When this code replaced another in the journal folder. */
  readonly deployedMs?: number | undefined
}

/** This long after the last room has resumed, all have had their first ticks. */
const PROOF_MS = 5_000
const POLL_MS = 250
/** A lost request must not silence the holder, so it looks again after this long without an answer. */
const POLL_AGAIN_MS = 750
/** After this long without rooms and clients, the server stops polling, so that a serverless database can sleep. */
const UNUSED_MS = 5_000
/** A client that has waited this long gets NOT_READY, and tries again. Otherwise its handshake would time out. */
const WAIT_MS = 3_000
/** How soon to try again, if a match waits for memory or has failed to arrive. */
const RETRY_MS = 1_000
/** Changes that a slow database has not saved by then travel with their room, and the next server saves them. */
const SETTLE_MS = 1_100
/** How long failed requests for the rooms are repeated. A stopping server may have no more time than this. */
const PERSIST_MS = { running: 30_000, stopping: 4_000 }

export class RestartCoordinator implements RoomKeeper {
  readonly effectKeys: RoomKeeper['effectKeys']
  readonly #parts: KeeperParts
  readonly #rooms: JournaledRooms
  #state: 'idle' | 'arriving' | 'running' | 'leaving' = 'idle'
  /** Resolves when the state is `idle` or `running` again. */
  #change = Promise.resolve()
  /** Counts how often this server has become idle, so that late answers from an earlier term do nothing. */
  #term = 0
  /** Resolves when the journals of released rooms are written, or the disk has had its time. */
  #written: Promise<unknown> = Promise.resolve()
  #resuming: ResumingRooms | undefined
  #provedMs = Number.POSITIVE_INFINITY
  /** Set once the server stops: when the host's time is over. */
  #stopByMs: number | undefined
  /** How many rooms the last departure could not store. */
  #unstored = 0
  #usedMs = 0
  #failedMs = Number.NEGATIVE_INFINITY
  #vacate: Vacate = () => {}
  #cancelPoll = () => {}
  readonly #cancelResume: () => void

  constructor(parts: KeeperParts) {
    const { timer } = parts
    this.effectKeys = parts.effectKeys
    this.#parts = parts
    this.#rooms = new JournaledRooms(parts)
    // If no client comes back, the rooms still have to end, and to finish their effects.
    this.#cancelResume = timer.wakeAt(timer.nowMs() + RESTART_MS, () => void this.#arriveWhenIdle(false))
  }

  attach(vacate: Vacate): void {
    this.#vacate = vacate
  }

  ready(room?: string): Promise<void> | undefined {
    const want = () => (room === undefined ? this.#resuming?.wantAll() : this.#whenFree(room))
    if (this.#state !== 'running' && this.#isStopped) return Promise.reject(notRunning())
    const work = this.#state === 'running' ? want() : this.#arriveWhenIdle(true).then(want)
    if (work === undefined) return void this.#refuseUnlessRunning(room)
    return this.#wait(work).then(() => this.#refuseUnlessRunning(room))
  }

  async resumeStored(room?: string): Promise<void> {
    if (this.#isStopped) return
    if (this.#state !== 'running') await this.#wait(this.#arriveWhenIdle(false))
    const work = this.#resuming?.wantAll()
    if (work !== undefined) await this.#wait(work)
    if (this.#resuming?.isDeferred(room) === true) throw waitsForMemory()
  }

  async #wait(work: Promise<void>): Promise<void> {
    if (!(await within(this.#parts.timer, WAIT_MS, work))) throw notRunning()
  }

  refuseIfEnded({ room = DEFAULT_ROOM }: HelloMessage): void {
    const why = this.#rooms.ended.get(room)
    if (why !== undefined) throw new NetError('RESUME_REFUSED', `the match has ended, because ${why}.`, 'Join again.')
  }

  open: RoomKeeper['open'] = (id, make) => {
    this.#refuseUnlessRunning()
    if (this.#whenFree(id) !== undefined) throw notRunning()
    this.#refuseUnlessRunning(id)
    return this.#rooms.open(id, make)
  }

  ended(id: string): void {
    this.#rooms.close(id)
  }

  running(id?: string): void {
    this.#parts.crashes?.running(id)
  }

  get rowCrashes() {
    return this.#parts.crashes
  }

  isBlamed(effectId: string): boolean {
    return this.#parts.crashes?.isBlamed(effectId) === true
  }

  /** Stores all rooms for the next server. A slow disk or database gets `withinMs`. Returns whether all are stored. */
  async stop(withinMs = STOP_MS): Promise<boolean> {
    this.#stopByMs ??= this.#parts.timer.nowMs() + withinMs
    this.#cancelResume()
    await this.#change
    if (this.#state === 'running') this.#change = this.#leave()
    await this.#change
    await this.#written
    return this.#unstored === 0
  }

  get #isStopped(): boolean {
    return this.#stopByMs !== undefined
  }

  #refuseUnlessRunning(room?: string): void {
    if (this.#state !== 'running') throw notRunning()
    if (room !== undefined && this.#resuming?.isDeferred(room) === true) throw waitsForMemory()
  }

  /** Set while an earlier match with this id resumes, or commits its end. */
  #whenFree(id: string): Promise<void> | undefined {
    return this.#resuming?.want(id) ?? this.#rooms.whenEnded(id)
  }

  async #arriveWhenIdle(mayAsk: boolean): Promise<void> {
    // An arrival that is under way may be one that does not ask.
    if (this.#state !== 'idle') await this.#change
    if (this.#state === 'idle' && !this.#isStopped) this.#change = this.#arrive(mayAsk)
    await this.#change
  }

  async #arrive(mayAsk: boolean): Promise<void> {
    const { host, handover, timer, deployedMs } = this.#parts
    this.#state = 'arriving'
    const waitMs = this.#failedMs + RETRY_MS - timer.nowMs()
    if (waitMs > 0) await pause(timer, waitMs)
    try {
      const unreadable = handover === undefined ? [] : await this.#receive(handover, mayAsk)
      if (unreadable === 'refused') return
      for (const ms of [deployedMs, handover?.deployedMs]) host().runner.recovery?.deploys.deployed(ms)
      const lost = unreadable.filter(({ id }) => this.#rooms.stored.load(id) === undefined)
      this.#provedMs = Number.POSITIVE_INFINITY
      this.#resuming = this.#rooms.resumeAll(() => {
        this.#provedMs = Math.min(this.#provedMs, timer.nowMs() + PROOF_MS)
      })
      this.#reportUnreadable(lost)
      this.#state = 'running'
      this.#usedMs = timer.nowMs()
      this.#cancelResume()
    } catch (error) {
      this.#failedMs = timer.nowMs()
      this.#failed(`cannot get the previous server's matches, so clients have to wait: ${messageOf(error)}`)
    } finally {
      if (this.#state === 'arriving') this.#becomeIdle()
    }
  }

  async #receive(handover: DeployHandover, mayAsk: boolean): Promise<UnpackedRooms['unreadable'] | 'refused'> {
    const asks = () => mayAsk && !this.#isStopped
    const acquired = await handover.acquire(asks)
    if (acquired === 'seized') {
      const message = 'the previous server does not answer, so this one takes over without its matches.'
      this.#parts.log({ level: 'warn', event: 'handover-unanswered', message })
    }
    if (acquired !== 'refused') this.#lookIn(POLL_MS, handover)
    let unreadable: UnpackedRooms['unreadable'] = []
    const keep = (text: string, isOwn: boolean): void => {
      const got = this.#unpack(text)
      if (got === undefined) return
      unreadable = got.unreadable
      this.#rooms.receive(
        got.rooms,
        unreadable.map(({ id }) => id),
        isOwn,
      )
    }
    const keepEnded = (text: string): void => {
      const { rooms = [], unreadable = [] } = this.#unpack(text) ?? {}
      for (const room of rooms) this.#rooms.stored.putEnded(room)
      for (const { id, problem } of unreadable)
        this.#failed(`an ended match of the room "${id}" cannot be finished, because ${problem}`)
    }
    if (acquired !== 'refused' && (await handover.fetch(this.#persists(), keep, keepEnded))) return unreadable
    const message =
      'a newer server with this database runs the matches, so this one refuses its clients. That is normal during a deploy. If both are meant to run, give each its own --deployment.'
    if (asks()) this.#parts.log({ level: 'warn', event: 'matches-elsewhere', message })
    return 'refused'
  }

  #unpack(text: string): UnpackedRooms | undefined {
    try {
      return unpackRooms(text)
    } catch (error) {
      return void this.#failed(
        `the previous server's matches are damaged in the database, so only those on this disk resume: ${messageOf(error)}`,
      )
    }
  }

  #reportUnreadable(unreadable: UnpackedRooms['unreadable']): void {
    for (const { id, problem } of unreadable) {
      this.#rooms.ended.set(id, 'it could not be restored after a restart')
      const message = `the match ends, because ${problem}`
      this.#parts.log({ level: 'error', event: 'match-not-resumed', message, room: id })
    }
  }

  #lookIn(ms: number, handover: DeployHandover): void {
    const { timer } = this.#parts
    this.#cancelPoll()
    this.#cancelPoll = timer.wakeAt(timer.nowMs() + ms, () => void this.#look(handover), false, true)
  }

  /** This also runs while rooms arrive and leave, because a silent holder counts as dead. */
  async #look(handover: DeployHandover): Promise<void> {
    const { host, timer } = this.#parts
    const term = this.#term
    // Players who reload count as clients. Otherwise the older server could get back rooms that it cannot continue.
    const hasClients = () =>
      this.#state === 'arriving' || host().stats.connections > 0 || timer.nowMs() < this.#rooms.reloadedByMs
    const isProved = () => this.#state === 'running' && timer.nowMs() >= this.#provedMs
    this.#lookIn(POLL_AGAIN_MS, handover)
    // Matches continue while the database is away, which the database logs.
    const found = await handover.look(hasClients, this.#state === 'leaving', isProved).catch(() => 'unknown')
    if (term !== this.#term) return
    this.#lookIn(POLL_MS, handover)
    if (this.#state !== 'running' || this.#isStopped) return
    // A release tells the next server to drop all journals, including those of ended rooms.
    if (found === 'unknown' || this.#rooms.isInUse || hasClients()) this.#usedMs = timer.nowMs()
    if (found === 'lost') this.#abandon()
    else if (found === 'wanted' || timer.nowMs() - this.#usedMs > UNUSED_MS) this.#change = this.#leave()
  }

  async #leave(): Promise<void> {
    const { host, handover, timer } = this.#parts
    this.#state = 'leaving'
    this.#resuming?.stop()
    this.#rooms.letCrashedRoomsSave()
    const leftMs = this.#stopByMs === undefined ? STOP_MS : this.#stopByMs - timer.nowMs()
    const hooks = awaitHooks(host().runner.rooms.values(), timer, leftMs)
    if (hooks !== undefined) await hooks
    const settled = quiesceRooms(host().runner.rooms.values(), timer)
    await within(timer, SETTLE_MS, Promise.all([settled, handover && this.#look(handover)]))
    const { stopped, writes, lost } = this.#rooms.stopAll(this.#vacate)
    const stoppedMs = timer.nowMs()
    const outcome = handover === undefined ? 'on-disk' : await this.#release(handover, stopped)
    if (outcome === 'on-disk') {
      const unwritten = await countUnwritten(timer, this.#stopByMs ?? stoppedMs + STOP_MS, writes)
      const stored = Math.min(this.#parts.journals?.found.length ?? 0, stopped.length - unwritten)
      this.#reportStored(stored, stopped.length, 'on disk')
      // A server that hands over through the database may have no volume.
      this.#unstored = lost + stopped.length - (handover === undefined ? stored : 0)
    } else {
      this.#unstored = lost + (outcome === 'released' ? 0 : stopped.length)
      if (outcome === 'released') this.#reportStored(stopped.length, stopped.length, 'in the database')
      else if (stopped.length > 0) this.#reportSeized()
      // The journals stay as a second copy. The record in the database tells the next server whether they are current.
      this.#written = within(timer, stoppedMs + DISK_MS.min - timer.nowMs(), Promise.all(writes))
    }
    this.#becomeIdle()
  }

  async #release(
    handover: DeployHandover,
    stopped: readonly StoppedRoom[],
  ): Promise<'released' | 'seized' | 'on-disk'> {
    try {
      const ended = [...this.#rooms.stored.unfinished.values()]
      const persists = this.#persists(stopped.length + ended.length > 0)
      return (await handover.release(packRooms(stopped), packRooms(ended), persists)) ? 'released' : 'seized'
    } catch (error) {
      this.#failed(`only a server on this volume can resume the matches: ${messageOf(error)}`)
      return 'on-disk'
    }
  }

  #abandon(): void {
    this.#state = 'leaving'
    this.#reportSeized()
    this.#resuming?.stop()
    this.#rooms.stopAll(this.#vacate)
    this.#becomeIdle()
  }

  #becomeIdle(): void {
    this.#cancelPoll()
    this.#term++
    this.#state = 'idle'
  }

  #persists(hasRooms = false): Persists {
    const { timer } = this.#parts
    const fromMs = timer.nowMs()
    return () =>
      timer.nowMs() < fromMs + PERSIST_MS[this.#isStopped ? 'stopping' : 'running'] ||
      (hasRooms && timer.nowMs() < (this.#stopByMs ?? 0))
  }

  #reportStored(count: number, all: number, place: string): void {
    if (all === 0) return
    const others =
      count < all ? ' The disk has failed or hangs, so the others resume from an older journal, or end.' : ''
    const message = `${count} of ${all} matches are stored ${place} for the next server.${others}`
    this.#parts.log({ level: count < all ? 'error' : 'info', event: 'matches-stored', message })
  }

  #reportSeized(): void {
    this.#failed(
      'another server has taken over while this one was frozen or cut off from the database. Its matches end, and players go back to their last save.',
    )
  }

  #failed(message: string): void {
    this.#parts.log({ level: 'error', event: 'handover-failed', message })
  }
}

function waitsForMemory(): NetError {
  return new ServerBusyError(RETRY_MS, 'match')
}

function notRunning(): NetError {
  return new NetError('NOT_READY', 'this server does not run the matches at the moment.', 'Try again in a second.')
}
