/** Messages between a shard's process and the supervisor that started it. */
import type { ClusterStatus } from '@tickmesh/server'

/**
 * The variable that tells a shard that `npm run cluster` started it. Other programs that start Node, such as pm2, open a
 * channel for messages, too.
 */
export const SUPERVISED = 'ARENA_SUPERVISED'

/** Sent four times per second, once the shard listens. */
export interface ShardReport {
  readonly t: 'report'
  readonly page: string
  /** URL at which games connect. */
  readonly url: string
  /** Address and port at which other shards can join this one. */
  readonly address: string
  readonly cluster: ClusterStatus
  readonly rooms: number
  readonly players: number
  /** Measured since the previous report. */
  readonly tickLatenessP99Ms: number
}

/** The shard cannot start. Its process ends after this message. */
export interface ShardFailure {
  readonly t: 'failed'
  readonly problem: string
}

export type ShardMessage = ShardReport | ShardFailure

/**
 * `ended`: the process of the shard with the id `life` has ended, so the other shards can take over its matches at
 * once.
 */
export type SupervisorMessage =
  | { readonly t: 'drain'; readonly timeoutMs: number }
  | { readonly t: 'ended'; readonly life: string }
