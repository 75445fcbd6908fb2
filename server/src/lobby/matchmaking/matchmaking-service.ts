/** Calls between shards, and matchmaking. Only one shard of the cluster makes the matches. */

import { type Membership, memberOf, oldestOf } from '../../core/membership.ts'
import type { Protocol, ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { LobbyApi } from '../state/lobby-api.ts'
import { type MatchHost, Matchmaker } from './matchmaker.ts'
import { PeerRpc } from './peer-rpc.ts'
import type { RpcMessage } from './rpc-messages.ts'

export interface MatchmakingServiceOptions {
  readonly shardId: ShardId
  readonly random: () => number
  readonly maxPlayers: number
  readonly lobby: LobbyApi
  /** Whether this shard makes the matches for the whole cluster, and has a valid lease. */
  readonly isSingleton: (nowMs: number) => boolean
  readonly create: MatchHost['create']
  /** By default, all shards are assumed to run the same version of the game. */
  readonly versionOf?: MatchHost['versionOf']
}

export class MatchmakingService implements Protocol<RpcMessage> {
  readonly maxPlayers: number
  readonly calls: PeerRpc
  readonly matchmaker: Matchmaker
  readonly isSingleton: (nowMs: number) => boolean
  #membership: Membership | undefined
  #singleton: ShardId | undefined

  constructor({ shardId, random, ...options }: MatchmakingServiceOptions, peers: ProtocolHost<RpcMessage>) {
    this.maxPlayers = options.maxPlayers
    this.isSingleton = options.isSingleton
    this.calls = new PeerRpc({ shardId, random }, peers)
    this.matchmaker = new Matchmaker({
      ...options,
      versionOf: options.versionOf ?? (() => undefined),
      shardId,
      calls: this.calls,
      singleton: () => this.singleton,
      shardCount: () => this.#membership?.members.length ?? 1,
      urlOf: (of) => (this.#membership === undefined ? undefined : memberOf(this.#membership, of)?.url),
    })
  }

  /** The shard that makes the matches. */
  get singleton(): ShardId | undefined {
    return this.#singleton
  }

  others(): ShardId[] {
    const shardIds = this.#membership?.members.map((member) => member.life) ?? []
    return shardIds.filter((shardId) => shardId !== this.calls.shardId)
  }

  viewInstalled(membership: Membership, before: Membership | undefined): void {
    this.#membership = membership
    this.#singleton = oldestOf(membership)?.life
    for (const member of before?.members ?? [])
      if (memberOf(membership, member.life) === undefined) this.calls.shardRemoved(member.life)
  }

  receive(from: ShardId, message: RpcMessage, nowMs: number): void {
    this.calls.receive(from, message, nowMs)
  }

  tick(nowMs: number): void {
    this.calls.tick(nowMs)
    this.matchmaker.tick(nowMs)
  }

  get nextMs(): number {
    return this.calls.nextMs
  }
}
