/**
 * Lets clients share the main part of a snapshot message (the body), so that it is encoded only once. This works for
 * clients that have the same baseline and see the same entities, such as teammates. When this store is full, further
 * bodies are not shared.
 */

import type { ClientInterest } from './client-interest.ts'
import type { EventFilter } from './event-filter.ts'
import type { UpdatePrioritizer } from './update-prioritizer.ts'
import { SHOWN_AFTER, SHOWN_BEFORE, type VisiblePlayers } from './visible-players.ts'
import type { VisibleSetFinder } from './visible-set-finder.ts'

/**
 * If no two clients had an equal body in this many snapshots, the server looks for equal bodies only in every 16th
 * snapshot, to save time. The body is the main part of a snapshot message.
 */
const TICKS_BEFORE_DOUBT = 60
const DOUBT_MASK = 15
const MAX_BODIES = 64
const MAX_INTS = 64 * 1024
const MAX_BYTES = 128 * 1024

export class SnapshotBodyCache {
  private readonly hashes = new Int32Array(MAX_BODIES)
  private readonly intStarts = new Int32Array(MAX_BODIES + 1)
  private readonly byteStarts = new Int32Array(MAX_BODIES + 1)
  /** These two grow as needed, up to `MAX_INTS` and `MAX_BYTES`. */
  private ints = new Int32Array(0)
  private bytes = new Uint8Array(0)
  private readonly seatWords: Int32Array
  private readonly finder: VisibleSetFinder
  private readonly filter: EventFilter
  private count = 0
  /**
   * Everything that a client's body depends on is written to `ints`, as a list of numbers. This is the length of the
   * current client's list. 0: its body is not shared.
   */
  private length = 0
  private hash = 0
  private fruitless = 0
  private looks = true

  constructor(seatRows: number, finder: VisibleSetFinder, filter: EventFilter) {
    this.finder = finder
    this.filter = filter
    this.seatWords = new Int32Array(3 * ((seatRows + 31) >> 5))
  }

  /** Call this once per snapshot, before messages to clients are made. */
  begin(): void {
    this.count = 0
    this.length = 0
    this.fruitless++
    this.looks = this.fruitless < TICKS_BEFORE_DOUBT || (this.fruitless & DOUBT_MASK) === 0
  }

  /** Call this instead of `describe` for a client whose body may differ from all others. */
  skip(): void {
    this.length = 0
  }

  describe(
    viewer: ClientInterest,
    { told, shifts }: Pick<UpdatePrioritizer, 'told' | 'shifts'>,
    players: VisiblePlayers,
    baselineTick: number,
    now: number,
  ): void {
    this.length = 0
    if (!this.looks) return
    const { filter } = this
    const { place, count } = this.finder
    const { sent } = viewer
    const start = this.intStarts[this.count] ?? 0
    const record = baselineTick < 0 ? -1 : sent.find(baselineTick)
    const end = sent.end(record)
    const events = filter.total
    const max = 3 + this.seatWords.length + 2 * (end - sent.start(record)) + count + events * (1 + filter.stride)
    if (this.count === MAX_BODIES || start + max > MAX_INTS) return
    if (!this.describeSeats(viewer, players, baselineTick, now)) return
    if (start + max > this.ints.length) {
      const larger = new Int32Array(Math.min(MAX_INTS, 2 * (start + max)))
      larger.set(this.ints)
      this.ints = larger
    }
    const { ints } = this
    let at = start
    ints[at++] = baselineTick
    ints[at++] = count
    ints[at++] = events
    for (let n = 0; n < this.seatWords.length; n++) ints[at++] = this.seatWords[n] ?? 0
    for (let n = sent.start(record); n < end; n++) {
      if (!sent.isThere(n)) continue
      const lag = sent.lags[n] ?? 0
      ints[at++] = (sent.rows[n] ?? 0) | (lag << 16)
      ints[at++] = (lag === 0 ? 0 : (sent.origins[n] ?? 0)) | ((sent.shifts?.[n] ?? 0) << 16)
    }
    for (let i = 0; i < count; i++) ints[at++] = (place[i] ?? 0) | ((told[i] ?? 0) << 16) | ((shifts[i] ?? 0) << 17)
    for (let tick = baselineTick + 1; events > 0 && tick <= now; tick++) {
      for (let n = 0; n < filter.count(tick); n++) {
        const start = filter.at(tick, n)
        ints[at++] = tick
        for (let i = 0; i < filter.stride; i++) ints[at++] = filter.ints[start + i] ?? 0
      }
    }
    let hash = 0
    for (let n = start; n < at; n++) hash = Math.imul(hash ^ (ints[n] ?? 0), 0x01000193)
    this.hash = hash
    this.length = at - start
  }

  /**
   * Describes in `seatWords` which players the client sees now, and which it saw in its baseline. Returns false if this
   * client cannot share its body with others.
   */
  private describeSeats(
    { since }: ClientInterest,
    players: VisiblePlayers,
    baselineTick: number,
    now: number,
  ): boolean {
    const { seatWords } = this
    const { seats, count, when } = players
    const words = seatWords.length / 3
    seatWords.fill(0)
    for (let n = 0; n < count; n++) {
      const seat = seats[n] ?? 0
      const bit = 1 << (seat & 31)
      const word = seat >> 5
      if (((when[seat] ?? 0) & SHOWN_BEFORE) !== 0) seatWords[word] = (seatWords[word] ?? 0) | bit
      if (((when[seat] ?? 0) & SHOWN_AFTER) === 0) continue
      seatWords[words + word] = (seatWords[words + word] ?? 0) | bit
      const from = since[seat] ?? -1
      if (from <= baselineTick) continue
      if (from !== now) return false
      seatWords[2 * words + word] = (seatWords[2 * words + word] ?? 0) | bit
    }
    return true
  }

  /**
   * If the same body (the main part of a snapshot message) was already encoded for another client, copies it into
   * `into`, starting at `offset`, and returns the offset after it. Otherwise returns -1.
   */
  copy(into: Uint8Array, offset: number): number {
    if (this.length === 0) return -1
    const own = this.intStarts[this.count] ?? 0
    for (let n = 0; n < this.count; n++) {
      if (this.hashes[n] !== this.hash || !this.isSame(this.intStarts[n] ?? 0, this.intStarts[n + 1] ?? 0, own))
        continue
      this.fruitless = 0
      const from = this.byteStarts[n] ?? 0
      const bytes = (this.byteStarts[n + 1] ?? 0) - from
      for (let i = 0; i < bytes; i++) into[offset + i] = this.bytes[from + i] ?? 0
      return offset + bytes
    }
    return -1
  }

  private isSame(start: number, end: number, own: number): boolean {
    const { ints } = this
    if (end - start !== this.length) return false
    for (let n = 0; n < this.length; n++) if (ints[start + n] !== ints[own + n]) return false
    return true
  }

  /**
   * Stores the encoded body, which is in `bytes` from `start` to `end`, so that `copy` can reuse it for other clients.
   */
  keep(bytes: Uint8Array, start: number, end: number): void {
    const to = this.byteStarts[this.count] ?? 0
    if (this.length === 0 || to + end - start > MAX_BYTES) return
    if (to + end - start > this.bytes.length) {
      const larger = new Uint8Array(Math.min(MAX_BYTES, 2 * (to + end - start)))
      larger.set(this.bytes)
      this.bytes = larger
    }
    for (let at = start; at < end; at++) this.bytes[to + at - start] = bytes[at] ?? 0
    this.hashes[this.count] = this.hash
    this.intStarts[this.count + 1] = (this.intStarts[this.count] ?? 0) + this.length
    this.count++
    this.byteStarts[this.count] = to + end - start
  }
}
