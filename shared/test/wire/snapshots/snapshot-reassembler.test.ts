import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { MAX_SNAPSHOT_BYTES, SnapshotReassembler } from '../../../src/wire/snapshots/snapshot-reassembler.ts'

/** A piece as PROTOCOL.md describes it: the kind 8, the flags, and bytes of the frame. */
const pieceOf = (flags: number, bytes: ArrayLike<number>) => Uint8Array.from([8, flags, ...Array.from(bytes)])

it('pieces become their frames, although the link overwrites each message afterwards', async () => {
  const parts = fc.array(fc.uint8Array({ minLength: 1 }), { minLength: 1 })
  const property = fc.property(fc.array(parts), (frames) => {
    const joiner = new SnapshotReassembler()
    for (const frame of frames) {
      const all = [Uint8Array.of(3), ...frame]
      const results = all.map((bytes, n) => {
        const piece = Buffer.from(pieceOf(n === frame.length ? 3 : 2 * (n % 2), bytes))
        const result = joiner.add(piece)
        piece.fill(0)
        return result
      })
      expect(results).toEqual([...frame.map(() => undefined), Uint8Array.from(all.flatMap((bytes) => [...bytes]))])
    }
  })
  await fc.assert(property, { numRuns: 30 })
})

it('damaged pieces never throw, and never become a piece again', async () => {
  const property = fc.property(fc.array(fc.uint8Array({ max: 9, maxLength: 5 })), (pieces) => {
    const joiner = new SnapshotReassembler()
    for (const piece of pieces) expect(joiner.add(piece)?.[0]).not.toBe(8)
  })
  await fc.assert(property)
})

it('a piece without bytes, and too large a frame, give an empty message, which is malformed', {
  tags: ['long'],
}, () => {
  expect(new SnapshotReassembler().add(pieceOf(0, []))).toHaveLength(0)
  const joiner = new SnapshotReassembler()
  const half = new Uint8Array(2 + MAX_SNAPSHOT_BYTES / 2)
  expect([joiner.add(half), joiner.add(half)]).toEqual([undefined, undefined])
  expect(joiner.add(pieceOf(0, [1]))).toHaveLength(0)
})
