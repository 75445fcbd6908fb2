import * as fc from 'fast-check'

/** Draws numbers evenly from a range. `fc.double` alone would mostly give numbers close to zero. */
export function real(min: number, max: number): fc.Arbitrary<number> {
  const even = fc.integer({ min: 0, max: 2 ** 31 - 1 }).map((n) => min + (max - min) * (n / (2 ** 31 - 1)))
  return fc.oneof({ arbitrary: even, weight: 7 }, { arbitrary: fc.double({ min, max, noNaN: true }), weight: 1 })
}
