/** Records of equal length about the recent ticks. A tick and a key, such as an entity's id, name a record. */

export class TickLog {
  /** A record is its tick, its key and its values, in this order. The array doubles when the kept ticks fill half of it. */
  ints = new Int32Array(0)
  /** How many integers a record takes. */
  readonly stride: number
  readonly #keptTicks: number
  #end = 0

  /** A record has `width` values. */
  constructor(width: number, keptTicks: number) {
    this.#keptTicks = keptTicks
    this.stride = 2 + width
  }

  /** Adds a record, unless it exists. Returns where its key is in `ints`. This may move all records, and replace `ints`. */
  put(tick: number, key: number): number {
    const found = this.find(tick, key)
    if (found >= 0) return found
    if (this.#end === this.ints.length) this.#makeRoom(tick)
    const { ints, stride } = this
    const at = this.#firstFrom(tick, key)
    if (at < this.#end) ints.copyWithin(at + stride, at, this.#end)
    this.#end += stride
    ints[at] = tick
    ints[at + 1] = key
    return at + 1
  }

  /** Returns where the record's key is in `ints`, or -1. */
  find(tick: number, key: number): number {
    const at = this.#firstFrom(tick, key)
    return at < this.#end && this.ints[at] === tick && this.ints[at + 1] === key ? at + 1 : -1
  }

  /** The records are sorted by tick and key. */
  #firstFrom(tick: number, key: number): number {
    let low = 0
    for (let high = this.#end / this.stride; low < high;) {
      const middle = (low + high) >> 1
      const at = middle * this.stride
      const order = (this.ints[at] as number) - tick || (this.ints[at + 1] as number) - key
      if (order < 0) low = middle + 1
      else high = middle
    }
    return low * this.stride
  }

  #makeRoom(tick: number): void {
    const first = this.#firstFrom(tick - this.#keptTicks, 0)
    this.ints.copyWithin(0, first)
    this.#end -= first
    if (2 * this.#end < this.ints.length) return
    const larger = new Int32Array(Math.max(16 * this.stride, 2 * this.ints.length))
    larger.set(this.ints)
    this.ints = larger
  }
}
