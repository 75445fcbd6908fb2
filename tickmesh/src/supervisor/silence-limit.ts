/** Decides how long a shard may send no pulse before the supervisor kills it. */
import type { ShardHeartbeat } from './ipc-messages.ts'

const STARTING_MS = 121_000
/** The supervisor acts before the shard's own watchdog, so that it can log the cause. */
const LEAD_MS = 1_000

type Shard = { readonly pulse: Pick<ShardHeartbeat, 'hangMs'> | undefined }

/** The shards form one server, so an empty shard gets its longer limit only while all are empty. */
export function silenceLimitMs({ pulse }: Shard, all: readonly Shard[]): number {
  if (pulse === undefined) return STARTING_MS
  if (pulse.hangMs === 0) return Number.POSITIVE_INFINITY
  const limits = all.map((shard) => shard.pulse?.hangMs ?? 0)
  return Math.min(...limits.filter((limitMs) => limitMs > 0)) - LEAD_MS
}
