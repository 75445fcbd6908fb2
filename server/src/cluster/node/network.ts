/**
 * Receives what other shards send to this shard: gossip, messages for the protocols, and refused connections. Malformed
 * messages, and those for another cluster or another run of this shard, are dropped and counted.
 */

import type { Protocol } from '../../core/protocol-interface.ts'
import type { ClusterAddress, ShardId } from '../../core/shard-id.ts'
import type { MatchmakingService } from '../../lobby/matchmaking/matchmaking-service.ts'
import { parseRpcMessage } from '../../lobby/matchmaking/rpc-messages.ts'
import type { Lobby } from '../../lobby/state/lobby.ts'
import { parseLobbyMessage } from '../../lobby/state/lobby-messages.ts'
import { parseClockMessage } from '../clock-sync/clock-sync-messages.ts'
import type { ClusterClock } from '../clock-sync/cluster-clock.ts'
import type { MembershipProtocol } from '../consensus/protocol.ts'
import type { Swim } from '../gossip/swim.ts'
import { parseMembershipMessage } from '../membership/messages.ts'
import { parseMigrationMessage } from '../migration/migration-messages.ts'
import { parseRoomMessage } from '../ownership/messages.ts'
import type { Ownership } from '../ownership/ownership.ts'
import type { Standby } from '../standby/standby.ts'
import { parseStandbyMessage } from '../standby/standby-messages.ts'
import type { ClusterNodeHost, ClusterNodeOptions, PeerEnvelope } from './cluster-node-api.ts'
import type { Mover } from './mover.ts'
import type { ShardAddresses } from './shard-addresses.ts'
import { NODE_RULES } from './split-brain-rules.ts'

const MAX_SEEDS = 264

/** The protocols that receive messages, by the names that the messages use. */
export interface Protocols {
  readonly view: MembershipProtocol
  readonly rooms: Ownership
  readonly lobby: Lobby
  readonly clock: ClusterClock
  readonly calls: MatchmakingService
  readonly standby: Standby
  readonly moves: Mover
}

export interface NetworkParts {
  readonly gossip: Swim
  readonly protocols: Protocols
  readonly addresses: ShardAddresses
  readonly note: ClusterNodeHost['note']
  /** Runs a task in the node, unless this shard has left the cluster. */
  readonly call: <Result>(nowMs: number, task: () => Result) => Result | undefined
  /** False once this shard only tells the others by gossip that it leaves. */
  readonly isPresent: () => boolean
}

const PARSERS: ReadonlyMap<string, (body: unknown) => unknown> = new Map<keyof Protocols, (body: unknown) => unknown>([
  ['view', parseMembershipMessage],
  ['rooms', parseRoomMessage],
  ['lobby', parseLobbyMessage],
  ['clock', parseClockMessage],
  ['calls', parseRpcMessage],
  ['standby', parseStandbyMessage],
  ['moves', parseMigrationMessage],
])

/** Returns undefined if the message is malformed, or if this version does not know the protocol. */
export function parseMessage(part: string, body: unknown): unknown {
  return PARSERS.get(part)?.(body)
}

export class NodeNetwork {
  /** How many messages were dropped. */
  dropped = 0
  readonly #options: ClusterNodeOptions
  readonly #parts: NetworkParts
  #seeds: readonly ClusterAddress[]
  /** The addresses that the authority has named. */
  #found: readonly ClusterAddress[] = []

  constructor(options: ClusterNodeOptions, parts: NetworkParts, nowMs: number) {
    this.#options = options
    this.#parts = parts
    this.#seeds = options.seeds
    parts.gossip.setSeeds(options.seeds, nowMs)
  }

  packet(from: ClusterAddress, packet: Uint8Array, nowMs: number): void {
    this.#parts.call(nowMs, () => this.#parts.gossip.received(from, packet, nowMs))
  }

  /**
   * Handles data on a gossip connection. `request` has everything that has arrived so far. Returns the answer, `more`
   * if the request is incomplete, or `close` to close the connection without an answer.
   */
  request(from: ClusterAddress, request: Uint8Array, nowMs: number): Uint8Array | 'more' | 'close' {
    return this.#parts.call(nowMs, () => this.#parts.gossip.asked(from, request, nowMs)) ?? 'close'
  }

  /** The answer to a request of `exchangeGossip`; undefined after an error. */
  answer(id: number, answer: Uint8Array | undefined, nowMs: number): void {
    this.#parts.call(nowMs, () => this.#parts.gossip.answered(id, answer, nowMs))
  }

  /** `at` is the address from which a datagram came. It is undefined for messages over TLS. */
  message({ cluster, from, to, part, body }: PeerEnvelope, nowMs: number, at?: ClusterAddress): void {
    const { cluster: ownCluster, life: shardId, nodeRules = NODE_RULES } = this.#options
    this.#call(nowMs, () => {
      if (cluster !== ownCluster || from === shardId) this.dropped++
      else if (!nodeRules.isForMe(shardId, to)) {
        this.dropped++
        if (part === 'view') this.#missent(body, nowMs, at)
      } else if (!this.#receive(part, body, from, nowMs)) {
        this.dropped++
        const name = this.#parts.protocols.view.view?.members.find((member) => member.life === from)?.name
        this.#parts.note(
          'other-version',
          `this shard does not understand a message (${part}) of ${name ?? from}. Probably they run different versions: update the older one`,
        )
      }
    })
  }

  #receive(part: PeerEnvelope['part'], body: unknown, from: ShardId, nowMs: number): boolean {
    const message = parseMessage(part, body)
    if (message === undefined) return false
    const protocol: Protocol<unknown> = this.#parts.protocols[part]
    protocol.receive(from, message, nowMs)
    return true
  }

  /**
   * Handles a message that was addressed to this shard's old id, from before a restart. The sender has not noticed the
   * restart yet. If this shard has lost its saved data, it finds its cluster again through such messages.
   */
  #missent(body: unknown, nowMs: number, at: ClusterAddress | undefined): void {
    const { view: membership } = this.#parts.protocols
    if (membership.view !== undefined) return
    const message = parseMembershipMessage(body)
    if (message !== undefined) membership.missent(message, nowMs)
    if (at !== undefined && !this.#seeds.includes(at) && this.#seeds.length < MAX_SEEDS)
      this.seeds([...this.#seeds, at], nowMs)
  }

  /** The shard at this address has refused a connection. */
  refused(address: ClusterAddress, nowMs: number): void {
    const { addresses, protocols } = this.#parts
    this.#call(nowMs, () => {
      for (const shardId of addresses.membersAt(address))
        if (shardId !== this.#options.life) protocols.view.connectionRefused(shardId, nowMs)
    })
  }

  /** A supervisor has seen that the process with this shard id ended, so its lease does not matter any more. */
  endProven(shardId: ShardId, nowMs: number): void {
    this.#call(nowMs, () => this.#parts.protocols.view.endProven(shardId, nowMs))
  }

  /** Runs a task of the protocols, which stop before gossip does. */
  #call(nowMs: number, task: () => void): void {
    this.#parts.call(nowMs, () => {
      if (this.#parts.isPresent()) task()
    })
  }

  /** Replaces the addresses through which this shard looks for its cluster. */
  seeds(seeds: readonly ClusterAddress[], nowMs: number): void {
    this.#seeds = seeds
    this.#parts.call(nowMs, () => this.#parts.gossip.setSeeds([...new Set([...seeds, ...this.#found])], nowMs))
  }

  /** Replaces the addresses that the authority has named. They are tried like the seeds. */
  found(addresses: readonly ClusterAddress[], nowMs: number): void {
    this.#found = addresses
    this.seeds(this.#seeds, nowMs)
  }
}
