/**
 * Version vectors. Each shard numbers its operations from 1. A version vector has one number for each shard: all
 * operations of the shard up to this number are known.
 */
import type { ShardId } from '../../../core/shard-id.ts'

export type VersionVector = Map<ShardId, number>
export type ReadonlyVector = ReadonlyMap<ShardId, number>

/** The id of an operation: the shard that created it, and its number. */
export interface Dot {
  readonly life: ShardId
  readonly counter: number
}

export function dotKey(dot: Dot): string {
  return `${dot.life}:${dot.counter}`
}

export function covers(vector: ReadonlyVector, dot: Dot): boolean {
  return (vector.get(dot.life) ?? 0) >= dot.counter
}

/** Returns the newest operation of each shard, sorted by shard. */
export function dotsOf(vector: ReadonlyVector): Dot[] {
  return [...vector].sort(([a], [b]) => (a < b ? -1 : 1)).map(([shardId, counter]) => ({ life: shardId, counter }))
}

export function vectorOf(dots: readonly Dot[]): ReadonlyVector {
  return new Map(dots.map((dot) => [dot.life, dot.counter]))
}
