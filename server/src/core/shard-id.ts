/** The ids and addresses of shards. */
import { randomId } from '../store/random-id.ts'

/**
 * Identifies one run of a shard: 16 hexadecimal digits, drawn at random when it starts. After a restart, a shard has
 * the same name and a new id. An id that was removed from the cluster is never used again.
 */
export type ShardId = string

/** The IP address and port at which other shards reach a shard, by UDP and TCP: `10.0.0.4:7946`, `[fd00::4]:7946`. */
export type ClusterAddress = string

const SHARD_ID_FORMAT = /^[0-9a-f]{16}$/

export function isShardId(value: unknown): value is ShardId {
  return typeof value === 'string' && SHARD_ID_FORMAT.test(value)
}

/** Draws the id for a new run of a shard. `random` returns 32 random bits. */
export function drawShardId(random: () => number): ShardId {
  return randomId(random, 2)
}
