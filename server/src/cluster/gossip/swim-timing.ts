/**
 * Timing profiles for gossip. A crash is usually reported after one or two probe intervals plus `suspicionMinMs`. In
 * each interval, a member sends and answers about one ping, however large the cluster is. So half the interval means
 * twice as many packets.
 */
import type { Lifeguard, SwimTimes } from './swim-api.ts'

/** The defaults of memberlist and Serf for a local network. */
export const LAN_TIMES: SwimTimes = {
  probeIntervalMs: 1_000,
  probeTimeoutMs: 500,
  indirectChecks: 3,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  awarenessMax: 8,
  gossipIntervalMs: 200,
  gossipNodes: 3,
  gossipToTheDeadMs: 30_000,
  retransmitMult: 4,
  pushPullIntervalMs: 30_000,
}

/** The default for shards. A dead shard is suspected within a second, and reported as dead two seconds later. */
export const GAME_TIMES: SwimTimes = {
  ...LAN_TIMES,
  probeIntervalMs: 500,
  probeTimeoutMs: 200,
  gossipIntervalMs: 100,
  pushPullIntervalMs: 5_000,
}

export const ALL_OF_LIFEGUARD: Lifeguard = { awareness: true, dynamicSuspicion: true, buddy: true }
