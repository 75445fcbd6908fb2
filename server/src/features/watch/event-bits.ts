import { addBit, hasBit } from '../../interest/bit-set.ts'

/** One bit for each event of the last ticks. The memory grows with the most events that a tick has had. */
export class EventBits {
  #bits: Int32Array
  /** The integers of one tick. */
  #words = 1
  readonly #ticks: number

  constructor(ticks: number) {
    this.#ticks = ticks
    this.#bits = new Int32Array(ticks)
  }

  has(tick: number, n: number): boolean {
    return n >> 5 < this.#words && hasBit(this.#bits, this.#startOf(tick) * 32 + n)
  }

  add(tick: number, n: number): void {
    while (n >> 5 >= this.#words) this.#grow()
    addBit(this.#bits, this.#startOf(tick) * 32 + n)
  }

  /** Gives the place of the oldest tick to this one. */
  clear(tick: number): void {
    const start = this.#startOf(tick)
    for (let word = 0; word < this.#words; word++) this.#bits[start + word] = 0
  }

  #startOf(tick: number): number {
    return (tick % this.#ticks) * this.#words
  }

  #grow(): void {
    const [bits, words] = [this.#bits, this.#words]
    this.#words *= 2
    this.#bits = new Int32Array(2 * bits.length)
    for (let at = 0; at < bits.length; at += words) this.#bits.set(bits.subarray(at, at + words), 2 * at)
  }
}
