/**
 * Says what still fits into the memory of a process's container. New rooms stop at `maxMemoryShare`. The rest is a
 * reserve: a third for existing matches, a third for memory that is only believed to be free, and a third for garbage.
 */
import type { Log } from '../log/log-line.ts'
import { COPY_SHARE, RoomMemoryEstimate } from './room-memory-estimate.ts'

const MB = 2 ** 20
export const DEFAULT_MEMORY_SHARE = 0.85
/** A large machine may be nearly full of other programs, and still have space for many rooms. */
const MAX_RESERVE_BYTES = 512 * MB
/** The growth that is assumed before any is measured. A match that resumes has fitted before, and its players wait. */
const ASSUMED_GROWTH = { room: 16 * MB, match: MB }
/** The note has this size until a room is measured. If its rooms kill a process at once, the next one takes fewer. */
const UNMEASURED_BYTES = 32 * MB
/** If a room seems to grow by more than this share of the limit, other code in the process has probably grown. */
const MAX_GROWTH_SHARE = 1 / 8
/** Below this share of their peak number, new players reuse the memory of those who have left. */
const REUSING_PLAYERS = 0.875
const FEW_PLAYERS = 16
const READING_MS = 200
/** A match that waits asks again within this time, unless it has resumed elsewhere. */
const WAITING_MS = 5_000
const COLLECT_MS = { muchGarbage: 2_000, otherwise: 30_000 }
/** V8 leaks 56 bytes for each requested collection. Each lengthens the gap by this much, which allows 14 MB in a year. */
const COLLECT_BACKOFF_MS = 1
/** A full server opens a room whenever one has ended. The log reports it as free only after this long. */
const CALM_MS = 30_000

/** `match` is a room that exists already: it resumes, migrates here or fails over. `copy` is a standby's. */
export type Need = 'player' | 'room' | 'match' | 'copy'

export interface MemoryReading {
  readonly limitBytes: number
  /** What all processes of the container use, without the page cache. */
  readonly usedBytes: number
  /** This process's own memory. */
  readonly residentBytes: number
}

export interface MemoryOptions {
  /** `maxMemoryShare` */
  readonly share: number
  /** How many shards share the container. Each may promise only its part of the free memory. */
  readonly processes: number
  /** The longest history that a room keeps. */
  readonly historyMs?: number | undefined
  readonly log: Log
  nowMs(): number
  read(): MemoryReading
  /** Starts a garbage collection. An idle process would keep its ended rooms for a long time. */
  collect?(): void
  /** Passes a room's size to the next process, which has to resume its matches before it can measure them. */
  readonly sizeNote?: { readonly bytes: number; write(bytes: number): void } | undefined
}

/** The memory that new rooms may fill. */
export function bytesForRooms(limitBytes: number, share = DEFAULT_MEMORY_SHARE): number {
  return limitBytes - Math.min(MAX_RESERVE_BYTES, (1 - share) * limitBytes)
}

export class MemoryHeadroom {
  readonly #estimate: RoomMemoryEstimate
  readonly #options: MemoryOptions
  /** When each waiting match last asked. */
  readonly #waiting = new Map<string, number>()
  readonly #players = { now: 0, peak: 0 }
  #reading: MemoryReading = { limitBytes: 0, usedBytes: 0, residentBytes: 0 }
  #readMs = Number.NEGATIVE_INFINITY
  #collectedMs = Number.NEGATIVE_INFINITY
  #minCollectMs = 0
  #uncollectedRooms = 0
  /** When a new room last did not fit. Undefined once the log has said that they fit again. */
  #fullMs: number | undefined

  constructor(options: MemoryOptions) {
    this.#options = options
    this.#estimate = new RoomMemoryEstimate(options.historyMs)
  }

  get waitingMatches(): number {
    return this.#waiting.size
  }

  /** What one more room is expected to take. */
  get roomBytes(): number {
    this.#read()
    return this.#estimate.openBytes + this.#growthBytes('room')
  }

  fits(need: Need): boolean {
    const { limitBytes, usedBytes } = this.#read()
    const { rooms, openBytes, growing, reusableBytes } = this.#estimate
    const freeBytes = limitBytes - usedBytes
    const third = this.#reserveBytes / 3
    if (need === 'player') {
      const reuses = this.#players.now < Math.max(FEW_PLAYERS, REUSING_PLAYERS * this.#players.peak)
      return freeBytes >= (reuses ? third / 2 : 2 * third)
    }
    if (need === 'room' && this.#waiting.size > 0) return false
    // No estimate may keep a process empty, because only a room can correct it.
    if (rooms === 0 && need !== 'copy' && freeBytes > third / 2 + openBytes) return true
    const growthBytes = this.#growthBytes(need)
    const ownBytes = (need === 'copy' ? COPY_SHARE : 1) * (openBytes + growthBytes)
    const moreBytes = ownBytes + growing * growthBytes - reusableBytes
    if (moreBytes <= 0) return freeBytes - openBytes >= third
    return freeBytes - moreBytes * this.#options.processes >= (need === 'room' ? 3 : 2) * third
  }

  /** Like `fits`, for a match that asks again until it does. New rooms wait behind it. */
  mayResume(id: string): boolean {
    if (this.fits('match')) return true
    if (!this.#waiting.has(id)) {
      const message = `the match waits, and resumes when memory is free. ${this.#state}.`
      this.#options.log({ level: 'warn', event: 'match-waits', message, room: id })
    }
    this.#waiting.set(id, this.#options.nowMs())
    return false
  }

  isWaiting(id: string): boolean {
    return this.#waiting.has(id)
  }

  /** Call this before a room is built, and `built` after its first hook has run. */
  opening(): void {
    this.#read(0)
  }

  opened(id: string): void {
    this.#waiting.delete(id)
    this.#estimate.opened(id, this.#options.nowMs())
  }

  built(): void {
    const before = this.#reading
    this.#reading = this.#options.read()
    this.#estimate.built(this.#reading.residentBytes - before.residentBytes)
    this.#estimate.measure(this.#reading.residentBytes, this.#options.nowMs())
    this.#writeNote()
  }

  closed(id: string): void {
    this.#estimate.closed(id)
    this.#uncollectedRooms++
    this.#readMs = Number.NEGATIVE_INFINITY
  }

  countCopies(copies: number): void {
    this.#estimate.copies = copies
  }

  /** Call this about four times a second. Returns true if it must be called again, even without clients. */
  look(players: number): boolean {
    const nowMs = this.#options.nowMs()
    this.#players.now = players
    this.#players.peak = Math.max(this.#players.peak, players)
    for (const [id, askedMs] of this.#waiting) if (nowMs - askedMs > WAITING_MS) this.#waiting.delete(id)
    this.#writeNote()
    this.#report(!this.fits('room'), nowMs)
    const { limitBytes, usedBytes } = this.#reading
    const isTight = this.#fullMs !== undefined || limitBytes - usedBytes < 2 * this.#reserveBytes
    if (!isTight) return false
    this.#collect(nowMs)
    return this.#fullMs !== undefined || this.#estimate.rooms + this.#uncollectedRooms > 0
  }

  /** A process whose rooms are far from filling its memory leaves no note. */
  #writeNote(): void {
    const { limitBytes, usedBytes } = this.#read()
    const { rooms, meanBytes, isMeasured } = this.#estimate
    const { sizeNote, processes } = this.#options
    const bytes = Math.max(meanBytes, isMeasured ? 0 : UNMEASURED_BYTES)
    if (rooms * processes * Math.max(bytes, UNMEASURED_BYTES) > (limitBytes - usedBytes) / 4) sizeNote?.write(bytes)
  }

  #collect(nowMs: number): void {
    const isMuch = this.#uncollectedRooms * this.roomBytes * this.#options.processes >= this.#reserveBytes / 6
    if (nowMs - this.#collectedMs < Math.max(this.#minCollectMs, COLLECT_MS[isMuch ? 'muchGarbage' : 'otherwise']))
      return
    this.#minCollectMs += COLLECT_BACKOFF_MS
    this.#collectedMs = nowMs
    this.#uncollectedRooms = 0
    this.#options.collect?.()
  }

  #report(isFull: boolean, nowMs: number): void {
    const { log, share } = this.#options
    if (isFull && this.#fullMs === undefined) {
      const message = `new rooms are refused, so that the running matches keep their memory. ${this.#state}, and maxMemoryShare is ${share}. If this lasts, add memory or servers.`
      log({ level: 'warn', event: 'memory-full', message })
    }
    if (isFull) this.#fullMs = nowMs
    else if (nowMs - (this.#fullMs ?? nowMs) >= CALM_MS) {
      this.#fullMs = undefined
      log({ level: 'info', event: 'memory-free', message: `new rooms fit again. ${this.#state}.` })
    }
  }

  get #state(): string {
    const { limitBytes, usedBytes } = this.#reading
    const { rooms, growing } = this.#estimate
    const mb = (bytes: number) => Math.round(bytes / MB)
    return `${mb(usedBytes)} of ${mb(limitBytes)} MB are in use, the ${rooms} rooms of this process may grow by ${mb(growing * this.#growthBytes('room'))} MB, another takes about ${(this.roomBytes / MB).toFixed(1)} MB`
  }

  get #reserveBytes(): number {
    const { limitBytes } = this.#reading
    return limitBytes - bytesForRooms(limitBytes, this.#options.share)
  }

  #growthBytes(need: Need): number {
    // `onRestore` runs only in the first tick, so what a new room takes at once may be growth in a resumed one.
    const noted = (this.#options.sizeNote?.bytes ?? 0) - this.#estimate.openBytes
    const assumed = Math.max(ASSUMED_GROWTH[need === 'room' ? need : 'match'], noted)
    return Math.min(this.#estimate.growthBytes(assumed), MAX_GROWTH_SHARE * this.#reading.limitBytes)
  }

  #read(maxAgeMs = READING_MS): MemoryReading {
    const nowMs = this.#options.nowMs()
    if (nowMs - this.#readMs < maxAgeMs) return this.#reading
    this.#readMs = nowMs
    this.#reading = this.#options.read()
    this.#estimate.measure(this.#reading.residentBytes, nowMs)
    return this.#reading
  }
}
