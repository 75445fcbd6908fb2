/**
 * Keeps the newest of a series of integer records, whose lengths may differ. Records are appended to segments and never
 * move. An emptied segment is reused, so a steady series allocates nothing.
 */

const MIN_SEGMENT_INTS = 1_024
const RECORDS_PER_SEGMENT = 4
/** After this many records, the ring frees the memory that it has not needed for them. */
const TRIM_RECORDS = 128

class Segment {
  readonly ints: Int32Array
  end = 0
  records = 0
  nextSpare: Segment | undefined = undefined

  constructor(length: number) {
    this.ints = new Int32Array(length)
  }
}

export class RecordRing {
  readonly capacity: number
  /** How many records the ring has. */
  count = 0
  readonly #keys: Int32Array
  readonly #starts: Int32Array
  readonly #segments: (Segment | undefined)[]
  #open: Segment | undefined = undefined
  #spare: Segment | undefined = undefined
  #spares = 0
  /** The length of a new segment. */
  #segmentInts = MIN_SEGMENT_INTS
  /** These three count from the last trim. */
  #turns = 0
  #neededSegmentInts = MIN_SEGMENT_INTS
  #minSpares = 0

  constructor(capacity: number) {
    this.capacity = capacity
    this.#keys = new Int32Array(capacity).fill(-1)
    this.#starts = new Int32Array(capacity)
    this.#segments = Array.from({ length: capacity }, () => undefined)
  }

  /**
   * Replaces the record whose key is equal modulo the capacity. Returns where the caller must write the new one in
   * `intsOf(key)`. Keys are 0 or more.
   */
  add(key: number, length: number): number {
    this.evictFor(key)
    // With a little more room, a segment takes as many records after they have grown slightly.
    const wanted = length * Math.min(RECORDS_PER_SEGMENT, this.capacity) + (length >> 2)
    this.#neededSegmentInts = Math.max(this.#neededSegmentInts, wanted)
    this.#segmentInts = Math.max(this.#segmentInts, this.#neededSegmentInts)
    const open = this.#open
    const segment = open !== undefined && open.end + length <= open.ints.length ? open : this.#openNext(length)
    const slot = key % this.capacity
    this.#keys[slot] = key
    this.#starts[slot] = segment.end
    this.#segments[slot] = segment
    segment.end += length
    segment.records++
    this.count++
    return segment.end - length
  }

  /** Call this right after `add`, if the record is shorter than expected. `end` is an index into its `intsOf`. */
  endNewestAt(end: number): void {
    if (this.#open !== undefined) this.#open.end = end
  }

  /** Returns where the record starts in `intsOf(key)`, or -1 if the ring lacks it. */
  find(key: number): number {
    if (key < 0) return -1
    const slot = key % this.capacity
    return this.#keys[slot] === key ? (this.#starts[slot] as number) : -1
  }

  /** The ring must have this record. */
  intsOf(key: number): Int32Array {
    return (this.#segments[key % this.capacity] as Segment).ints
  }

  /** Removes the record that `add` would replace. */
  evictFor(key: number): void {
    if (++this.#turns === TRIM_RECORDS) this.#trim()
    const slot = key % this.capacity
    const segment = this.#segments[slot]
    if (segment === undefined) return
    this.#keys[slot] = -1
    this.#segments[slot] = undefined
    this.count--
    if (--segment.records > 0) return
    if (segment === this.#open) this.#open = undefined
    segment.end = 0
    segment.nextSpare = this.#spare
    this.#spare = segment
    this.#spares++
  }

  #openNext(length: number): Segment {
    let segment = this.#takeSpare()
    while (segment !== undefined && (segment.ints.length < length || !this.#suits(segment))) segment = this.#takeSpare()
    this.#open = segment ?? new Segment(this.#segmentInts)
    return this.#open
  }

  #suits({ ints }: Segment): boolean {
    return 2 * ints.length >= this.#segmentInts && ints.length <= 4 * this.#segmentInts
  }

  #takeSpare(): Segment | undefined {
    const segment = this.#spare
    if (segment === undefined) return undefined
    this.#spare = segment.nextSpare
    segment.nextSpare = undefined
    this.#minSpares = Math.min(this.#minSpares, --this.#spares)
    return segment
  }

  #trim(): void {
    this.#segmentInts = this.#neededSegmentInts
    // One unneeded spare stays, so that lengths that vary a little allocate nothing.
    while (this.#spare !== undefined && this.#minSpares-- > 1) {
      this.#spare = this.#spare.nextSpare
      this.#spares--
    }
    while (this.#spare !== undefined && !this.#suits(this.#spare)) this.#takeSpare()
    if (this.#open !== undefined && !this.#suits(this.#open)) this.#open = undefined
    this.#turns = 0
    this.#neededSegmentInts = MIN_SEGMENT_INTS
    this.#minSpares = this.#spares
  }
}
