/**
 * Decides when a single server with `keepMatches` runs its deployment's rooms. They resume when the first client arrives,
 * because only that proves that the host routes players here. They stop when this server stops, or when the next one
 * asks for them. docs/decisions/042-matches-follow-their-clients.md gives the reasons.
 */
import { NetError } from '@tickmesh/shared'
import { type HelloMessage, messageOf } from '@tickmesh/shared/internal'
import { DEFAULT_ROOM } from '../host/default-room.ts'
import { RESTART_MS, type RoomKeeper, type Vacate } from '../host/room-keeper.ts'
import { pause, settleRooms } from '../host/settle-rooms.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { Handover } from './handover.ts'
import { JournaledRooms, type JournalParts } from './journaled-rooms.ts'
import { packRooms, unpackRooms } from './packed-rooms.ts'

interface KeeperParts extends JournalParts {
  readonly timer: TickTimer
  /** Only with a database that other servers can reach. */
  readonly handover?: Handover | undefined
}

const LOOK_MS = 250
/** After this long without rooms and clients, the server stops polling, so that a serverless database can sleep. */
const UNUSED_MS = 5_000
const RELEASE_MS = 4_000

export class MatchKeeper implements RoomKeeper {
  readonly #parts: KeeperParts
  readonly #rooms: JournaledRooms
  #state: 'idle' | 'arriving' | 'running' | 'leaving' = 'idle'
  /** Resolves when the state is `idle` or `running` again. */
  #change = Promise.resolve()
  #isStopped = false
  #usedMs = 0
  #vacate: Vacate = () => {}
  #cancel: () => void

  constructor(parts: KeeperParts) {
    const { timer } = parts
    this.#parts = parts
    this.#rooms = new JournaledRooms(parts)
    // If no client comes back, the rooms still have to end, and to finish their effects.
    this.#cancel = timer.wakeAt(timer.nowMs() + RESTART_MS, () => this.#arriveIfIdle(false))
  }

  attach(vacate: Vacate): void {
    this.#vacate = vacate
  }

  ready(): Promise<void> | undefined {
    return this.#state === 'running' ? undefined : this.#whenRunning()
  }

  refuseIfEnded({ room = DEFAULT_ROOM }: HelloMessage): void {
    const why = this.#rooms.ended.get(room)
    if (why !== undefined) throw new NetError('RESUME_REFUSED', `the match has ended, because ${why}.`, 'Join again.')
  }

  open: RoomKeeper['open'] = (id, make) => {
    this.#refuseUnlessRunning()
    return this.#rooms.open(id, make)
  }

  ended(id: string): void {
    this.#rooms.close(id)
  }

  running(id?: string): void {
    this.#parts.crashes?.running(id)
  }

  /** Stores all rooms for the next server. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#change
    this.#cancel()
    if (this.#state === 'running') this.#change = this.#leave()
    await this.#change
  }

  async #whenRunning(): Promise<void> {
    if (this.#state === 'leaving' && !this.#isStopped) await this.#change
    this.#arriveIfIdle(true)
    if (this.#state === 'arriving') await this.#change
    this.#refuseUnlessRunning()
  }

  #refuseUnlessRunning(): void {
    if (this.#state !== 'running')
      throw new NetError('NOT_READY', 'this server does not run the matches at the moment.', 'Try again in a second.')
  }

  #arriveIfIdle(mayAsk: boolean): void {
    if (this.#state === 'idle' && !this.#isStopped) this.#change = this.#arrive(mayAsk)
  }

  async #arrive(mayAsk: boolean): Promise<void> {
    const { handover, timer, log } = this.#parts
    this.#state = 'arriving'
    this.#cancel()
    try {
      const got = await handover?.acquire(mayAsk)
      if (got === 'refused') {
        const message =
          'a newer server with this database runs the matches, so this one refuses its clients. That is normal during a deploy. If both are meant to run, give each its own --deployment.'
        if (mayAsk) log({ level: 'warn', event: 'matches-elsewhere', message })
        return
      }
      if (got?.rooms !== undefined) this.#rooms.dropStored()
      await this.#rooms.resumeAll(got?.rooms === undefined ? this.#rooms.stored : unpackRooms(got.rooms))
      this.#state = 'running'
      this.#usedMs = timer.nowMs()
      if (handover !== undefined) this.#lookSoon(handover)
    } catch (error) {
      this.#failed(`cannot get the previous server's matches, so clients have to wait: ${messageOf(error)}`)
    } finally {
      if (this.#state === 'arriving') this.#state = 'idle'
    }
  }

  #lookSoon(handover: Handover): void {
    const { timer } = this.#parts
    this.#cancel = timer.wakeAt(timer.nowMs() + LOOK_MS, () => void this.#look(handover), false, true)
  }

  async #look(handover: Handover): Promise<void> {
    const { host, timer } = this.#parts
    const hasClients = () => host().stats.connections > 0
    // Matches continue while the database is away, which the database logs.
    const found = await handover.look(hasClients).catch(() => 'unknown')
    if (this.#isStopped) return
    if (found === 'unknown' || host().runner.rooms.size > 0 || hasClients()) this.#usedMs = timer.nowMs()
    if (found === 'lost') this.#change = this.#abandon()
    else if (found === 'wanted' || timer.nowMs() - this.#usedMs > UNUSED_MS) this.#change = this.#leave()
    else this.#lookSoon(handover)
  }

  async #leave(): Promise<void> {
    const { host, handover, timer, log } = this.#parts
    this.#state = 'leaving'
    await settleRooms(host().runner.rooms.values(), timer)
    const stopped = await this.#rooms.stopAll(this.#vacate)
    const isReleased = handover !== undefined && (await this.#release(handover, () => packRooms(stopped)))
    if (isReleased) this.#rooms.dropStored()
    const [count, place] = isReleased ? [stopped.length, 'in the database'] : [this.#rooms.stored.length, 'on disk']
    const message = `${count} of ${stopped.length} matches are stored ${place} for the next server.`
    if (stopped.length > 0) log({ level: count < stopped.length ? 'error' : 'info', event: 'matches-stored', message })
    this.#state = 'idle'
  }

  async #release(handover: Handover, pack: () => string): Promise<boolean> {
    const { timer } = this.#parts
    let packed: string | undefined
    for (const untilMs = timer.nowMs() + RELEASE_MS; ; await pause(timer, LOOK_MS)) {
      try {
        packed ??= pack()
        await handover.release(packed)
        return true
      } catch (error) {
        if (timer.nowMs() < untilMs) continue
        this.#failed(`only a server on this volume can resume the matches: ${messageOf(error)}`)
        return false
      }
    }
  }

  async #abandon(): Promise<void> {
    this.#state = 'leaving'
    this.#failed(
      'another server has taken over while this one was frozen or cut off from the database. Its matches end, and players go back to their last save.',
    )
    await this.#rooms.stopAll(this.#vacate)
    this.#rooms.dropStored()
    this.#state = 'idle'
  }

  #failed(message: string): void {
    this.#parts.log({ level: 'error', event: 'handover-failed', message })
  }
}
