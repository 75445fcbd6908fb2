/** The options of gossip, and what it calls on its host. */
import type { ClusterEvent } from '../../core/cluster-events.ts'
import type { ClusterAddress } from '../../core/shard-id.ts'

/**
 * The timing of gossip. Fields that end in `Ms` are in ms. The others are counts and factors, which have the same names
 * as in memberlist.
 */
export interface SwimTimes {
  readonly probeIntervalMs: number
  readonly probeTimeoutMs: number
  readonly indirectChecks: number
  readonly suspicionMult: number
  readonly suspicionMaxTimeoutMult: number
  readonly awarenessMax: number
  readonly gossipIntervalMs: number
  readonly gossipNodes: number
  readonly gossipToTheDeadMs: number
  readonly retransmitMult: number
  readonly pushPullIntervalMs: number
}

/**
 * The parts of Lifeguard, an extension of SWIM against false suspicions. Switch them off only to measure their effect.
 */
export interface Lifeguard {
  readonly awareness: boolean
  readonly dynamicSuspicion: boolean
  readonly buddy: boolean
}

export interface SwimOptions {
  readonly name: string
  readonly address: ClusterAddress
  readonly tags: Readonly<Record<string, string>>
  readonly times: SwimTimes
  readonly lifeguard: Lifeguard
  /** Returns 32 random bits. */
  readonly random: () => number
  /**
   * The first incarnation number. It must be greater than any that an earlier run used under this name; the seconds
   * since 1970 will do.
   */
  readonly incarnation: number
}

export interface SwimHost {
  sendPacket(to: ClusterAddress, packet: Uint8Array): void
  /**
   * Sends the request over a new TCP connection. Then calls `answered` with this id and the whole answer, or with
   * undefined if there is none.
   */
  exchange(to: ClusterAddress, request: Uint8Array, id: number): void
  /** Called when a member has joined, or has changed its tags or its state. */
  memberChanged(member: GossipMember, before: GossipMember | undefined): void
  /** An error to send instead of the member list, to a member with these tags. Its own list is still merged. */
  errorFor?(tags: GossipMember['tags']): string | undefined
  note(event: ClusterEvent, message: string): void
}

/** A member as gossip sees it, for the dashboard and `serf members`. */
export interface GossipMember {
  readonly name: string
  readonly address: ClusterAddress
  readonly state: 'alive' | 'suspect' | 'dead' | 'left'
  readonly incarnation: number
  readonly tags: Readonly<Record<string, string>>
}
