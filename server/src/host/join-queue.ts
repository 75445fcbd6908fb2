/**
 * Lets new players in only as fast as the process shows that it has time for them, so that those inside play on. In a
 * rush, newcomers wait in line for a moment. A full server turns them away, and says when to come back.
 */

import type { Cancellation } from '../connections/room-directory.ts'
import { ServerRoom } from '../features/server-room.ts'
import type { Log } from '../log/log-line.ts'
import type { Headroom } from '../tick/headroom.ts'
import type { TickLoop } from '../tick/tick-loop.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { type BusyCause, ServerBusyError } from './server-busy-error.ts'

/** This many players always get in, however busy the machine is. */
const FEW = 16
/** A newcomer waits for this many looks: half of the usual `handshakeMs`. */
const TIMEOUT_CHECKS = 10
/** Half of the usual `maxPending`. The other half is for players who come back. */
const MAX_WAITING = 2_000
const RETRY_MS = { min: 2_000, max: 30_000 }
/** Clients who are turned away get times that lie this far apart, so that they do not come back in a wave. */
const RETRY_GAP_MS = 20
/** A process that is less busy than this has time for all snapshots. */
const SPARE_SHARE = 0.6

export interface JoinQueueRequest {
  /** How many players stay together; 1 by default. */
  readonly count?: number
  readonly signal?: Cancellation
  /** If true, these players do not wait in line. The server refuses them only if it is full. */
  readonly skipsLine?: boolean
  /** For a traveller: whether its seat is reserved by now. It then needs no turn. */
  readonly isExpected?: (() => boolean) | undefined
}

interface Waiter extends JoinQueueRequest {
  looks: number
  resolve(): void
  reject(refusal: ServerBusyError): void
}

interface JoinQueueParts {
  readonly loop: Pick<TickLoop, 'played' | 'extras' | 'backlog'>
  readonly headroom: Headroom
  readonly cpuMsPerCore?: (() => number) | undefined
  readonly sessions: { readonly playing: number; checkSoon(): void }
  readonly timer: TickTimer
  readonly limit: number
  readonly log: Log
  /** Whether another shard has time for a new room. */
  hasCalmOthers(): boolean
}

export class JoinQueue {
  /** How often a newcomer was turned away since the start. */
  refused = 0
  readonly #parts: JoinQueueParts
  #line: Waiter[] = []
  /** How many more may enter until the next look. */
  #turns = FEW
  #retryAtMs = 0

  constructor(parts: JoinQueueParts) {
    this.#parts = parts
  }

  get waiting(): number {
    return this.#line.length
  }

  /** True if this shard is full, but another shard would run a new room. */
  get opensElsewhere(): boolean {
    return this.#parts.headroom.isFull && this.#parts.hasCalmOthers()
  }

  /** Throws ServerBusyError if this process is full, and so are all other shards. */
  refuseIfAllFull(): void {
    if (this.#parts.headroom.isFull && !this.#parts.hasCalmOthers()) throw this.refusal()
  }

  /** Throws ServerBusyError if this process has no memory for a new room, and no other shard would run it. */
  refuseIfNoRoomFits(): void {
    if (this.#parts.headroom.shortage('room') !== undefined && !this.#parts.hasCalmOthers()) throw this.refusal('room')
  }

  /** Returns undefined if newcomers may enter at once, or else a promise of their turn. Throws or rejects with ServerBusyError. */
  turn(asking: JoinQueueRequest): Promise<void> | undefined {
    const { timer, limit, headroom, sessions } = this.#parts
    if (asking.isExpected === undefined && headroom.shortage('player') === 'memory') throw this.refusal()
    if (timer.idleMs === undefined || limit >= 1 || asking.isExpected?.() === true) return undefined
    sessions.checkSoon()
    if (asking.skipsLine === true ? !headroom.isFull : this.#takes(asking)) return undefined
    // The seat of a traveller may be reserved a moment after its hello, so a traveller always waits.
    if ((headroom.isFull && asking.isExpected === undefined) || this.waiting >= MAX_WAITING) throw this.refusal()
    return new Promise((resolve, reject) => this.#line.push({ ...asking, looks: 0, resolve, reject }))
  }

  /** Measures, and gives out new turns. Call this every 250 ms. Returns true if it must be called again without clients. */
  look(): boolean {
    const { headroom, sessions } = this.#parts
    const watchesMemory = headroom.memory?.look(sessions.playing) === true
    return this.#giveTurns() || watchesMemory
  }

  /** Returns whether players still wait. */
  #giveTurns(): boolean {
    const { timer, limit, loop, sessions, cpuMsPerCore } = this.#parts
    if (timer.idleMs === undefined) return false
    const { cpu } = this.#parts.headroom
    const wasFull = cpu.isFull
    const { playing } = sessions
    const isDegraded = this.#checkRooms()
    const times = { nowMs: timer.nowMs(), idleMs: timer.idleMs(), cpuMsPerCore: cpuMsPerCore?.() }
    cpu.look({ ...times, starvedMs: loop.backlog.starvedMs, limit, isDegraded, isCrowded: playing >= FEW })
    loop.extras.look(times.nowMs, cpu.busyShare, limit, isDegraded)
    if (cpu.isFull !== wasFull) this.#report(playing, isDegraded)
    this.#turns = Math.max(FEW - playing, Math.ceil(Math.max(FEW, playing) * cpu.growth))
    if (this.waiting > 0) this.#line = this.#line.filter((waiter) => this.#staysInLine(waiter))
    return this.waiting > 0
  }

  /** A single server without clients runs no timer, so that it stays idle. It measures when its figures are read. */
  lookIfStale(): void {
    const { timer, headroom, sessions } = this.#parts
    if (sessions.playing === 0 && headroom.cpu.isStale(timer.nowMs())) this.look()
  }

  /** Lets all go on, so that they hear that the server has stopped. */
  close(): void {
    for (const waiter of this.#line.splice(0)) waiter.resolve()
  }

  #takes({ count = 1 }: JoinQueueRequest): boolean {
    if (this.#turns <= 0) return false
    this.#turns -= count
    return true
  }

  #staysInLine(waiter: Waiter): boolean {
    const { signal, isExpected } = waiter
    const isHopeless = this.#parts.headroom.isFull && isExpected === undefined
    if (signal?.aborted === true) waiter.reject(new ServerBusyError(RETRY_MS.min))
    else if (isExpected?.() === true || this.#takes(waiter)) waiter.resolve()
    else if (isHopeless || ++waiter.looks >= TIMEOUT_CHECKS) waiter.reject(this.refusal())
    else return true
    return false
  }

  /** Each refusal names a later time to come back. */
  refusal(cause: BusyCause = this.#parts.headroom.shortage('player') ?? 'cpu'): ServerBusyError {
    const nowMs = this.#parts.timer.nowMs()
    const waitMs = Math.min(RETRY_MS.max, Math.max(RETRY_MS.min, this.#retryAtMs + RETRY_GAP_MS - nowMs))
    this.#retryAtMs = nowMs + waitMs
    this.refused++
    const limit =
      cause === 'cpu' ? undefined : this.#parts.headroom.memory?.limitAgainst(cause === 'memory' ? 'player' : cause)
    return new ServerBusyError(Math.round(waitMs), cause, limit)
  }

  /** Returns whether most played rooms leave out snapshots. Tells them if the process has time again. */
  #checkRooms(): boolean {
    const { played } = this.#parts.loop
    let degraded = 0
    for (let at = 0; at < played.length; at++) {
      const room = played[at]?.room
      if (!(room instanceof ServerRoom) || room.time.pace.governor.level === 0) continue
      degraded++
      if (this.#parts.headroom.cpu.busyShare < SPARE_SHARE) room.time.pace.governor.processHasTime()
    }
    return degraded > played.length / 2
  }

  #report(playing: number, isDegraded: boolean): void {
    const { headroom, log, limit } = this.#parts
    const { isFull, busyShare } = headroom.cpu
    const state = `With ${playing} players, the process is busy ${Math.round(100 * busyShare)} % of the time`
    if (!isFull) return log({ level: 'info', event: 'door-open', message: `new players get in again. ${state}.` })
    const why = isDegraded ? 'its rooms leave out snapshots' : `limits.maxBusyShare is ${limit}`
    const message = `new players are turned away, so that those inside play on. ${state}, and ${why}. Add shards or servers, or look for other programs that use the CPU.`
    log({ level: 'warn', event: 'door-closed', message })
  }
}
