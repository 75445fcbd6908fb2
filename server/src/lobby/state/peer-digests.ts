/**
 * Stores which data each other shard has, according to its last report (digest). Once all of them have received a
 * change, this shard need not keep it for them any more.
 */

import type { Membership } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { LobbyRules } from './convergence-rules.ts'
import type { MapChunk, MapVersion } from './crdt/shard-entries.ts'
import type { Dot, VersionVector } from './crdt/version-vector.ts'
import { type DigestMessage, type KnownDigest, MAX_WAITING } from './lobby-messages.ts'

export interface Peer {
  readonly shardId: ShardId
  /** For each shard, the version of its entries that the peer has, according to the peer's last report. */
  maps: ReadonlyMap<ShardId, MapVersion>
  known: ReadonlyMap<ShardId, KnownDigest>
  view: MembershipId | undefined
  /** For each shard, how many of its operations the peer has, according to the peer's reports. */
  readonly vector: VersionVector
  /** The version of this shard's own entries that was sent to the peer. */
  pushed: MapVersion
  /** The sequence number of the last of this shard's own operations that was pushed to the peer. */
  pushedCounter: number
  /** Whether its last report matched this shard's data, which have not changed since. */
  isLevel: boolean
  /** When this shard last sent its whole state to the peer. */
  wholeMs: number
  askedMs: number
  mendMs: number
}

export class PeerDigests {
  readonly #shardId: ShardId
  readonly #rules: LobbyRules
  /** The peer that has waited longest for a push is the first. */
  readonly #peers = new Map<ShardId, Peer>()
  /** The peers that `partners` has not returned yet in this round. */
  #partners: Peer[] = []
  #membership: Membership | undefined

  constructor(shardId: ShardId, rules: LobbyRules) {
    this.#shardId = shardId
    this.#rules = rules
  }

  viewInstalled(membership: Membership): void {
    this.#membership = membership
    for (const shardId of this.#peers.keys())
      if (!this.#rules.acceptsLife(membership, shardId)) this.#peers.delete(shardId)
    for (const member of membership.members)
      if (member.life !== this.#shardId) this.#peers.getOrInsertComputed(member.life, newPeer)
    this.#partners = []
  }

  get(shardId: ShardId): Peer | undefined {
    return this.#peers.get(shardId)
  }

  get size(): number {
    return this.#peers.size
  }

  all(): IterableIterator<Peer> {
    return this.#peers.values()
  }

  /** Returns at most `count` peers to compare versions with. They are random, but none comes again before all have come. */
  partners(count: number, random: () => number): Peer[] {
    if (this.#partners.length === 0) this.#partners = [...this.#peers.values()]
    const left = this.#partners
    if (left.length <= count) return left.splice(0)
    return Array.from({ length: count }, () => left.splice((random() >>> 0) % left.length, 1)).flat()
  }

  /** Returns the first `count` peers that need a turn, and moves them to the end of the line. */
  takeTurns(count: number, needs: (peer: Peer) => boolean): Peer[] {
    const taken = [...this.#peers.values()].filter(needs).slice(0, count)
    for (const peer of taken) {
      this.#peers.delete(peer.shardId)
      this.#peers.set(peer.shardId, peer)
    }
    return taken
  }

  heard(peer: Peer, digest: DigestMessage): void {
    peer.view = digest.view
    peer.maps = new Map(digest.maps.map((each) => [each.life, each]))
    peer.known = new Map(digest.held.map((each) => [each.life, each]))
    for (const known of digest.held)
      if (known.counter > (peer.vector.get(known.life) ?? 0)) peer.vector.set(known.life, known.counter)
  }

  get areLevel(): boolean {
    return this.#peers.values().every((peer) => peer.isLevel && this.#counts(peer))
  }

  /** Call this when this shard's data may have changed. */
  dataChanged(): void {
    for (const peer of this.#peers.values()) peer.isLevel = false
  }

  forgetAll(isOver: (shardId: ShardId) => boolean): void {
    for (const { vector } of this.#peers.values())
      for (const shardId of vector.keys()) if (isOver(shardId)) vector.delete(shardId)
  }

  /** The newest version of a shard's entries that all other shards are known to have. */
  minVersion(shardId: ShardId): number {
    const others = [...this.#peers.values()].filter((peer) => peer.shardId !== shardId)
    return Math.min(...others.map(({ maps }) => maps.get(shardId)?.version ?? 0))
  }

  /** Returns the sequence number up to which all other shards are known to have the shard's operations. */
  minCounter(shardId: ShardId): number {
    return Math.min(...[...this.#peers.values()].map(({ vector }) => vector.get(shardId) ?? 0))
  }

  /**
   * For each other shard: whether it has received this operation of a removed shard, or may have. Undefined if it has
   * sent no report since the membership changed.
   */
  holding({ life: shardId, counter }: Dot): (boolean | undefined)[] {
    return [...this.#peers.values()].map((peer) => {
      if (!this.#counts(peer)) return undefined
      const known = peer.known.get(shardId)
      if (known === undefined) return false
      const untold = known.waiting.length >= MAX_WAITING && counter > (known.waiting.at(-1) ?? 0)
      return counter <= known.counter || known.waiting.includes(counter) || untold
    })
  }

  /**
   * Whether the data of a removed shard can be forgotten: all other shards have reported that they use none of it, and
   * that they have none of its operations after number `counter`.
   */
  allDoneWith(shardId: ShardId, counter: number): boolean {
    return [...this.#peers.values()].every((peer) => {
      const known = peer.known.get(shardId)
      const isDone = known === undefined || (!known.used && known.counter <= counter && known.waiting.length === 0)
      return isDone && this.#counts(peer)
    })
  }

  #counts(peer: Peer): boolean {
    return this.#membership !== undefined && peer.view !== undefined && this.#rules.counts(this.#membership, peer.view)
  }
}

/** Assumed for a peer that has not reported a version yet. It then gets all entries. */
export const UNKNOWN: MapVersion = { version: 0, asOf: 0 }

/** Returns the version that a peer's copy has after the peer has received this chunk. */
export function afterChunk(known: MapVersion, { from, upTo, asOf }: MapChunk): MapVersion {
  return { version: upTo, asOf: Math.max(upTo, from === 0 ? asOf : known.asOf) }
}

function newPeer(shardId: ShardId): Peer {
  const never = { wholeMs: -Infinity, askedMs: -Infinity, mendMs: -Infinity }
  return {
    shardId,
    maps: new Map(),
    known: new Map(),
    view: undefined,
    vector: new Map(),
    pushed: UNKNOWN,
    pushedCounter: 0,
    isLevel: false,
    ...never,
  }
}
