/** Stores the newest ticks of a room until all its standbys have them. No tick in between is missing, but one record stands for all ticks of an idle period. */
import type { TickRecord } from '../../room/match/standby-stream.ts'

/**
 * Removing the first entries of an array moves all others. So deleted records leave the arrays only when there are this
 * many, or when no others are left.
 */
const COMPACT = 256

export class ReplicationLog {
  /** The newest tick in the log. The next record must begin with tick `newest + 1`, even if the log is empty. */
  newest: number
  readonly #records: TickRecord[] = []
  readonly #atMs: number[] = []
  /** The total size of all records before each record. The last entry is the size of all records until now. */
  readonly #offsets = [0]
  /** Index of the oldest record that is not deleted. */
  #head = 0

  constructor(newest: number) {
    this.newest = newest
  }

  /** The oldest tick in the log. If the log is empty, the tick after the newest. */
  get first(): number {
    const oldest = this.#records[this.#head]
    return oldest === undefined ? this.newest + 1 : firstTickOf(oldest)
  }

  get bytes(): number {
    return this.bytesBetween(this.first - 1, this.newest)
  }

  /** Adds the record of the next tick. */
  append(record: TickRecord, nowMs: number): void {
    const offset = this.#offsets[this.#records.length] ?? 0
    this.newest = record.tick
    this.#records.push(record)
    this.#atMs.push(nowMs)
    this.#offsets.push(offset + record.journal.length + record.session.length)
  }

  at(tick: number): TickRecord | undefined {
    return tick < this.first ? undefined : this.#records[this.#indexOf(tick)]
  }

  /** When the record of this tick was added. Undefined if it is not in the log. */
  timeOf(tick: number): number | undefined {
    return tick < this.first ? undefined : this.#atMs[this.#indexOf(tick)]
  }

  /** Size in bytes of the records after tick `after`, up to and including tick `upTo`, as far as they are stored. */
  bytesBetween(after: number, upTo: number): number {
    return (this.#offsets[this.#indexOf(upTo + 1)] ?? 0) - (this.#offsets[this.#indexOf(after + 1)] ?? 0)
  }

  deleteUpTo(tick: number): void {
    const head = this.#indexOf(tick + 1)
    if (head === this.#head) return
    this.#head = head
    if (this.#head < COMPACT && this.#head < this.#records.length) return
    this.#records.splice(0, this.#head)
    this.#atMs.splice(0, this.#head)
    this.#offsets.splice(0, this.#head)
    this.#head = 0
  }

  /** Deletes all records. The next record must be that of tick `newest + 1`. */
  clear(newest: number): void {
    this.deleteUpTo(this.newest)
    this.newest = newest
  }

  /** Returns the index of the oldest record that has this tick or a later one, or else the number of records. */
  #indexOf(tick: number): number {
    let low = this.#head
    let high = this.#records.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#records[middle]?.tick ?? 0) < tick) low = middle + 1
      else high = middle
    }
    return low
  }
}

export function firstTickOf({ tick, stillTicks = 1 }: TickRecord): number {
  return tick - stillTicks + 1
}
