/**
 * The lobby entries that one shard publishes about itself: its rooms, load and present players. Only that shard writes
 * them; the others copy its changes in order. The version counts the changes.
 *
 * A deleted entry stays as a tombstone until all members know of the deletion, so that it cannot come back. If there
 * are too many tombstones, the oldest are dropped sooner.
 */
import { firstNotBefore } from '../../../core/binary-search.ts'
import type { ShardId } from '../../../core/shard-id.ts'
import type { LobbyRules } from '../convergence-rules.ts'
import { canonical, type Plain, packedSize } from '../validate-plain-data.ts'
import { type Leaf, MerkleTree, type TextHash } from './merkle-tree.ts'

/**
 * One published value. If `value` is `null`, the entry was deleted, and this is the note of the deletion (a tombstone).
 */
export interface MapEntry {
  readonly key: string
  readonly sequence: number
  readonly value: Plain
}

/**
 * Some of the changes that a shard made to its entries, in order: those after version `from`, up to and including
 * version `upTo`.
 */
export interface MapChunk {
  readonly life: ShardId
  readonly from: number
  readonly upTo: number
  /** The version that the receiver has after the last chunk. Until then, its copy is incomplete. */
  readonly target: number
  /** See `MapVersion.asOf`. The receiver uses it only in the first chunk of a new copy. */
  readonly asOf: number
  /**
   * True if the receiver must start a new copy with this chunk. It has missed deletions, and the sender does not know
   * them any more.
   */
  readonly reset: boolean
  readonly entries: readonly MapEntry[]
}

/** Says how up to date a copy of a shard's entries is. */
export interface MapVersion {
  readonly version: number
  /**
   * The copy contains nothing that was deleted up to this version. While a new copy arrives in parts, `version` grows
   * with each part. But even the first part leaves out everything that the sender has deleted by then, so `asOf` is
   * greater.
   */
  readonly asOf: number
}

interface Kept extends MapEntry {
  readonly leaf: Leaf
  readonly size: number
}

const ENTRY_OVERHEAD = 48

export class ShardEntries {
  readonly shardId: ShardId
  /** Hashes of the entries. Tombstones are not included, because shards drop them at different times. */
  readonly tree: MerkleTree
  readonly #rules: LobbyRules
  readonly #entries = new Map<string, Kept>()
  /** All entries, sorted by sequence number. Outdated ones are removed only when there are many of them. */
  #order: Kept[] = []
  /** The oldest first. */
  #tombstones = new Set<Kept>()
  version = 0
  #target = 0
  #asOf = 0
  /**
   * The version of the newest deletion that was forgotten here. A shard that may have missed a forgotten deletion needs
   * a complete new copy.
   */
  #collected = 0

  constructor(shardId: ShardId, hash: TextHash, rules: LobbyRules) {
    this.shardId = shardId
    this.tree = new MerkleTree(hash)
    this.#rules = rules
  }

  get complete(): boolean {
    return this.version >= this.#target
  }

  get asOf(): number {
    return Math.max(this.version, this.#asOf)
  }

  /** Includes tombstones. */
  get size(): number {
    return this.#entries.size
  }

  get tombstones(): number {
    return this.#tombstones.size
  }

  get(key: string): Plain {
    return this.#entries.get(key)?.value ?? null
  }

  *live(): IterableIterator<readonly [string, Plain]> {
    for (const entry of this.#entries.values()) if (entry.value !== null) yield [entry.key, entry.value]
  }

  /** Changes an entry. Only the shard that publishes these entries may call this. `null` deletes the entry. */
  write(key: string, value: Plain): void {
    this.version++
    this.#keep({ key, sequence: this.version, value })
  }

  /**
   * Returns the oldest changes that a peer does not have yet: as many as fit into `budget` bytes, but at least one.
   * Returns undefined if the peer has all changes. `known` is the version that the peer has.
   */
  chunk(known: MapVersion, budget: number): { readonly chunk: MapChunk; readonly bytes: number } | undefined {
    if (known.version >= this.version) return undefined
    const reset = known.version > 0 && this.#rules.mustReset(known.asOf, this.#collected)
    const from = reset ? 0 : known.version
    const entries: MapEntry[] = []
    let bytes = ENTRY_OVERHEAD
    let upTo = this.version
    const first = firstNotBefore(this.#order, ({ sequence }) => sequence <= from)
    for (let i = first; i < this.#order.length; i++) {
      const entry = this.#order[i]
      if (entry === undefined || !this.#isCurrent(entry)) continue
      if (entries.length > 0 && bytes + entry.size > budget) {
        upTo = entries.at(-1)?.sequence ?? from
        break
      }
      bytes += entry.size
      entries.push({ key: entry.key, sequence: entry.sequence, value: entry.value })
    }
    const target = Math.max(this.version, this.#target)
    return { chunk: { life: this.shardId, from, upTo, target, asOf: this.asOf, reset, entries }, bytes }
  }

  /** Applies changes to this copy. Returns the keys that changed, or undefined if earlier changes are missing. */
  follow(chunk: MapChunk): string[] | undefined {
    if (chunk.from > this.version) return undefined
    if (chunk.upTo <= this.version) return []
    if (this.version === 0) this.#asOf = chunk.asOf
    const news = chunk.entries.filter(({ sequence }) => sequence > this.version && sequence <= chunk.upTo)
    const changed = news.filter((entry) => this.#keep(entry)).map(({ key }) => key)
    this.version = chunk.upTo
    this.#target = Math.max(this.#target, chunk.target)
    return changed
  }

  /**
   * Forgets deletions (tombstones) that all other shards have received. If more than `max` remain, the oldest are
   * forgotten, too. A shard that did not receive a forgotten deletion needs a complete new copy.
   */
  collect(minAcknowledged: number, max = Number.POSITIVE_INFINITY): void {
    let excess = this.#tombstones.size - max
    for (const entry of this.#tombstones) {
      if (excess-- <= 0 && !this.#rules.mayCollect(minAcknowledged, entry.sequence)) return
      this.#drop(entry)
      this.#collected = Math.max(this.#collected, entry.sequence)
    }
  }

  /** All entries in this hash bucket, including tombstones. */
  inBucket(bucket: number): MapEntry[] {
    const found = [...this.#entries.values()].filter(({ leaf }) => leaf.bucket === bucket)
    return found.map(({ key, sequence, value }) => ({ key, sequence, value }))
  }

  /**
   * Repairs a copy that lost changes: replaces everything in these hash buckets by `entries`. Returns the keys of all
   * old and new entries in the buckets.
   */
  replaceBuckets(buckets: readonly number[], entries: readonly MapEntry[]): ReadonlySet<string> {
    const old = [...this.#entries.values()].filter(({ leaf }) => buckets.includes(leaf.bucket))
    for (const entry of old) this.#drop(entry)
    for (const entry of entries) this.#keep(entry)
    this.#order = [...this.#entries.values()].sort((a, b) => a.sequence - b.sequence)
    this.#tombstones = new Set(this.#order.filter(({ value }) => value === null))
    return new Set([...old, ...entries].map(({ key }) => key))
  }

  /** Returns false if a newer value is known. */
  #keep({ key, sequence, value }: MapEntry): boolean {
    const before = this.#entries.get(key)
    if (before !== undefined && !this.#rules.newer(sequence, before.sequence)) return false
    if (before !== undefined) this.#drop(before)
    const size = ENTRY_OVERHEAD + packedSize(key) + packedSize(value)
    const entry = { key, sequence, value, size, leaf: this.tree.leafOf(key, `${sequence} ${canonical(value)}`) }
    this.#entries.set(key, entry)
    this.#order.push(entry)
    if (value === null) this.#tombstones.add(entry)
    else this.tree.add(entry.leaf)
    return true
  }

  #drop(entry: Kept): void {
    this.#entries.delete(entry.key)
    if (entry.value === null) this.#tombstones.delete(entry)
    else this.tree.remove(entry.leaf)
    if (this.#order.length > 2 * this.#entries.size + 64)
      this.#order = this.#order.filter((each) => this.#isCurrent(each))
  }

  #isCurrent(entry: Kept): boolean {
    return this.#entries.get(entry.key) === entry
  }
}
