/**
 * The data that several shards write: settings, bans, parties and chat lines. Two shards that applied the same
 * operations have the same data and the same hash. Instead of single operations, a shard can also merge the whole state
 * of another shard.
 */
import type { ShardId } from '../../../core/shard-id.ts'
import { ChatLines, lineText, type StampedLine } from '../chat.ts'
import type { LobbyLimits, LobbyRules } from '../convergence-rules.ts'
import { CausalLog } from './causal-log.ts'
import { type DotEntry, DotStore, entryText } from './dot-store.ts'
import { HybridClock } from './hybrid-clock.ts'
import { MerkleTree, type TextHash } from './merkle-tree.ts'
import type { Operation, OperationBody, StoreName } from './operation.ts'
import { covers, dotKey, type ReadonlyVector } from './version-vector.ts'

export interface FullState {
  readonly entries: readonly DotEntry[]
  readonly lines: readonly StampedLine[]
  /** The operations that led to this state. */
  readonly vector: ReadonlyVector
}

export interface CrdtStateOptions {
  readonly shardId: ShardId
  readonly hash: TextHash
  readonly clusterNowMs: () => number
  readonly limits: LobbyLimits
  readonly rules: LobbyRules
}

/** How many entries and lines of a whole state are merged in one call. */
const MERGED_AT_ONCE = 256

export class CrdtState {
  readonly log: CausalLog
  readonly clock: HybridClock
  readonly lines: ChatLines
  readonly stores: Readonly<Record<StoreName, DotStore>>
  readonly #options: CrdtStateOptions
  readonly #tree: MerkleTree
  /** What `join` has accepted, but not yet added to the stores. The log already covers these entries, listed by dot. */
  readonly #unmerged = new Map<string, DotEntry>()
  #unmergedLines: StampedLine[] = []

  constructor(options: CrdtStateOptions) {
    const { shardId, hash, limits } = options
    const tree = new MerkleTree(hash)
    this.#tree = tree
    this.#options = options
    this.clock = new HybridClock(shardId, limits.maxClockAheadMs)
    this.lines = new ChatLines(tree, limits)
    this.stores = {
      settings: new DotStore('settings', tree),
      bans: new DotStore('bans', tree),
      parties: new DotStore('parties', tree),
    }
    this.log = new CausalLog(options, (operation) => this.#apply(operation))
  }

  get root(): string {
    return this.#tree.root
  }

  /** True while `mergeSome` has work left. Until then, `root` and `whole` lack some of the data. */
  get isMerging(): boolean {
    return this.#unmerged.size + this.#unmergedLines.length > 0
  }

  /** Whether everything that has arrived is applied, so that `root` can be compared with that of another shard. */
  get isSettled(): boolean {
    return this.log.waiting === 0 && !this.isMerging
  }

  /** Changes the data here, and returns the operation that other shards need to do the same. */
  write(body: OperationBody): Operation {
    return this.log.say(body, this.clock.draw(this.#options.clusterNowMs()))
  }

  #apply({ body, stamp, dot }: Operation): void {
    if (body.kind === 'waived') return
    if (dot.life !== this.#options.shardId) this.clock.follow(stamp, this.#options.clusterNowMs())
    if (body.kind === 'line') {
      const { kind: _kind, ...line } = body
      this.lines.add({ id: dotKey(dot), ...line, atMs: stamp.wallMs, stamp })
    } else {
      const store = this.stores[body.store]
      for (const removed of body.removes) {
        store.remove(removed)
        this.#unmerged.delete(dotKey(removed))
      }
      if (body.adds) store.add({ store: body.store, dot, stamp, key: body.key, value: body.value })
    }
  }

  whole(): FullState {
    const entries = Object.values(this.stores).flatMap((store) => [...store.entries()])
    return { entries, lines: this.lines.all(), vector: this.log.delivered }
  }

  /**
   * Merges another shard's whole state into this state. If only one side has an entry, the entry is either new, or the
   * other side has deleted it. It was deleted if the other side knows the operation that created it.
   *
   * A large state is merged in slices: call `mergeSome` while `isMerging`, and join no other state until then.
   */
  join({ entries, lines, vector }: FullState): void {
    const known = Object.values(this.stores).flatMap((store) => [...store.entries()])
    const theirs = new Set(known.length === 0 ? [] : entries.map(({ dot }) => dotKey(dot)))
    for (const { store, dot } of known)
      if (covers(vector, dot) && !theirs.has(dotKey(dot))) this.stores[store].remove(dot)
    for (const entry of entries) if (!this.log.covers(entry.dot)) this.#unmerged.set(dotKey(entry.dot), entry)
    this.#unmergedLines = [...lines]
    const nowMs = this.#options.clusterNowMs()
    for (const items of [entries, lines]) for (const { stamp } of items) this.clock.follow(stamp, nowMs)
    this.mergeSome()
    this.log.joined(vector)
  }

  mergeSome(): void {
    let left = MERGED_AT_ONCE
    for (const [name, entry] of this.#unmerged) {
      if (left-- === 0) return
      this.#unmerged.delete(name)
      this.stores[entry.store].add(entry)
    }
    for (const line of this.#unmergedLines.splice(0, left)) this.lines.add(line)
  }

  /** Replaces all data by that of another shard. This repairs a state that has lost changes. */
  replace({ entries, lines }: FullState): void {
    for (const store of Object.values(this.stores)) for (const { dot } of [...store.entries()]) store.remove(dot)
    for (const entry of entries) this.stores[entry.store].add(entry)
    this.lines.clear()
    for (const line of lines) this.lines.add(line)
  }

  /**
   * Ids of the shards that wrote the present settings, bans and parties, or whose operations are still stored here. The
   * lobby must not forget these shards, even if they were removed.
   */
  authors(): Set<ShardId> {
    const found = this.log.authors()
    for (const store of Object.values(this.stores)) for (const shardId of store.authors()) found.add(shardId)
    for (const { dot } of this.#unmerged.values()) found.add(dot.life)
    return found
  }

  canonical(): string[] {
    const { entries, lines } = this.whole()
    return [...entries.map(entryText), ...lines.map(lineText)].sort()
  }
}
