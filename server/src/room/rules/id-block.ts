/** A range of ids from which one entity type draws in random order. It gives out each id at most once, and at most half of them. */

export class IdBlock {
  readonly first: number
  readonly size: number
  /** The block is replaced after this many more ids. */
  left: number
  readonly #used: Int32Array

  /** `randomBits` varies the block's quota, so that a new block reveals no exact number of spawns. */
  constructor(first: number, size: number, randomBits: number) {
    this.first = first
    this.size = size
    this.left = size / 4 + ((randomBits >>> 1) % (size / 4))
    this.#used = new Int32Array(Math.ceil(size / 32))
  }

  idOf(hash: number): number {
    return this.first + ((hash >>> 2) % this.size)
  }

  isUsed(id: number): boolean {
    return ((this.#used[(id - this.first) >> 5] ?? 0) & (1 << (id - this.first))) !== 0
  }

  /** Ignores an id of another block. */
  release(id: number): void {
    const at = id - this.first
    if (at < 0 || at >= this.size) return
    this.#used[at >> 5] = (this.#used[at >> 5] ?? 0) & ~(1 << at)
    this.left++
  }

  /** Ignores an id of another block. */
  use(id: number): void {
    const at = id - this.first
    if (at < 0 || at >= this.size || this.isUsed(id)) return
    this.#used[at >> 5] = (this.#used[at >> 5] ?? 0) | (1 << at)
    this.left--
  }
}
