/** What the two sides of the standby protocol (owner and standby) share. */

import type { ShardId } from '../../core/shard-id.ts'
import type { StandbyCallbacks, StandbyOptions } from './standby-api.ts'
import type { StandbyMessage } from './standby-messages.ts'
import type { StandbyRules } from './standby-rules.ts'

export interface StandbyContext {
  readonly options: StandbyOptions
  readonly rules: StandbyRules
  readonly callbacks: StandbyCallbacks
  readonly counts: { bytesSent: number; bytesReceived: number; replaced: number }
  /**
   * How many keyframes are being sent to each shard. The number is limited, so that the data waiting on a connection
   * stays bounded.
   */
  readonly keyframes: Map<ShardId, number>
  /** All members, including this shard. */
  readonly members: ReadonlySet<ShardId>
  /** Whether a member is in this shard's zone. `unknown`: one of the two has an empty zone. */
  zoneOf(shardId: ShardId): 'same' | 'other' | 'unknown'
  /**
   * All messages go over the stream, also acknowledgements. Node reads only 32 datagrams in a turn of its event loop, so
   * in a busy process, one datagram for each tick of each room would keep the leases waiting.
   */
  send(to: ShardId, message: StandbyMessage): void
  /** How much longer than usual a shard's answers may take, because that shard or this shard is slow. */
  slackMs(shardId: ShardId): number
  /** Returns the sequence number for the next keyframe that this shard sends. The numbers start at 1. */
  nextKeyframeSeq(): number
}

/** Delay before an unanswered message is repeated for the first time, in ms. */
export const RETRY_MS = 250
/** How often timeouts are checked while a room waits for a standby. */
export const POLL_MS = 50
