/**
 * Sends this shard's changes to every other member, once. One push serves the `pushTo` members that have waited longest.
 * In a large cluster, pushes follow each other slowly, so that a shard sends equally many messages at any size, and each
 * carries more changes. Only for urgent changes, such as a new room or a chat line, do they follow each other quickly.
 */
import type { ProtocolHost } from '../../core/protocol-interface.ts'
import type { LobbyLimits } from './convergence-rules.ts'
import type { Operation } from './crdt/operation.ts'
import type { MapChunk, ShardEntries } from './crdt/shard-entries.ts'
import type { LobbyMessage } from './lobby-messages.ts'
import { afterChunk, type Peer, type PeerDigests } from './peer-digests.ts'

const SLOW_PUSH_MS = 100
const MAX_OPERATIONS_AT_ONCE = 32
/** A member that is further behind than this gets the earlier operations when it next compares versions. */
const MAX_OUTBOX = 256

export class DeltaBroadcaster {
  nextMs = Number.POSITIVE_INFINITY
  readonly #own: ShardEntries
  readonly #peers: PeerDigests
  readonly #limits: LobbyLimits
  readonly #host: ProtocolHost<LobbyMessage>
  /** This shard's operations that were not sent to all members yet. */
  #outbox: Operation[] = []
  #lastMs = Number.NEGATIVE_INFINITY
  /** How many more pushes it takes until all members have the last urgent change. */
  #urgent = 0

  constructor(own: ShardEntries, peers: PeerDigests, limits: LobbyLimits, host: ProtocolHost<LobbyMessage>) {
    this.#own = own
    this.#peers = peers
    this.#limits = limits
    this.#host = host
  }

  /** How many pushes it takes to reach all members. */
  get rounds(): number {
    return Math.max(1, Math.ceil(this.#peers.size / this.#limits.pushTo))
  }

  add(operation: Operation): void {
    if (this.#outbox.push(operation) > MAX_OUTBOX) this.#outbox.shift()
  }

  plan(nowMs: number, isUrgent: boolean): void {
    if (isUrgent) this.#urgent = this.rounds
    const earliestMs = this.#urgent > 0 || this.rounds === 1 ? nowMs : this.#lastMs + SLOW_PUSH_MS
    this.nextMs = Math.min(this.nextMs, Math.max(nowMs + this.#limits.pushAfterMs, earliestMs))
  }

  tick(nowMs: number): void {
    if (nowMs < this.nextMs) return
    this.nextMs = Number.POSITIVE_INFINITY
    this.#lastMs = nowMs
    this.#urgent = Math.max(0, this.#urgent - 1)
    const newest = this.#outbox.at(-1)?.dot.counter ?? 0
    const isBehind = (peer: Peer) => peer.pushed.version < this.#own.version || peer.pushedCounter < newest
    const chunks = new Map<string, MapChunk | undefined>()
    for (const peer of this.#peers.takeTurns(this.#limits.pushTo, isBehind)) this.#push(peer, chunks)
    const behind = [...this.#peers.all()].filter(isBehind)
    const sent = Math.min(...behind.map(({ pushedCounter }) => pushedCounter))
    this.#outbox = this.#outbox.filter(({ dot }) => dot.counter > sent)
    if (behind.length > 0) this.plan(nowMs, false)
  }

  /** `chunks` has those that were already cut for other peers. */
  #push(peer: Peer, chunks: Map<string, MapChunk | undefined>): void {
    const at = `${peer.pushed.version} ${peer.pushed.asOf}`
    if (!chunks.has(at)) chunks.set(at, this.#own.chunk(peer.pushed, this.#limits.maxMessageBytes / 2)?.chunk)
    const chunk = chunks.get(at)
    const lacked = this.#outbox.filter(({ dot }) => dot.counter > peer.pushedCounter)
    const operations = lacked.slice(0, MAX_OPERATIONS_AT_ONCE)
    peer.pushedCounter = operations.at(-1)?.dot.counter ?? peer.pushedCounter
    if (chunk !== undefined) peer.pushed = afterChunk(peer.pushed, chunk)
    const maps = chunk === undefined ? [] : [chunk]
    this.#host.send(peer.shardId, { type: 'delta', maps, operations, goal: 'push' }, 'stream')
  }
}
