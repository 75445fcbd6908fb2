/** A list of integers that grows when it is full and never shrinks. So it stops allocating after the first ticks. */
export class IntList {
  ints = new Int32Array(256)
  /** The same memory. */
  floats = new Float32Array(this.ints.buffer)
  length = 0

  /** Makes the list longer, and returns the index of the first new value. `ints` may be another array after this. */
  extend(count: number): number {
    const at = this.length
    this.length += count
    if (this.length > this.ints.length) {
      const old = this.ints
      this.ints = new Int32Array(2 * this.length)
      this.ints.set(old)
      this.floats = new Float32Array(this.ints.buffer)
    }
    return at
  }

  push(value: number): void {
    const at = this.extend(1)
    this.ints[at] = value
  }
}
