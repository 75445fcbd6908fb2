/**
 * All blocks of one room, one copy of a room, or one client. Handles never leave their store.
 *
 * 1. The first write to a field copies its block into a draft.
 * 2. `seal` ends all drafts. Equal contents get the same handle, so equal worlds have equal memory.
 * 3. `age` recycles the blocks that no world has had for `keptTicks`. Every world that is kept, such as a snapshot, is
 *    a copy of a world that `age` has seen. So the store need not know who keeps worlds, only for how long.
 */
import { assert } from '../errors/error.ts'
import { type BlockColumn, type BlockType, blankBlock, CollectionBlock, NO_WORDS } from './collection-block.ts'
import { IntArrayPool } from './int-array-pool.ts'

/** A handle has the index of its block in the low bits. The others count how often the index was used before. */
const SLOT_BITS = 21
const SLOT_MASK = (1 << SLOT_BITS) - 1
const HANDLE_MASK = 0x3fff_ffff
/** For each tick, `age` looks at this share of the blocks. */
const SWEEP_SHIFT = 4
/** About how many bytes a block takes in addition to its contents. */
const BLOCK_BYTES = 256

/** The object of an entity. */
interface Row {
  readonly ints: Int32Array
  readonly row: number
}

export class CollectionBlockStore {
  #keptTicks = 0
  #clock = 0
  readonly #columns: readonly BlockColumn[]
  #pool = new IntArrayPool()
  /** Index 0 is never used, because handle 0 means the initial contents. */
  slots: CollectionBlock[] = [new CollectionBlock()]
  /** Unused blocks, and sealed blocks by their hash. Both are chained by `next`. */
  #unused: CollectionBlock | undefined
  #buckets: (CollectionBlock | undefined)[] = Array.from({ length: 64 })
  #used = 0
  #sweptTo = 0
  readonly #drafts: CollectionBlock[] = []
  #draftCount = 0
  readonly #pinned: Int32Array[] = []
  /** The last contents of entities that are gone, by handle. They stay as long as game code keeps the entity. */
  readonly #last = new WeakMap<Row, Map<number, CollectionBlock>>()

  constructor(columns: readonly BlockColumn[]) {
    this.#columns = columns
  }

  get bytes(): number {
    return this.#pool.usedWords * 4 + this.#used * BLOCK_BYTES
  }

  /** Call this if you keep copies of the world for so many ticks. */
  keepFor(ticks: number): void {
    this.#keptTicks = ticks + 2
  }

  /** Keeps the blocks of this world, however old its contents are. */
  pin(ints: Int32Array): void {
    this.#pinned.push(ints)
  }

  /** Copies the blocks of an entity that is gone, because the store will recycle them. */
  keepLast(view: Row, table: number): void {
    for (let c = 0; c < this.#columns.length; c++) {
      const column = this.#columns[c] as BlockColumn
      const handle = column.table === table ? (view.ints[column.offset + view.row] ?? 0) : 0
      if (handle === 0 || this.lastOf(view, handle) !== undefined) continue
      const { words, length } = this.read(handle, column.type)
      const blocks = this.#last.get(view) ?? new Map<number, CollectionBlock>()
      this.#last.set(view, blocks.set(handle, blankBlock(column.type, words.slice(0, length))))
    }
  }

  lastOf(view: Row, handle: number): CollectionBlock | undefined {
    return this.#last.get(view)?.get(handle)
  }

  /** A block that is gone reads as the initial contents. */
  read(handle: number, type: BlockType): CollectionBlock {
    const block = this.slots[handle & SLOT_MASK]
    return block !== undefined && block.handle === handle && block.type === type ? block : type.blank
  }

  /** Like `read`, but throws if the block is gone or still a draft. Use it to send or store a block. */
  sealed(handle: number, type: BlockType): CollectionBlock {
    const block = this.read(handle, type)
    assert(block.handle === handle && block.home === undefined, 'a kept world has only sealed blocks')
    return block
  }

  /** Returns the draft for the field whose handle is `ints[at]`. */
  write(ints: Int32Array, at: number, type: BlockType): CollectionBlock {
    const block = this.read(ints[at] ?? 0, type)
    if (block.home === ints && block.at === at) return block
    const draft = this.copy(block)
    draft.home = ints
    draft.at = at
    ints[at] = draft.handle
    this.#drafts[this.#draftCount++] = draft
    return draft
  }

  /** Makes a draft that belongs to no world. End it with `finish` or `drop`. */
  copy(block: CollectionBlock): CollectionBlock {
    const draft = this.#unused ?? this.#addSlot()
    this.#unused = draft.next
    this.#used++
    draft.next = undefined
    draft.type = block.type
    draft.words = this.#pool.take(block.length)
    draft.length = block.length
    copyWords(block, draft.words)
    return draft
  }

  #addSlot(): CollectionBlock {
    const block = new CollectionBlock()
    block.handle = this.slots.push(block) - 1
    assert(block.handle <= SLOT_MASK, 'a store has room for all blocks')
    return block
  }

  /** Sets the length of a draft. New words have any value. */
  resize(draft: CollectionBlock, length: number): void {
    if (length > draft.words.length) {
      const words = this.#pool.take(length)
      copyWords(draft, words)
      this.#pool.giveBack(draft.words)
      draft.words = words
    }
    draft.length = length
  }

  /** Seals the drafts of all worlds. Call this before a world is copied or hashed, and before its rows move. */
  seal(): void {
    for (let n = 0; n < this.#draftCount; n++) {
      const draft = this.#drafts[n] as CollectionBlock
      const { home, at, handle } = draft
      // Otherwise the world was loaded anew, or another entity has taken the row.
      if (home?.[at] === handle) home[at] = this.finish(draft)
      else this.drop(draft)
    }
    this.#draftCount = 0
  }

  /** Seals a draft, and returns the handle of its contents. */
  finish(draft: CollectionBlock): number {
    draft.home = undefined
    draft.computeHash()
    const { blank } = draft.type as BlockType
    let block = draft.equals(blank) ? blank : this.#buckets[draft.hash & (this.#buckets.length - 1)]
    while (block !== undefined && block !== blank && !block.equals(draft)) block = block.next
    if (block === undefined) this.#insert(draft)
    else this.drop(draft)
    const sealed = block ?? draft
    sealed.seenAt = this.#clock
    return sealed.handle
  }

  #insert(block: CollectionBlock): void {
    if (this.#used > this.#buckets.length) {
      const old = this.#buckets
      this.#buckets = Array.from({ length: 2 ** (33 - Math.clz32(this.#used)) })
      for (const first of old) for (let each = first; each !== undefined;) each = this.#link(each)
    }
    this.#link(block)
  }

  /** Returns the block that followed `block` before. */
  #link(block: CollectionBlock): CollectionBlock | undefined {
    const { next } = block
    const bucket = block.hash & (this.#buckets.length - 1)
    block.next = this.#buckets[bucket]
    this.#buckets[bucket] = block
    return next
  }

  #unlink(block: CollectionBlock): void {
    const bucket = block.hash & (this.#buckets.length - 1)
    let before = this.#buckets[bucket]
    if (before === block) this.#buckets[bucket] = block.next
    while (before !== undefined && before.next !== block) before = before.next
    if (before !== undefined) before.next = block.next
  }

  drop(draft: CollectionBlock): void {
    this.#pool.giveBack(draft.words)
    draft.words = NO_WORDS
    draft.handle = (draft.handle + (1 << SLOT_BITS)) & HANDLE_MASK
    draft.type = undefined
    draft.home = undefined
    draft.text = undefined
    draft.packedLength = -1
    draft.costFrom = -1
    draft.next = this.#unused
    this.#unused = draft
    this.#used--
  }

  /** Call this with each world that is kept, `ticks` after the world before. */
  age(ints: Int32Array, ticks = 1): void {
    this.#clock += ticks
    this.#touch(ints)
    for (let n = 0; n < this.#pinned.length; n++) this.#touch(this.#pinned[n] as Int32Array)
    const slots = this.slots
    for (let left = Math.min(slots.length, ((slots.length >> SWEEP_SHIFT) + 1) * ticks); left > 0; left--) {
      this.#sweptTo = (this.#sweptTo + 1) % slots.length
      const block = slots[this.#sweptTo] as CollectionBlock
      if (block.type === undefined || block.home !== undefined || this.#clock - block.seenAt <= this.#keptTicks)
        continue
      this.#unlink(block)
      this.drop(block)
    }
  }

  /** Keeps a block as if the newest world had it. */
  keep(handle: number): void {
    const block = this.slots[handle & SLOT_MASK]
    if (block !== undefined) block.seenAt = this.#clock
  }

  #touch(ints: Int32Array): void {
    for (let c = 0; c < this.#columns.length; c++) {
      const { countAt, offset } = this.#columns[c] as BlockColumn
      const end = offset + (ints[countAt] ?? 0)
      for (let at = offset; at < end; at++) this.keep(ints[at] ?? 0)
    }
  }

  /** A copy of a world that has the hash of each block in place of its handle, and so is the same on every machine. */
  withHashes(ints: Int32Array): Int32Array {
    const copy = ints.slice()
    for (const { rows, type, offset } of this.#columns)
      for (let at = offset; at < offset + rows; at++) copy[at] = this.read(ints[at] ?? 0, type).hash
    return copy
  }

  /** Exchanges all blocks with another store, at once. Worlds that used either must be loaded anew. */
  swap(other: CollectionBlockStore): void {
    this.seal()
    other.seal()
    ;[this.slots, other.slots] = [other.slots, this.slots]
    ;[this.#pool, other.#pool] = [other.#pool, this.#pool]
    ;[this.#buckets, other.#buckets] = [other.#buckets, this.#buckets]
    ;[this.#unused, other.#unused] = [other.#unused, this.#unused]
    ;[this.#used, other.#used] = [other.#used, this.#used]
    ;[this.#clock, other.#clock] = [other.#clock, this.#clock]
  }
}

function copyWords({ words, length }: CollectionBlock, to: Int32Array): void {
  // `set` is faster, but copies the whole array. A `subarray` would allocate.
  if (words.length <= to.length) to.set(words)
  else for (let at = 0; at < length; at++) to[at] = words[at] ?? 0
}
