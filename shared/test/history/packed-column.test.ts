import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { maxPackedInts, packColumn, unpackColumn } from '../../src/history/packed-column.ts'

const NEIGHBOUR = 77

/** Returns how many integers the column takes. */
function roundTrip(values: readonly number[]): number {
  const world = Int32Array.of(NEIGHBOUR, ...values, NEIGHBOUR)
  const packed = new Int32Array(3 + maxPackedInts(values.length)).fill(-1)
  const end = packColumn(world, 1, values.length, packed, 3)
  const unpacked = new Int32Array(world.length).fill(NEIGHBOUR)
  expect(unpackColumn(packed.slice(0, end), 3, unpacked, 1, values.length)).toBe(end)
  expect(unpacked.join()).toBe(world.join())
  return end - 3
}

it('gives back a column whose values grow from 8 to 32 bits', async () => {
  const run = (limit: number) => fc.array(fc.integer({ min: -limit, max: limit - 1 }), { maxLength: 20 })
  const property = fc.property(run(2 ** 7), run(2 ** 15), run(2 ** 31), (a, b, c) => void roundTrip([...a, ...b, ...c]))
  await fc.assert(property, { numRuns: searchRounds(100, 300, 10_000) })
})

it.each([
  [8, [-128, 127]],
  [16, [-32_768, -129, 128, 32_767]],
  [32, [-(2 ** 31), -32_769, 32_768, 2 ** 31 - 1]],
])('takes %i bits for %j, and keeps them in any row', (bits, values) => {
  for (const value of values) {
    expect(roundTrip(Array(32).fill(value))).toBe(2 + bits)
    for (let row = 0; row < 19; row++) roundTrip(Array.from({ length: 19 }, (_, at) => (at === row ? value : at)))
  }
})
