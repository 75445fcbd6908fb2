/**
 * Brings the lobbies of all shards to the same state. Each shard pushes its own changes to all others (`delta-broadcaster.ts`). In
 * addition, this shard and a random member compare versions every 200 ms, and send each other what is missing
 * (Scuttlebutt, van Renesse et al., 2008). If the hashes of their data still differ, the data is repaired.
 *
 * While all members are known to have the same data, they compare ten times less often. A digest names every member, so
 * a large cluster also compares less often.
 */

import { idOf, type Membership } from '../../core/membership.ts'
import type { ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { LobbyLimits, LobbyRules } from './convergence-rules.ts'
import type { CrdtState } from './crdt/crdt-state.ts'
import type { Operation } from './crdt/operation.ts'
import type { ReplicatedShardEntries } from './crdt/replicated-shard-entries.ts'
import type { MapEntry } from './crdt/shard-entries.ts'
import { covers, type Dot, vectorOf } from './crdt/version-vector.ts'
import { DeltaBroadcaster } from './delta-broadcaster.ts'
import { FullStateAssembler, FullStateSender, splitFullState } from './full-state-transfer.ts'
import {
  type DeltaMessage,
  type DigestMessage,
  type FullStateMessage,
  type KnownDigest,
  type LobbyMessage,
  MAX_WAITING,
  type RepairMessage,
} from './lobby-messages.ts'
import { afterChunk, type Peer, PeerDigests, UNKNOWN } from './peer-digests.ts'
import { packedSize } from './validate-plain-data.ts'

export interface AntiEntropyOptions {
  readonly shardId: ShardId
  /** Returns 32 random bits. */
  readonly random: () => number
  readonly limits: LobbyLimits
  readonly rules: LobbyRules
  /** Whether a shard is a member of the cluster. */
  readonly isMember: (shardId: ShardId) => boolean
}

/** The version that a peer has of its own entries: always the newest, so they are never sent back to it. */
const ALL = { version: Number.POSITIVE_INFINITY, asOf: Number.POSITIVE_INFINITY }
const LEVEL_ROUNDS = 10
const MAX_WAIVER_ROUNDS = 1024
const ASK_EVERY_MS = 50
const WHOLE_EVERY_MS = 1_000
const REPAIR_EVERY_MS = 500
const MERGE_PAUSE_MS = 2
/** With how many members a shard of a large cluster compares versions when the membership has changed. */
const FIRST_PARTNERS = 2

export class AntiEntropy {
  readonly #options: AntiEntropyOptions
  readonly #entries: ReplicatedShardEntries
  readonly #state: CrdtState
  readonly #host: ProtocolHost<LobbyMessage>
  readonly #peers: PeerDigests
  readonly #deltaBroadcaster: DeltaBroadcaster
  readonly #wholes: FullStateSender
  readonly #assembly: FullStateAssembler
  /** Since when no member has used anything of a removed shard. */
  #idleSince: ReadonlyMap<ShardId, number> = new Map()
  #membership: Membership | undefined
  #nowMs = 0
  #exchangeMs = Number.POSITIVE_INFINITY
  #mergeMs = Number.POSITIVE_INFINITY
  /** How many times in a row this shard has left out the comparison. */
  #skipped = 0
  /** The operation that had waited longest when a comparison was last due. */
  #waited: Operation | undefined
  #wholeId = 0
  #repairFrom: ShardId | undefined
  refused = 0
  alarms = 0
  mended = 0

  constructor(
    options: AntiEntropyOptions,
    entries: ReplicatedShardEntries,
    state: CrdtState,
    host: ProtocolHost<LobbyMessage>,
  ) {
    this.#options = options
    this.#entries = entries
    this.#state = state
    this.#host = host
    this.#peers = new PeerDigests(options.shardId, options.rules)
    this.#deltaBroadcaster = new DeltaBroadcaster(entries.own, this.#peers, options.limits, host)
    this.#wholes = new FullStateSender(host)
    this.#assembly = new FullStateAssembler(options.limits.maxSnapshotParts)
  }

  get nextMs(): number {
    if (this.#membership === undefined) return Number.POSITIVE_INFINITY
    return Math.min(this.#deltaBroadcaster.nextMs, this.#wholes.nextMs, this.#mergeMs, this.#exchangeMs)
  }

  /** Whether one push cannot reach all members. */
  get isLarge(): boolean {
    return this.#deltaBroadcaster.rounds > 1
  }

  /** Whether another member has reported that it has this operation. True if there is no other member. */
  isShared(dot: Dot): boolean {
    return this.#peers.size === 0 || [...this.#peers.all()].some(({ vector }) => covers(vector, dot))
  }

  viewInstalled(membership: Membership, nowMs: number): void {
    this.#membership = membership
    this.#nowMs = nowMs
    this.#state.log.viewInstalled(membership)
    this.#peers.viewInstalled(membership)
    const { limits, random } = this.#options
    this.#exchangeMs = nowMs + limits.exchangeEveryMs
    this.changed(false)
    for (const peer of this.#peers.partners(this.isLarge ? FIRST_PARTNERS : limits.pushTo, random))
      this.#sendDigest(peer.shardId, 'both')
  }

  /** Call this after this shard has changed its entries. The change is then sent to other shards within a moment. */
  changed(isUrgent: boolean): void {
    this.#dataChanged()
    this.#deltaBroadcaster.plan(this.#nowMs, isUrgent)
  }

  /** Call this after this shard has created an operation. */
  created(operation: Operation): void {
    this.#deltaBroadcaster.add(operation)
    this.changed(true)
  }

  #dataChanged(): void {
    this.#peers.dataChanged()
    this.#compareSoon()
  }

  #compareSoon(): void {
    this.#exchangeMs = Math.min(this.#exchangeMs, this.#nowMs + this.#options.limits.exchangeEveryMs)
  }

  tick(nowMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    if (this.#membership === undefined) return
    this.#deltaBroadcaster.tick(nowMs)
    this.#wholes.tick(nowMs)
    if (nowMs >= this.#mergeMs) {
      this.#state.mergeSome()
      this.#planMerge()
    }
    if (nowMs < this.#exchangeMs) return
    const { limits, random } = this.#options
    this.#exchangeMs = nowMs + limits.exchangeEveryMs * (this.#peers.areLevel ? LEVEL_ROUNDS : 1)
    if (this.#skipsComparison()) return
    for (const peer of this.#peers.partners(1, random)) this.#sendDigest(peer.shardId, 'both')
    this.#collectGarbage()
  }

  #skipsComparison(): boolean {
    const { firstWaiting } = this.#state.log
    const isStuck = firstWaiting !== undefined && firstWaiting === this.#waited
    this.#waited = firstWaiting
    if (!isStuck && ++this.#skipped < this.#deltaBroadcaster.rounds) return true
    this.#skipped = 0
    return false
  }

  #planMerge(): void {
    this.#mergeMs = this.#state.isMerging ? this.#nowMs + MERGE_PAUSE_MS : Number.POSITIVE_INFINITY
  }

  receive(from: ShardId, message: LobbyMessage, nowMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    const peer = this.#peers.get(from)
    if (this.#membership === undefined || peer === undefined) {
      this.refused++
      return
    }
    if (message.type !== 'digest') this.#dataChanged()
    switch (message.type) {
      case 'digest':
        return this.#onDigest(peer, message)
      case 'delta':
        return this.#onDelta(peer, message)
      case 'whole':
        return this.#onFullState(peer, message)
      case 'mend':
        return this.#onRepairRequest(peer, message)
      case 'mended':
        this.mended++
        return this.#entries.mend(from, message.version, message.buckets, message.entries)
    }
  }

  #onDigest(peer: Peer, digest: DigestMessage): void {
    this.#peers.heard(peer, digest)
    const ownMaps = this.#entries.digest()
    this.#compareRoots(peer, digest, ownMaps)
    peer.isLevel = this.#isInSyncWith(digest, ownMaps)
    if (!peer.isLevel) this.#compareSoon()
    if (digest.asks === 'nothing') return
    if (digest.asks === 'whole') return this.#sendFullState(peer)
    this.#sendDelta(peer, digest.loading === true)
    if (digest.asks === 'both') this.#sendDigest(peer.shardId, this.#lacksSomethingOf(digest) ? 'mine' : 'nothing')
  }

  #onDelta(peer: Peer, { maps, operations, goal }: DeltaMessage): void {
    let gap = false
    let gained = false
    for (const chunk of maps) {
      const outcome = this.#entries.follow(chunk)
      if (outcome === 'gap') gap = true
      else if (outcome === 'taken') gained = true
    }
    for (const operation of operations) {
      if (!this.#state.log.covers(operation.dot)) gained = true
      // In a large cluster, what an operation needs is usually on its way. If not, the next comparisons fetch it.
      if (!this.#state.log.receive(operation) && !this.isLarge) gap = true
    }
    if (goal === 'end' || (goal === 'more' && !gained)) return this.#sendDigest(peer.shardId, 'nothing')
    if (goal === 'push' && !gap) return
    if (gap && this.#nowMs < peer.askedMs + ASK_EVERY_MS) return
    if (gap) peer.askedMs = this.#nowMs
    this.#sendDigest(peer.shardId, 'mine')
  }

  #sendDelta(peer: Peer, isLoading: boolean): void {
    const budget = this.#options.limits.maxMessageBytes - 1024
    const lacked = this.#state.log.lackedBy(peer.vector, budget / 2)
    if (lacked === 'whole' && !isLoading) this.#sendFullState(peer)
    const { operations, more } = lacked === 'whole' ? { operations: [], more: false } : lacked
    const known = (shardId: ShardId) => (shardId === peer.shardId ? ALL : (peer.maps.get(shardId) ?? UNKNOWN))
    const found = this.#entries.lackedBy(known, budget / 2)
    if (found.chunks.length === 0 && operations.length === 0) return
    for (const chunk of found.chunks)
      if (chunk.life === this.#options.shardId) peer.pushed = afterChunk(known(chunk.life), chunk)
    // The acknowledgement would be a digest, which is too long in a large cluster.
    const goal = more || found.more ? 'more' : this.isLarge ? 'push' : 'end'
    this.#host.send(peer.shardId, { type: 'delta', maps: found.chunks, operations, goal }, 'stream')
  }

  #sendFullState(peer: Peer): void {
    const membership = this.#membership
    if (membership === undefined || this.#nowMs < peer.wholeMs + WHOLE_EVERY_MS) return
    if (this.#state.isMerging || this.#wholes.isSendingTo(peer.shardId)) return
    peer.wholeMs = this.#nowMs
    const head = { view: idOf(membership), id: ++this.#wholeId }
    const parts = splitFullState(this.#state.whole(), head, this.#options.limits.maxMessageBytes - 1024)
    this.#wholes.start(peer.shardId, parts, this.#nowMs)
  }

  #onFullState(peer: Peer, message: FullStateMessage): void {
    const whole = this.#assembly.take(peer.shardId, message, this.#nowMs)
    if (whole === undefined || this.#membership === undefined || this.#state.isMerging) return
    if (!this.#options.rules.mayFollow(this.#membership, message.view)) return
    if (this.#repairFrom === peer.shardId && this.#state.log.isLevelWith(whole.vector)) {
      this.#repairFrom = undefined
      this.mended++
      this.#state.replace(whole)
    } else this.#state.join(whole)
    this.#planMerge()
    this.#sendDigest(peer.shardId, 'nothing')
  }

  #sendDigest(to: ShardId, asks: DigestMessage['asks']): void {
    const membership = this.#membership
    if (membership === undefined) return
    const root = this.#state.isSettled ? this.#state.root : ''
    const loading = this.#state.isMerging || this.#assembly.isBusy(this.#nowMs)
    const digest = { view: idOf(membership), asks, maps: this.#entries.digest(), held: this.#knownOperations(), root }
    this.#host.send(to, { type: 'digest', ...digest, ...(loading && { loading }) }, 'stream')
  }

  /**
   * Returns, for each shard, which of its operations were applied here. For removed shards, also which ones are
   * waiting.
   */
  #knownOperations(): KnownDigest[] {
    const { log } = this.#state
    const shardIds = new Set([...log.delivered.keys(), ...(log.waiting > 0 ? log.authors() : [])])
    let authors: Set<ShardId> | undefined
    return [...shardIds].map((shardId) => {
      const counter = log.counterOf(shardId)
      if (this.#options.isMember(shardId)) return { life: shardId, counter, waiting: [], used: true }
      authors ??= this.#shardsInUse()
      return { life: shardId, counter, waiting: log.waitingOf(shardId, MAX_WAITING), used: authors.has(shardId) }
    })
  }

  #isInSyncWith({ root, held: known, maps }: DigestMessage, ownMaps: DigestMessage['maps']): boolean {
    const { log } = this.#state
    if (!this.#state.isSettled || root !== this.#state.root || !log.isLevelWith(vectorOf(known))) return false
    return textOf(maps) === textOf(ownMaps)
  }

  #lacksSomethingOf(digest: DigestMessage): boolean {
    const { isMember } = this.#options
    return (
      digest.held.some((dot) => !this.#state.log.covers(dot)) ||
      digest.maps.some((map) => isMember(map.life) && map.version > (this.#entries.of(map.life)?.version ?? 0))
    )
  }

  #compareRoots(peer: Peer, digest: DigestMessage, ownMaps: DigestMessage['maps']): void {
    const { shardId: self } = this.#options
    const mine = new Map(ownMaps.map((each) => [each.life, each]))
    for (const { life: shardId, version, root } of digest.maps) {
      const own = mine.get(shardId)
      if (own === undefined || root === '' || own.root === '' || own.version !== version || own.root === root) continue
      this.alarms++
      const author = this.#peers.get(shardId)
      if (shardId === self || author === undefined || this.#nowMs < author.mendMs + REPAIR_EVERY_MS) continue
      author.mendMs = this.#nowMs
      const leaves = this.#entries.of(shardId)?.tree.leaves() ?? []
      this.#host.send(shardId, { type: 'mend', version, leaves }, 'stream')
    }
    const { log, root } = this.#state
    if (digest.root === '' || !this.#state.isSettled || digest.root === root) return
    // The hashes of two shards can be compared only if both have applied the same operations.
    if (!log.isLevelWith(vectorOf(digest.held))) return
    this.alarms++
    if (peer.shardId > self) return
    this.#repairFrom = peer.shardId
    this.#sendDigest(peer.shardId, 'whole')
  }

  #onRepairRequest(peer: Peer, { version, leaves }: RepairMessage): void {
    const { own } = this.#entries
    if (version !== own.version) return
    const buckets: number[] = []
    const entries: MapEntry[] = []
    let left = this.#options.limits.maxMessageBytes - 1024
    for (const bucket of own.tree.differing(leaves)) {
      const found = own.inBucket(bucket)
      for (const { key, value } of found) left -= 48 + packedSize(key) + packedSize(value)
      if (left < 0 && buckets.length > 0) break
      buckets.push(bucket)
      entries.push(...found)
    }
    this.#host.send(peer.shardId, { type: 'mended', version, buckets, entries }, 'stream')
  }

  #collectGarbage(): void {
    const { log } = this.#state
    this.#entries.collect((shardId) => this.#peers.minVersion(shardId))
    log.prune((shardId) => this.#peers.minCounter(shardId))
    this.#skipLostOperations()
    this.#peers.forgetAll((shardId) => !log.delivered.has(shardId) && !this.#options.isMember(shardId))
    this.#forgetIdle()
  }

  /**
   * Skips missing operations that no member has any more, so that later ones need not wait for them forever. Each round
   * can reveal more missing operations, so there are several rounds.
   */
  #skipLostOperations(): void {
    const { isMember, rules } = this.#options
    const { log } = this.#state
    for (let rounds = 0; rounds < MAX_WAIVER_ROUNDS && log.waiting > 0; rounds++) {
      const lost = log.missing().filter((dot) => rules.mayWaive(isMember(dot.life), this.#peers.holding(dot)))
      if (lost.length === 0) return
      for (const dot of lost) log.waive(dot)
    }
  }

  /**
   * The shards that must not be forgotten. Chat lines outlast the counters of their authors, so one removed shard stays for
   * all lines: a new member lacks its operations, and therefore gets the whole state.
   */
  #shardsInUse(): Set<ShardId> {
    const { log, lines } = this.#state
    const used = this.#state.authors()
    if (lines.isEmpty) return used
    // Another member may have forgotten an idle shard already.
    const removed = [...log.delivered.keys()].filter((id) => !this.#options.isMember(id) && !this.#idleSince.has(id))
    const kept = removed.sort().at(-1)
    return kept === undefined ? used : used.add(kept)
  }

  /** Forgets removed shards of which no member has used anything for a while. */
  #forgetIdle(): void {
    const { isMember, limits } = this.#options
    const { log } = this.#state
    const removed = [...log.delivered.keys()].filter((shardId) => !isMember(shardId))
    const authors = removed.length === 0 ? undefined : this.#shardsInUse()
    const idleSince = new Map<ShardId, number>()
    for (const shardId of removed) {
      if (authors?.has(shardId) || !this.#peers.allDoneWith(shardId, log.counterOf(shardId))) continue
      const sinceMs = this.#idleSince.get(shardId) ?? this.#nowMs
      if (this.#nowMs >= sinceMs + limits.forgetAfterMs) log.forget(shardId)
      else idleSince.set(shardId, sinceMs)
    }
    this.#idleSince = idleSince
  }
}

/** Leaves out shards that have no entries yet, because the others have no copy of them. */
function textOf(maps: DigestMessage['maps']): string {
  const texts = maps.flatMap(({ life: shardId, version, root }) => (version > 0 ? `${shardId} ${version} ${root}` : []))
  return texts.sort().join()
}
