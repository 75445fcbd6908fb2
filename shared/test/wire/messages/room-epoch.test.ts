import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  type EpochTriple,
  epochTag,
  isEpochTriple,
  isStaleEpoch,
  NO_TAG,
} from '../../../src/wire/messages/room-epoch.ts'
import { tagOf } from '../reference-messages.ts'

const part = fc.oneof(fc.nat(3), fc.nat({ max: Number.MAX_SAFE_INTEGER }))
const epoch: fc.Arbitrary<EpochTriple> = fc.tuple(part, part, part)

it('the lower of two epochs is stale, by generation, then membership, then k', async () => {
  const inOrder: EpochTriple[] = [
    [0, 9, 9],
    [1, 0, 7],
    [1, 2, 0],
    [1, 2, 1],
  ]
  inOrder.forEach((a, i) => {
    inOrder.forEach((b, j) => {
      expect(isStaleEpoch(a, b)).toBe(i < j)
    })
  })
  await fc.assert(fc.property(epoch, epoch, (a, b) => !(isStaleEpoch(a, b) && isStaleEpoch(b, a))))
})

it('no epoch is stale as long as none is known, and afterwards a missing epoch is', () => {
  expect(isStaleEpoch([0, 0, 0], undefined)).toBe(false)
  expect(isStaleEpoch(undefined, undefined)).toBe(false)
  expect(isStaleEpoch(undefined, [0, 0, 0])).toBe(true)
})

it('the tag of an epoch is the byte that PROTOCOL.md defines, and rarely equal for successive epochs', async () => {
  await fc.assert(fc.property(epoch, (a) => epochTag(a) === tagOf(a)))
  expect(epochTag(undefined)).toBe(NO_TAG)
  let equal = 0
  for (let k = 0; k < 1000; k++) if (epochTag([1, 7, k]) === epochTag([1, 7, k + 1])) equal++
  expect(equal).toBeLessThan(15)
})

it('an epoch consists of three whole numbers from 0 to 2^53 - 1', () => {
  expect(isEpochTriple([1, 2, 3])).toBe(true)
  for (const other of [[1, 2], [1, 2, 3, 4], [1, 2, -1], [1, 2, 0.5], [1, 2, 2 ** 53], ['1', 2, 3], null, {}, 3])
    expect(isEpochTriple(other)).toBe(false)
})
