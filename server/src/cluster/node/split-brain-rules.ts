/**
 * The decisions of the cluster node that keep two shards from running the same room, as pure functions. Tests replace
 * one function at a time by a wrong one, and check that the simulation finds the mistake.
 */
import type { ShardId } from '../../core/shard-id.ts'

export interface NodeRules {
  /**
   * Whether rooms may run at this moment.
   * - `hadLease`: whether this shard had a lease when the server was last told
   * - `byClock`: whether the lease has not ended yet, according to the clock
   */
  mayAct(hadLease: boolean, byClock: boolean): boolean
  /**
   * Whether a message is meant for this process. After a restart, a shard has the same address but a new id. Messages
   * to the old id are not for it.
   */
  isForMe(shardId: ShardId, to: ShardId): boolean
}

export const NODE_RULES: NodeRules = {
  // `hadLease` is ignored. After a pause of the process it can still be true, although the lease has ended.
  mayAct: (_hadLease, byClock) => byClock,
  isForMe: (shardId, to) => shardId === to,
}
