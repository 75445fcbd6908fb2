/** Memory for the contents of blocks. Arrays are used again, so a match allocates only while its data grows. */

const MIN_WORDS = 8
/** The pool keeps at most this many unused words more than there are used ones. */
const SPARE_WORDS = 256 * 1024

export class IntArrayPool {
  usedWords = 0
  #freeWords = 0
  /** Entry n has unused arrays of 2^n words. Only the first `#counts[n]` are valid. */
  readonly #free: (Int32Array | undefined)[][] = Array.from({ length: 32 }, () => [])
  readonly #counts = new Int32Array(32)

  /** Returns an array of at least `words` words, with any contents. */
  take(words: number): Int32Array {
    const size = 32 - Math.clz32(Math.max(MIN_WORDS, words) - 1)
    const free = this.#free[size] ?? []
    const count = this.#counts[size] ?? 0
    this.usedWords += 1 << size
    if (count === 0) return new Int32Array(1 << size)
    const array = free[count - 1] as Int32Array
    free[count - 1] = undefined
    this.#counts[size] = count - 1
    this.#freeWords -= array.length
    return array
  }

  giveBack(array: Int32Array): void {
    this.usedWords -= array.length
    if (this.#freeWords > this.usedWords + SPARE_WORDS) return
    const size = 31 - Math.clz32(array.length)
    const count = this.#counts[size] ?? 0
    ;(this.#free[size] ?? [])[count] = array
    this.#counts[size] = count + 1
    this.#freeWords += array.length
  }
}
