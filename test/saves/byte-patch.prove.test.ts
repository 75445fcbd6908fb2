import { runToCompletion } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { SeededRandom } from 'tickmesh'
import { expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { applyPatch, makePatch } from '../../server/src/features/worlds/byte-patch.ts'

function noise(seed: number, length: number, values = 256): Uint8Array {
  const random = new SeededRandom(seed)
  return Uint8Array.from({ length }, () => random.int(0, values - 1))
}

const EDIT = fc.record({ place: fc.nat(), removed: fc.nat(100), added: fc.uint8Array({ maxLength: 100 }) })

it('a patch leads to the new bytes, and costs little more than the edits', async () => {
  const sizes = fc.oneof(fc.nat(70), fc.nat(20_000))
  await fc.assert(
    fc.property(fc.nat(), sizes, fc.constantFrom(1, 2, 256), fc.array(EDIT), (seed, length, values, edits) => {
      const old = noise(seed, length, values)
      const edited = [...old]
      for (const { place, removed, added } of edits) edited.splice(place % (edited.length + 1), removed, ...added)
      const next = Uint8Array.from(edited)
      const patch = runToCompletion(makePatch(old, next))
      expect(Buffer.compare(applyPatch(old, patch, 1e6), next)).toBe(0)
      expect(patch.length).toBeLessThan(edits.reduce((sum, { added }) => sum + added.length + 200, 40))
    }),
    { numRuns: searchRounds(100, 300, 10_000) },
  )
})

it('unrelated bytes, and a copy of many megabytes, have patches', () => {
  const [old, other] = [noise(1, 3_000_000), noise(2, 100_000)]
  for (const [next, maxBytes] of [
    [other, other.length + 20],
    [old.subarray(7), 100],
  ] as const) {
    const patch = runToCompletion(makePatch(old, next))
    expect([Buffer.compare(applyPatch(old, patch, 1e7), next), patch.length < maxBytes]).toEqual([0, true])
  }
})

it('a patch that is cut short, too large, or for longer bytes is refused', () => {
  const old = noise(1, 1_000)
  const patch = runToCompletion(makePatch(old, Uint8Array.from([1, ...old, 2])))
  for (let length = 0; length < patch.length; length++)
    expect(() => applyPatch(old, patch.subarray(0, length), 1e6)).toThrow('does not fit')
  expect(() => applyPatch(old, patch, 1_001)).toThrow('does not fit')
  expect(() => applyPatch(old.subarray(1), patch, 1e6)).toThrow('does not fit')
})
