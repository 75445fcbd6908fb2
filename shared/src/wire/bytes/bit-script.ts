/**
 * Records what is to be encoded, without encoding it. Compressed bytes cannot be copied from one message to another,
 * because they depend on all bits before them. A recording can: `RangeEncoder.play` encodes it as often as needed.
 */
import type { BitSink, ModelTable } from './bit-model.ts'

export class BitScript implements BitSink {
  /**
   * A step of 0 or more is a bit, plus twice the index of its bit model. A negative step `s` stands for 1 to 8
   * uncompressed bits: `~s` is their value, plus 256 times their number.
   */
  readonly steps: Int32Array
  /** The caller must make sure that this stays within `steps`. Set it to 0 to forget all steps. */
  length = 0

  constructor(capacity: number) {
    this.steps = new Int32Array(capacity)
  }

  encodeBit(_models: ModelTable, index: number, bit: number): void {
    this.steps[this.length++] = (index << 1) | bit
  }

  encodeZeros(models: ModelTable, index: number, count: number): void {
    for (let n = 0; n < count; n++) this.encodeBit(models, index, 0)
  }

  encodeOnes(models: ModelTable, first: number, count: number): void {
    for (let n = 0; n < count; n++) this.encodeBit(models, first + n, 1)
  }

  encodeDirect(value: number, bitCount: number): void {
    for (let left = bitCount < 32 ? bitCount : 32; left > 0; ) {
      const count = left > 8 ? 8 : left
      left -= count
      this.steps[this.length++] = ~((count << 8) | ((value >>> left) & ((1 << count) - 1)))
    }
  }
}
