/**
 * A CRDT of entries that several shards may write: settings, bans and parties. Each entry has the id of the operation that
 * created it, called its dot.
 *
 * If another shard knows an entry's dot but lacks the entry, it has deleted the entry. So no marks of deleted entries
 * are needed.
 *
 * Source: Almeida, Shoker, Baquero: Delta state replicated data types (2018).
 */
import type { ShardId } from '../../../core/shard-id.ts'
import { canonical, type Plain } from '../validate-plain-data.ts'
import { compareStamps, type Stamp } from './hybrid-clock.ts'
import type { Leaf, MerkleTree } from './merkle-tree.ts'
import type { OperationBody, StoreName } from './operation.ts'
import { type Dot, dotKey } from './version-vector.ts'

export interface DotEntry {
  readonly store: StoreName
  readonly dot: Dot
  readonly stamp: Stamp
  readonly key: string
  readonly value: Plain
}

export class DotStore {
  readonly #name: StoreName
  readonly #tree: MerkleTree
  readonly #byDot = new Map<string, DotEntry>()
  readonly #byKey = new Map<string, Set<DotEntry>>()
  /** How many of the entries each shard has written. */
  readonly #authors = new Map<ShardId, number>()
  version = 0
  /** Called when a key has gained or lost an entry. */
  onChange: ((key: string) => void) | undefined

  /** `tree` has the hashes of all entries. */
  constructor(name: StoreName, tree: MerkleTree) {
    this.#name = name
    this.#tree = tree
  }

  has(key: string): boolean {
    return this.#byKey.has(key)
  }

  get size(): number {
    return this.#byKey.size
  }

  keys(): IterableIterator<string> {
    return this.#byKey.keys()
  }

  entries(): IterableIterator<DotEntry> {
    return this.#byDot.values()
  }

  authors(): IterableIterator<ShardId> {
    return this.#authors.keys()
  }

  /** The entries of a key, the oldest first. The order is the same on all shards. */
  of(key: string): DotEntry[] {
    return [...(this.#byKey.get(key) ?? [])].sort((a, b) => compareStamps(a.stamp, b.stamp))
  }

  /**
   * Returns the operation that sets a key, or deletes it if `value` is undefined. It replaces exactly the entries that
   * this shard knows. Entries that another shard adds at the same time are kept.
   */
  change(key: string, value: Plain | undefined, replaced: readonly DotEntry[] = this.of(key)): OperationBody {
    const removes = replaced.map(({ dot }) => dot)
    return { kind: 'store', store: this.#name, adds: value !== undefined, key, value: value ?? null, removes }
  }

  add(entry: DotEntry): void {
    const name = dotKey(entry.dot)
    if (this.#byDot.has(name)) return
    this.#byDot.set(name, entry)
    this.#byKey.getOrInsert(entry.key, new Set()).add(entry)
    this.#tree.add(this.#leafOf(entry))
    this.#changed(entry, 1)
  }

  remove(dot: Dot): void {
    const name = dotKey(dot)
    const entry = this.#byDot.get(name)
    if (entry === undefined) return
    this.#byDot.delete(name)
    const group = this.#byKey.get(entry.key)
    group?.delete(entry)
    if (group?.size === 0) this.#byKey.delete(entry.key)
    this.#tree.remove(this.#leafOf(entry))
    this.#changed(entry, -1)
  }

  #changed({ dot, key }: DotEntry, added: number): void {
    const count = (this.#authors.get(dot.life) ?? 0) + added
    if (count === 0) this.#authors.delete(dot.life)
    else this.#authors.set(dot.life, count)
    this.version++
    this.onChange?.(key)
  }

  #leafOf(entry: DotEntry): Leaf {
    return this.#tree.leafOf(dotKey(entry.dot), entryText(entry))
  }
}

export function entryText({ store, dot, stamp, key, value }: DotEntry): string {
  return canonical([store, key, dotKey(dot), stamp.wallMs, stamp.count, value])
}
