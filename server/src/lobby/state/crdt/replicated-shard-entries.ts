/**
 * The lobby entries (rooms, players, load) that all shards publish: this shard's own, and copies of the other shards'
 * entries. Only members of the cluster may have entries. The entries of a removed shard are deleted, so that the lobby
 * shows no dead rooms.
 */
import { NetError } from '@tickmesh/shared'
import type { ShardId } from '../../../core/shard-id.ts'
import type { LobbyRules } from '../convergence-rules.ts'
import { canonical, type Plain } from '../validate-plain-data.ts'
import type { TextHash } from './merkle-tree.ts'
import { type MapChunk, type MapEntry, type MapVersion, ShardEntries } from './shard-entries.ts'

/** Enough for `maxEntries` entries, twice as many deleted ones, and changes that are still on their way. */
const MAX_TIMES = 4

interface Replica {
  shown: ShardEntries
  /**
   * A complete new copy that is still arriving in parts. It replaces `shown` only when it is complete, so that no entry
   * disappears from the lobby for a moment.
   */
  staged: ShardEntries | undefined
}

/**
 * How up to date the sender's copy of one shard's entries is. `life` is that shard. `root` is a hash of the copy, or
 * empty while parts are missing.
 */
export interface MapDigest {
  readonly life: ShardId
  readonly version: number
  readonly asOf: number
  readonly root: string
}

export interface ReplicatedShardEntriesOptions {
  readonly shardId: ShardId
  readonly hash: TextHash
  readonly rules: LobbyRules
  readonly maxEntries: number
  /** Whether a shard is a member of the cluster. */
  readonly isMember: (shardId: ShardId) => boolean
  /** Called for each key whose value changed, appeared or disappeared. */
  readonly changed: (shardId: ShardId, key: string) => void
}

export class ReplicatedShardEntries {
  readonly own: ShardEntries
  readonly #options: ReplicatedShardEntriesOptions
  readonly #replicas = new Map<ShardId, Replica>()
  resets = 0
  refused = 0

  constructor(options: ReplicatedShardEntriesOptions) {
    this.#options = options
    this.own = this.#emptyMap(options.shardId)
  }

  /** Call this when the membership has changed. */
  removeStrangers(): void {
    const { isMember, changed } = this.#options
    for (const [shardId, { shown }] of this.#replicas) {
      if (isMember(shardId)) continue
      this.#replicas.delete(shardId)
      for (const [key] of shown.live()) changed(shardId, key)
    }
    for (const [key] of this.own.live()) changed(this.own.shardId, key)
  }

  /** The entries of this shard, and those that it has received from other members. */
  *shards(): IterableIterator<ShardEntries> {
    if (this.#options.isMember(this.own.shardId)) yield this.own
    for (const { shown } of this.#replicas.values()) yield shown
  }

  of(shardId: ShardId): ShardEntries | undefined {
    if (shardId !== this.own.shardId) return this.#replicas.get(shardId)?.shown
    return this.#options.isMember(shardId) ? this.own : undefined
  }

  /** Changes an entry of this shard, or deletes it if `value` is null. Returns false if it had this value already. */
  write(key: string, value: Plain): boolean {
    const { own } = this
    const { maxEntries, changed } = this.#options
    const before = own.get(key)
    if (canonical(before) === canonical(value)) return false
    if (own.tombstones >= 2 * maxEntries) own.collect(0, maxEntries)
    if (before === null) this.refuseIfFull()
    own.write(key, value)
    changed(own.shardId, key)
    return true
  }

  /** `reserved` entries are counted beside those that this shard has. */
  isFull(reserved = 0): boolean {
    return this.own.size - this.own.tombstones + reserved >= this.#options.maxEntries
  }

  refuseIfFull(reserved = 0): void {
    if (!this.isFull(reserved)) return
    throw new NetError(
      'TOO_LARGE',
      `cannot list another room or player: this shard already lists ${this.#options.maxEntries}, the maximum.`,
      'Run more shards.',
    )
  }

  /**
   * Applies changes that another shard made to its entries. Returns `gap` if earlier changes are missing, and `old` if
   * the chunk has nothing new.
   */
  follow(chunk: MapChunk): 'taken' | 'old' | 'gap' | 'refused' {
    const { life: shardId } = chunk
    const { isMember, maxEntries, changed } = this.#options
    if (shardId === this.own.shardId) return 'old'
    if (!isMember(shardId)) return this.#refuse()
    const replica = this.#replicas.getOrInsertComputed(shardId, () => ({
      shown: this.#emptyMap(shardId),
      staged: undefined,
    }))
    if (chunk.reset) {
      if (chunk.target <= replica.shown.version) return 'old'
      this.resets++
      replica.staged = this.#emptyMap(shardId)
    }
    const map = replica.staged ?? replica.shown
    if (map.size + chunk.entries.length > MAX_TIMES * maxEntries) return this.#refuse()
    const { version } = map
    const keys = map.follow(chunk)
    if (keys === undefined) return 'gap'
    if (map.version === version) return 'old'
    if (replica.staged === undefined) for (const key of keys) changed(shardId, key)
    else if (replica.staged.complete) this.#showStaged(replica, replica.staged)
    return 'taken'
  }

  /** Tells how new this shard's copies of all entries are. Other shards compare this with their own copies. */
  digest(): MapDigest[] {
    const maps = [this.own, ...[...this.#replicas.values()].map(({ shown, staged }) => staged ?? shown)]
    return maps.map((map) => ({
      life: map.shardId,
      version: map.version,
      asOf: map.asOf,
      root: map.complete ? map.tree.root : '',
    }))
  }

  /**
   * Returns the changes that a peer is missing: at most `budget` bytes, or a single larger change. `known(shardId)` is
   * the version that the peer has of that shard's entries.
   */
  lackedBy(
    known: (shardId: ShardId) => MapVersion,
    budget: number,
  ): { readonly chunks: readonly MapChunk[]; readonly more: boolean } {
    const chunks: MapChunk[] = []
    let left = budget
    for (const map of this.shards()) {
      const found = map.chunk(known(map.shardId), left)
      if (found === undefined) continue
      if (chunks.length > 0 && found.bytes > left) return { chunks, more: true }
      chunks.push(found.chunk)
      left -= found.bytes
      if (found.chunk.upTo < map.version) return { chunks, more: true }
    }
    return { chunks, more: false }
  }

  /**
   * Forgets deletions that all members know, and the oldest ones if too many are left. `heard(shardId)` is the version
   * of that shard's entries that all members have.
   */
  collect(heard: (shardId: ShardId) => number): void {
    for (const map of [this.own, ...[...this.#replicas.values()].map(({ shown }) => shown)])
      map.collect(Math.min(heard(map.shardId), map.version), this.#options.maxEntries)
  }

  /**
   * Repairs the copy of another shard's entries after changes were lost: replaces everything in the given hash buckets.
   */
  mend(shardId: ShardId, version: number, buckets: readonly number[], entries: readonly MapEntry[]): void {
    const replica = this.#replicas.get(shardId)
    if (replica === undefined || replica.staged !== undefined || replica.shown.version !== version) return
    for (const key of replica.shown.replaceBuckets(buckets, entries)) this.#options.changed(shardId, key)
  }

  #emptyMap(shardId: ShardId): ShardEntries {
    return new ShardEntries(shardId, this.#options.hash, this.#options.rules)
  }

  #refuse(): 'refused' {
    this.refused++
    return 'refused'
  }

  #showStaged(replica: Replica, staged: ShardEntries): void {
    const keys = new Set([...replica.shown.live(), ...staged.live()].map(([key]) => key))
    replica.shown = staged
    replica.staged = undefined
    for (const key of keys) this.#options.changed(staged.shardId, key)
  }
}
