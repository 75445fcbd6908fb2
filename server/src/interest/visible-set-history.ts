/**
 * Remembers which entities one client had in each of its latest snapshots, and when each entity was last updated. A
 * snapshot message does not update every entity.
 */

/** At least this many snapshots are remembered per client. Must equal `CAPACITY` in `sent-snapshots.ts`. */
const MIN_CAPACITY = 128
const FIRST_STRIDE = 32
const ROWS_PER_CACHE_LINE = 32
/**
 * What is noted of a snapshot: its tick, how many entities it has, and 1 if it left an entity out. If not, its `lags`
 * are 0.
 */
const TICK = 0
const COUNT = 1
const PARTIAL = 2
const WIDTH = 3
/** Stored in `lags` for an entity that the client may see but was not sent yet. */
export const WAITING = 0xffff

/** Most clients get every entity in every snapshot. They all read their `lags` and `origins` from this array. */
const ZEROS = /* @__PURE__ */ new Uint16Array(2 ** 16)

function sharedZeros(length: number): Uint16Array {
  return length <= ZEROS.length ? ZEROS : new Uint16Array(length)
}

export class VisibleSetHistory {
  /** For each entity that the client may see: its index in the server's snapshot. */
  rows: Uint16Array
  /**
   * For each entity that the client may see: how old its last update was at the time of the snapshot, in ticks.
   * `WAITING`: it was never sent.
   */
  lags: Uint16Array
  /**
   * For each entity whose lag is above 0: its index in the server's snapshot at its last update. For an entity that
   * was never sent: how many ticks it has waited.
   */
  origins: Uint16Array
  /** For each entity that the client may see: its shift, as in teleport-recount.ts. Undefined while all have been 0. */
  shifts: Uint8Array | undefined = undefined
  newest = -1
  private stride = FIRST_STRIDE
  /** WIDTH numbers for each snapshot. They stand side by side, so that the processor fetches them together. */
  private readonly records: Int32Array
  /** The capacity is a power of two. This is one less. */
  private readonly mask: number
  private pushed = 0
  private sharesZeros = true

  /** Remembers at least this many snapshots. */
  constructor(snapshots: number) {
    const capacity = Math.max(MIN_CAPACITY, 2 ** Math.ceil(Math.log2(snapshots)))
    this.mask = capacity - 1
    this.rows = new Uint16Array(capacity * FIRST_STRIDE)
    this.lags = sharedZeros(this.rows.length)
    this.origins = this.lags
    this.records = new Int32Array(capacity * WIDTH)
  }

  /**
   * Returns the `record` number of this tick's snapshot, which other methods need. -1: the snapshot is no longer
   * stored.
   */
  find(tick: number): number {
    for (let n = 1; n <= this.mask + 1 && n <= this.pushed; n++) {
      const slot = (this.pushed - n) & this.mask
      const found = this.records[slot * WIDTH + TICK] ?? -1
      if (found === tick) return slot
      if (found < tick) return -1
    }
    return -1
  }

  /** Returns the index in `rows` of the snapshot's first entity. */
  start(record: number): number {
    return record * this.stride
  }

  /** Returns the index in `rows` after the snapshot's last entity. For `record` -1 it equals `start`. */
  end(record: number): number {
    return record * this.stride + (record < 0 ? 0 : (this.records[record * WIDTH + COUNT] ?? 0))
  }

  /** Returns the index in `rows` of an entity of the newest snapshot. -1: it was not in the client's view. */
  findNewest(entity: number): number {
    const record = this.find(this.newest)
    let low = this.start(record)
    let high = this.end(record)
    while (low < high) {
      const middle = (low + high) >> 1
      const found = this.rows[middle] ?? 0
      if (found === entity) return middle
      if (found < entity) low = middle + 1
      else high = middle
    }
    return -1
  }

  /** Returns false if the client was not sent this entity yet. `at` is an index into `rows`. */
  isThere(at: number): boolean {
    return this.lags[at] !== WAITING
  }

  /** Returns whether the snapshot left out an entity that the client may see. */
  isPartial(record: number): boolean {
    return record >= 0 && this.records[record * WIDTH + PARTIAL] === 1
  }

  /** Notes that the newest snapshot did not update an entity. `at` is an index into `rows`. */
  leaveOut(at: number, lag: number, origin: number): void {
    if (this.sharesZeros) {
      this.sharesZeros = false
      this.lags = new Uint16Array(this.rows.length)
      this.origins = new Uint16Array(this.rows.length)
    }
    this.records[((this.pushed - 1) & this.mask) * WIDTH + PARTIAL] = 1
    this.lags[at] = lag
    this.origins[at] = origin
  }

  /** Notes the shifts of the newest snapshot's entities. */
  noteShifts(shifts: Uint8Array): void {
    const record = (this.pushed - 1) & this.mask
    const start = this.start(record)
    for (let at = start, end = this.end(record); at < end; at++) {
      const shift = shifts[at - start] ?? 0
      if (shift !== 0) this.shifts ??= new Uint8Array(this.rows.length)
      if (this.shifts !== undefined) this.shifts[at] = shift
    }
  }

  /** Adds a snapshot that updates `max` entities. Returns the index in `rows` for the first one. */
  push(tick: number, max: number): number {
    if (max > this.stride) this.widen(Math.ceil(Math.max(max, 1.5 * this.stride) / FIRST_STRIDE) * FIRST_STRIDE)
    const slot = this.pushed & this.mask
    this.pushed++
    this.newest = tick
    this.records[slot * WIDTH + TICK] = tick
    this.records[slot * WIDTH + COUNT] = max
    const start = slot * this.stride
    if (this.records[slot * WIDTH + PARTIAL] === 1) this.lags.fill(0, start, start + this.stride)
    this.records[slot * WIDTH + PARTIAL] = 0
    return start
  }

  /** Like `ClientInterest.touch`. It reads the newest snapshot's `rows`, and the rows that the next snapshot overwrites. */
  touch(): number {
    const { rows, stride } = this
    const slot = (this.pushed - 1) & this.mask
    let sum = this.records[slot * WIDTH] ?? 0
    const end = Math.min(rows.length, (slot + 2) * stride)
    for (let at = slot * stride; at < end; at += ROWS_PER_CACHE_LINE) sum += rows[at] ?? 0
    return sum
  }

  private widen(stride: number): void {
    const length = (this.mask + 1) * stride
    const widened = <List extends Uint8Array | Uint16Array>(old: List, wide: List) => {
      for (let slot = 0; slot <= this.mask; slot++)
        wide.set(old.subarray(slot * this.stride, (slot + 1) * this.stride), slot * stride)
      return wide
    }
    this.rows = widened(this.rows, new Uint16Array(length))
    this.lags = this.sharesZeros ? sharedZeros(length) : widened(this.lags, new Uint16Array(length))
    this.origins = this.sharesZeros ? this.lags : widened(this.origins, new Uint16Array(length))
    this.shifts &&= widened(this.shifts, new Uint8Array(length))
    this.stride = stride
  }
}
