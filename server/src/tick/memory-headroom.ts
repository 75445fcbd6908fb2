/**
 * Says what still fits within each memory limit of a process. New rooms stop at `maxMemoryShare`. The rest is a
 * reserve: a third for existing matches, a third for memory that is only believed to be free, and a third for garbage.
 */
import type { Log } from '../log/log-line.ts'
import {
  freeBytesOf,
  type HeapGauge,
  type MemoryLimit,
  type MemoryLimits,
  tightestOf,
} from '../platform/memory-limits.ts'
import { HeapHeadroom } from './heap-headroom.ts'
import { COPY_SHARE, RoomMemoryEstimate } from './room-memory-estimate.ts'

const MB = 2 ** 20
export const DEFAULT_MEMORY_SHARE = 0.85
/** A large machine may be nearly full of other programs, and still have space for many rooms. */
const MAX_RESERVE_BYTES = 512 * MB
/** V8 may abort once its heap is 80 % full, if collections then take most of the time. So the heap's reserve is larger. */
const EXTRA_HEAP_RESERVE = 0.05
const HEAP = "V8's heap"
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
  readonly limits: MemoryLimits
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
  readonly heap?: HeapGauge | undefined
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
  readonly #heap: HeapHeadroom | undefined
  readonly #estimate: RoomMemoryEstimate
  readonly #options: MemoryOptions
  /** When each waiting match last asked. */
  readonly #waiting = new Map<string, number>()
  readonly #players = { now: 0, peak: 0 }
  #reading: MemoryReading = { limits: [{ name: '', limitBytes: 0, usedBytes: 0 }], residentBytes: 0 }
  #liveHeapBytes = 0
  /** Since when no room has fitted into the heap. */
  #heapFullMs: number | undefined
  #readMs = Number.NEGATIVE_INFINITY
  #collectedMs = Number.NEGATIVE_INFINITY
  #minCollectMs = 0
  #uncollectedRooms = 0
  /** When a new room last did not fit. Undefined once the log has said that they fit again. */
  #fullMs: number | undefined

  constructor(options: MemoryOptions) {
    this.#options = options
    this.#estimate = new RoomMemoryEstimate(options.historyMs)
    this.#heap = options.heap && new HeapHeadroom(options.heap)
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
    return this.limitAgainst(need) === undefined && !(need === 'room' && this.#waiting.size > 0)
  }

  /** The name of the limit within which this does not fit, if there is one. */
  limitAgainst(need: Need): string | undefined {
    for (const limit of this.#read().limits) if (!this.#fitsWithin(limit, need)) return limit.name
    return this.#fitsHeap(need) ? undefined : HEAP
  }

  #fitsHeap(need: Need): boolean {
    const heap = this.#heap
    // An empty process takes any room, and its players.
    if (heap === undefined || (this.#estimate.rooms === 0 && need !== 'copy')) return true
    const third = ((1 - this.#options.share + EXTRA_HEAP_RESERVE) * heap.limitBytes) / 3
    const freeBytes = heap.limitBytes - this.#liveHeapBytes
    // A player or a copy adds little to the heap.
    if (need === 'player' || need === 'copy') return freeBytes >= third
    return freeBytes - heap.roomBytes >= (need === 'room' ? 3 : 2) * third
  }

  #fitsWithin(limit: MemoryLimit, need: Need): boolean {
    const { rooms, openBytes, growing, reusableBytes } = this.#estimate
    const freeBytes = freeBytesOf(limit)
    const third = this.#reserveBytes(limit) / 3
    if (need === 'player') {
      const reuses = this.#players.now < Math.max(FEW_PLAYERS, REUSING_PLAYERS * this.#players.peak)
      return freeBytes >= (reuses ? third / 2 : 2 * third)
    }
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
      const message = `the match waits, and resumes when memory is free. ${this.#state('match')}.`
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
    this.#heap?.opening()
  }

  opened(id: string): void {
    this.#waiting.delete(id)
    this.#estimate.opened(id, this.#options.nowMs())
    this.#heap?.countRooms(this.#estimate.rooms)
  }

  built(): void {
    this.#heap?.built()
    this.#liveHeapBytes = this.#heap?.liveBytes ?? 0
    const before = this.#reading
    this.#reading = this.#options.read()
    this.#estimate.built(this.#reading.residentBytes - before.residentBytes)
    this.#estimate.measure(this.#reading.residentBytes, this.#options.nowMs())
    this.#writeNote()
  }

  closed(id: string): void {
    this.#estimate.closed(id)
    this.#heap?.countRooms(this.#estimate.rooms)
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
    const isNearLimit = this.#reading.limits.some((limit) => freeBytesOf(limit) < 2 * this.#reserveBytes(limit))
    this.#heapFullMs = this.#fitsHeap('room') ? undefined : (this.#heapFullMs ?? nowMs)
    if (this.#fullMs === undefined && !isNearLimit) return false
    this.#collect(nowMs)
    return this.#fullMs !== undefined || this.#estimate.rooms + this.#uncollectedRooms > 0
  }

  /** A process whose rooms are far from filling its memory leaves no note. */
  #writeNote(): void {
    const freeBytes = freeBytesOf(tightestOf(this.#read().limits))
    const { rooms, meanBytes, isMeasured } = this.#estimate
    const { sizeNote, processes } = this.#options
    const bytes = Math.max(meanBytes, isMeasured ? 0 : UNMEASURED_BYTES)
    if (rooms * processes * Math.max(bytes, UNMEASURED_BYTES) > freeBytes / 4) sizeNote?.write(bytes)
  }

  #collect(nowMs: number): void {
    const endedBytes = this.#uncollectedRooms * this.roomBytes * this.#options.processes
    const isMuch = endedBytes >= this.#reserveBytes(this.#reading.limits[0]) / 6
    // What filled the heap may be garbage by now. That gets less likely the longer the heap stays full.
    const heapGapMs = this.#heapFullMs === undefined ? COLLECT_MS.otherwise : (nowMs - this.#heapFullMs) / 4
    const gapMs = isMuch ? 0 : Math.min(COLLECT_MS.otherwise, heapGapMs)
    if (nowMs - this.#collectedMs < Math.max(this.#minCollectMs, COLLECT_MS.muchGarbage, gapMs)) return
    this.#minCollectMs += COLLECT_BACKOFF_MS
    this.#collectedMs = nowMs
    this.#uncollectedRooms = 0
    this.#options.collect?.()
  }

  #report(isFull: boolean, nowMs: number): void {
    const { log, share } = this.#options
    if (isFull && this.#fullMs === undefined) {
      const remedy =
        this.limitAgainst('room') === HEAP
          ? "raise Node's --max-old-space-size, or add servers"
          : 'add memory or servers'
      const message = `new rooms are refused, so that the running matches keep their memory. ${this.#state('room')}, and maxMemoryShare is ${share}. If this lasts, ${remedy}.`
      log({ level: 'warn', event: 'memory-full', message })
    }
    if (isFull) this.#fullMs = nowMs
    else if (nowMs - (this.#fullMs ?? nowMs) >= CALM_MS) {
      this.#fullMs = undefined
      log({ level: 'info', event: 'memory-free', message: `new rooms fit again. ${this.#state('room')}.` })
    }
  }

  #state(need: Need): string {
    const [heap, { limits }, { rooms, growing }] = [this.#heap, this.#reading, this.#estimate]
    const mb = (bytes: number) => Math.round(bytes / MB)
    const another = (bytes: number) => `another takes about ${(bytes / MB).toFixed(1)} MB`
    if (heap !== undefined && this.limitAgainst(need) === HEAP)
      return `${mb(this.#liveHeapBytes)} of ${mb(heap.limitBytes)} MB are in use in ${HEAP}, this process has ${rooms} rooms, ${another(heap.roomBytes)}`
    const { name, limitBytes, usedBytes } = limits.find((limit) => !this.#fitsWithin(limit, need)) ?? tightestOf(limits)
    return `${mb(usedBytes)} of ${mb(limitBytes)} MB are in use in ${name}, the ${rooms} rooms of this process may grow by ${mb(growing * this.#growthBytes('room'))} MB, ${another(this.roomBytes)}`
  }

  #reserveBytes({ limitBytes }: MemoryLimit): number {
    return limitBytes - bytesForRooms(limitBytes, this.#options.share)
  }

  #growthBytes(need: Need): number {
    // `onRestore` runs only in the first tick, so what a new room takes at once may be growth in a resumed one.
    const noted = (this.#options.sizeNote?.bytes ?? 0) - this.#estimate.openBytes
    const assumed = Math.max(ASSUMED_GROWTH[need === 'room' ? need : 'match'], noted)
    return Math.min(this.#estimate.growthBytes(assumed), MAX_GROWTH_SHARE * this.#reading.limits[0].limitBytes)
  }

  #read(maxAgeMs = READING_MS): MemoryReading {
    const nowMs = this.#options.nowMs()
    if (nowMs - this.#readMs < maxAgeMs) return this.#reading
    this.#readMs = nowMs
    this.#reading = this.#options.read()
    this.#liveHeapBytes = this.#heap?.liveBytes ?? 0
    this.#estimate.measure(this.#reading.residentBytes, nowMs)
    return this.#reading
  }
}
