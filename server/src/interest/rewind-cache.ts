/**
 * A cache of past snapshots as clients had them. Judging shots needs the same snapshots repeatedly, and rebuilding them
 * is slow.
 */
import type { CompiledGame, SnapshotSource } from '@tickmesh/shared/internal'
import type { ClientSnapshotRewind } from './client-snapshot-rewind.ts'
import type { VisibleSetHistory } from './visible-set-history.ts'

/** Each seat has two slots. If those would take more than this, seats share them, but at least `MIN_PAIRS` pairs stay. */
const MAX_BYTES = 8 * 2 ** 20
const MIN_PAIRS = 8
/** A slot keeps its memory for at least this many ticks after its snapshot has left the room's history. */
const SPARE_TICKS = 256

export class RewindCache implements SnapshotSource {
  private readonly past: ClientSnapshotRewind
  private readonly worldInts: number
  /** A slot gets its memory when it is first used. */
  private readonly memories: (Int32Array | undefined)[]
  private readonly ticks: Int32Array
  private readonly seats: Int32Array
  /**
   * Index of the cached snapshot that `find` returned last. The next call of `find` must not overwrite it: a player's
   * screen is drawn from two snapshots, and the caller needs both at once.
   */
  private last = -1
  private trimmedAt = 0
  private seat = 0
  private sent: VisibleSetHistory | undefined

  constructor(past: ClientSnapshotRewind, { worldInts, maxPlayers }: CompiledGame) {
    const length = 2 * Math.min(maxPlayers, Math.max(MIN_PAIRS, Math.floor(MAX_BYTES / 8 / worldInts)))
    this.past = past
    this.worldInts = worldInts
    this.memories = Array.from({ length }, () => undefined)
    this.ticks = new Int32Array(length).fill(-1)
    this.seats = new Int32Array(length).fill(-1)
  }

  /** Selects the client whose past snapshots `find` returns from now on. */
  of(seat: number, sent: VisibleSetHistory | undefined): this {
    this.seat = seat
    this.sent = sent
    return this
  }

  /** Writes only the counts and ids of the selected client's snapshot. Returns false if it is not stored. */
  fillIds(tick: number, out: Int32Array): boolean {
    return this.sent !== undefined && this.past.fillIds(this.sent, tick, out)
  }

  /** Drops a seat's snapshots. Call this when the seat gets another player. */
  forget(seat: number): void {
    for (let slot = 0; slot < this.seats.length; slot++) if (this.seats[slot] === seat) this.ticks[slot] = -1
  }

  /** Frees the slots that have long been unused, such as those of bots that gave their seats to players. */
  trim(oldestKeptTick: number): void {
    if (oldestKeptTick < this.trimmedAt + SPARE_TICKS) return
    const { ticks } = this
    for (let slot = 0; slot < ticks.length; slot++) {
      if ((ticks[slot] ?? -1) >= this.trimmedAt) continue
      ticks[slot] = -1
      this.memories[slot] = undefined
    }
    this.trimmedAt = oldestKeptTick
  }

  /**
   * Returns the snapshot of `tick` as the selected client had it. The next call does not overwrite the result, but
   * later calls may.
   */
  find(tick: number): Int32Array | undefined {
    const { ticks, seats, seat, sent } = this
    if (sent === undefined || tick < 0) return undefined
    const first = (2 * seat) % ticks.length
    for (let slot = first; slot < first + 2; slot++) {
      if (ticks[slot] !== tick || seats[slot] !== seat) continue
      this.last = slot
      return this.memories[slot]
    }
    const slot = first === this.last ? first + 1 : first
    const memory = this.memories[slot] ?? new Int32Array(this.worldInts)
    this.memories[slot] = memory
    ticks[slot] = -1
    if (!this.past.fill(sent, tick, memory)) return undefined
    this.last = slot
    ticks[slot] = tick
    seats[slot] = seat
    return memory
  }
}
