/**
 * A block holds the contents of a list, a record, a text, or one chunk of a grid. A world has only its handle, an
 * integer. So saving, rolling back and rewinding a world copy no contents. docs/decisions/001-worlds-are-integers.md says why.
 */
import type { ModelTable } from '../bytes/bit-model.ts'
import { hashFinishSigned, hashSteps } from '../bytes/hash.ts'
import type { RangeDecoder } from '../bytes/range-coder.ts'

/** The part of a compiled entity type that says where its blocks are. */
export interface BlockTable {
  readonly index: number
  /** A table begins with its ids. */
  readonly base: number
  readonly rows: number
  readonly fields: readonly {
    readonly field: { readonly block?: BlockType | undefined; readonly visibility: string }
    readonly offset: number
  }[]
}

/** Where the handles of one field are in a world's memory. */
export interface BlockColumn {
  readonly type: BlockType
  /** The index of the entity type, and how many rows its table has. */
  readonly table: number
  readonly rows: number
  /** Where the number of entities is, where their ids start, and where their handles do. */
  readonly countAt: number
  readonly ids: number
  readonly offset: number
  readonly isPublic: boolean
}

/** What all blocks of one declared field have in common. */
export interface BlockType {
  /** The initial contents. Their handle is 0. */
  readonly blank: CollectionBlock
  /** Reads the `length` of the block that follows `old`. -1: the data is invalid. */
  decodeLength(decoder: RangeDecoder, models: ModelTable, base: number, old: CollectionBlock): number
  /** Reads the contents into `draft`, which is a copy of `old` with the new length. Returns false if the data is invalid. */
  decode(decoder: RangeDecoder, models: ModelTable, base: number, old: CollectionBlock, draft: CollectionBlock): boolean
}

export const NO_WORDS: Int32Array = new Int32Array(0)
const NO_BYTES: Uint8Array = new Uint8Array(0)

/** A draft can be written. Once the store has sealed it, its contents never change. */
export class CollectionBlock {
  handle = 0
  /** Only the first `length` words count. */
  words = NO_WORDS
  length = 0
  /** The hash of the contents. Unlike the handle, it is the same on every machine. */
  hash = 0
  /** Undefined while the store keeps this object for later use. */
  type: BlockType | undefined = undefined
  /** For a draft in a world: the world's memory, and the index of the draft's handle in it. */
  home: Int32Array | undefined = undefined
  at = 0
  /** When a world last had this block, by the clock of its store. */
  seenAt = 0
  /** The next block in the same bucket of the store. */
  next: CollectionBlock | undefined = undefined
  /** The contents as a string, once a text field was read. */
  text: string | undefined = undefined
  /** The first `packedLength` bytes encode the contents. -1: they were not encoded yet. */
  packed = NO_BYTES
  packedLength = -1
  /** How many bytes the difference from the block with the handle `costFrom` takes. */
  cost = 0
  costFrom = -1

  computeHash(): void {
    this.hash = hashFinishSigned(hashSteps(0, this.words, 0, this.length), 4 * this.length)
  }

  equals(other: CollectionBlock): boolean {
    if (this.hash !== other.hash || this.length !== other.length || this.type !== other.type) return false
    const { words } = this
    for (let at = 0; at < this.length; at++) if (words[at] !== other.words[at]) return false
    return true
  }
}

export function blankBlock(type: BlockType, words: Int32Array): CollectionBlock {
  const block = new CollectionBlock()
  block.type = type
  block.words = words
  block.length = words.length
  block.computeHash()
  return block
}
