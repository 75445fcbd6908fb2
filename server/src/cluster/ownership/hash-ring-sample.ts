/** Sample points on the hash ring, and the shard that each belongs to. The dashboard draws them. */

import type { ShardId } from '../../core/shard-id.ts'
import type { Ring, TextHash } from './hash-ring.ts'

export type RingSample = readonly (readonly [place: number, life: ShardId])[]

/**
 * Returns `count` points of the hash ring, with the shard that each belongs to. `place` is the position on the ring,
 * from 0 to 1. The points are sorted by it.
 */
export function sampleRing(ring: Ring, hash: TextHash, count: number): RingSample {
  const sample = Array.from({ length: count }, (_, at) => {
    const id = `example-${at}`
    return [(hash(id) >>> 0) / 2 ** 32, ring.coordinatorOf(id)] as const
  })
  return sample.sort(([a], [b]) => a - b)
}
