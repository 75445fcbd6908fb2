/**
 * Returns the tick with these low 16 bits that is closest to `expected`. This is the right tick if the two are less than
 * 32,768 ticks apart, which is over two minutes at 240 Hz. The result can be negative, so the caller must check it.
 */
export function unwrapTick(low16: number, expected: number): number {
  return expected + (((low16 - expected) << 16) >> 16)
}
