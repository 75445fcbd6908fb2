/** Calls between shards, and matchmaking. Only one shard of the cluster makes the matches. */

import type { LobbyApi } from '../lobby/lobby-api.ts'
import type { CallsMessage } from '../matchmaking/call-messages.ts'
import { type MatchHost, Matchmaker } from '../matchmaking/matchmaker.ts'
import { PeerCalls } from '../matchmaking/peer-calls.ts'
import { type Membership, memberOf, oldestOf } from '../membership/membership.ts'
import type { Protocol, ProtocolHost } from '../protocol.ts'
import type { ShardId } from '../shard-id.ts'

export interface MatchmakingServiceOptions {
  readonly life: ShardId
  readonly random: () => number
  readonly maxPlayers: number
  readonly lobby: LobbyApi
  /** Whether this shard makes the matches for the whole cluster, and has a valid lease. */
  readonly isSingleton: (nowMs: number) => boolean
  readonly create: MatchHost['create']
  /** By default, all shards are assumed to run the same build of the game. */
  readonly schemaOf?: MatchHost['schemaOf']
}

export class MatchmakingService implements Protocol<CallsMessage> {
  readonly maxPlayers: number
  readonly calls: PeerCalls
  readonly matchmaker: Matchmaker
  readonly #schemaOf: MatchHost['schemaOf']
  #membership: Membership | undefined

  constructor({ life: shardId, random, ...options }: MatchmakingServiceOptions, peers: ProtocolHost<CallsMessage>) {
    this.maxPlayers = options.maxPlayers
    this.#schemaOf = options.schemaOf ?? (() => undefined)
    this.calls = new PeerCalls({ life: shardId, random }, peers)
    this.matchmaker = new Matchmaker({
      ...options,
      schemaOf: this.#schemaOf,
      life: shardId,
      calls: this.calls,
      singleton: () => (this.#membership === undefined ? undefined : oldestOf(this.#membership)?.life),
      urlOf: (of) => (this.#membership === undefined ? undefined : memberOf(this.#membership, of)?.url),
    })
  }

  others(): ShardId[] {
    const shardIds = this.#membership?.members.map(({ life: shardId }) => shardId) ?? []
    return shardIds.filter((shardId) => shardId !== this.calls.shardId)
  }

  /** Whether another shard runs the game with this schema. */
  hasBuild(schema: string): boolean {
    return this.others().some((shardId) => this.#schemaOf(shardId) === schema)
  }

  viewInstalled(membership: Membership, before: Membership | undefined): void {
    this.#membership = membership
    for (const { life: shardId } of before?.members ?? [])
      if (memberOf(membership, shardId) === undefined) this.calls.shardRemoved(shardId)
  }

  receive(from: ShardId, message: CallsMessage, nowMs: number): void {
    this.calls.receive(from, message, nowMs)
  }

  tick(nowMs: number): void {
    this.calls.tick(nowMs)
  }

  get nextMs(): number {
    return this.calls.nextMs
  }
}
