/**
 * A Merkle tree to compare two copies of the same entries. The entries are divided into buckets with a checksum each, so
 * that only buckets that differ must be sent again.
 */

/** Returns a 32-bit hash of the text. */
export type TextHash = (text: string) => number

export const LEAVES = 64

/**
 * An entry's bucket, and two hashes of the entry, `a` and `b`. The checksums of a bucket are the sum of all `a` and the
 * sum of all `b` in it.
 */
export interface Leaf {
  readonly bucket: number
  readonly a: number
  readonly b: number
}

export class MerkleTree {
  readonly #hash: TextHash
  /** Two 32-bit checksums for each bucket. */
  readonly #sums = new Uint32Array(LEAVES * 2)
  #root: string | undefined

  constructor(hash: TextHash) {
    this.#hash = hash
  }

  /** `key` decides on the bucket. `text` is the entry's whole content. */
  leafOf(key: string, text: string): Leaf {
    const hash = (of: string) => this.#hash(of) >>> 0
    return { bucket: hash(key) % LEAVES, a: hash(`a${key} ${text}`), b: hash(`b${key} ${text}`) }
  }

  add({ bucket, a, b }: Leaf): void {
    this.#root = undefined
    this.#sums[bucket * 2] = (this.#sums[bucket * 2] ?? 0) + a
    this.#sums[bucket * 2 + 1] = (this.#sums[bucket * 2 + 1] ?? 0) + b
  }

  remove({ bucket, a, b }: Leaf): void {
    this.add({ bucket, a: -a, b: -b })
  }

  leaves(): number[] {
    return [...this.#sums]
  }

  /** A hash of all entries, as 16 hexadecimal digits. */
  get root(): string {
    this.#root ??= rootOf(this.#hash, this.#sums.join())
    return this.#root
  }

  /** Indexes of the buckets in which the two trees differ. */
  differing(leaves: readonly number[]): number[] {
    const found: number[] = []
    for (let i = 0; i < LEAVES; i++)
      if (leaves[i * 2] !== this.#sums[i * 2] || leaves[i * 2 + 1] !== this.#sums[i * 2 + 1]) found.push(i)
    return found
  }
}

/** Returns 16 hexadecimal digits: two different 32-bit hashes of the text, one after the other. */
export function rootOf(hash: TextHash, text: string): string {
  return [`a${text}`, `b${text}`].map((each) => (hash(each) >>> 0).toString(16).padStart(8, '0')).join('')
}
