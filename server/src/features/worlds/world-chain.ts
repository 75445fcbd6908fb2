/** The chain of pieces that one server writes for one world: the whole world, and then a patch for each save. */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import { CHAIN_LETTERS, PIECE_LETTERS, type Pieces } from '../../store/world-pieces.ts'
import { makePatch } from './byte-patch.ts'
import { LINE_BREAK, lineOf } from './stored-world.ts'

/** A wake applies each patch to the whole world. */
const MAX_PATCHES = 512
/** The patches may be this many times as long as the whole world. So new chains add half to what the patches cost. */
const PATCH_SHARE = 2

export class WorldChain implements Pieces {
  readonly chain: string
  count = 0
  /** The last pieces, which the database has not confirmed. */
  readonly unsent: string[] = []
  /** The world after the last piece. Undefined if only its text was known. */
  #bytes: Uint8Array | undefined
  #patches = 0
  #lettersLeft: number

  /** `drawn` is a random id, and `line` is the text of `bytes`. */
  constructor(drawn: string, line: string, bytes: Uint8Array | undefined) {
    this.chain = drawn.padStart(CHAIN_LETTERS, '0').slice(-CHAIN_LETTERS)
    this.#bytes = bytes
    this.#lettersLeft = PATCH_SHARE * line.length
    this.#add(line)
  }

  get isFull(): boolean {
    return this.#patches >= MAX_PATCHES || this.#lettersLeft <= 0
  }

  /** Returns false if the chain cannot lead to these bytes. Work that is cancelled has changed nothing. */
  *extendTo(bytes: Uint8Array): IncrementalWork<boolean> {
    if (this.#bytes === undefined) return false
    const line = yield* lineOf(yield* makePatch(this.#bytes, bytes))
    this.#bytes = bytes
    this.#patches++
    this.#lettersLeft -= line.length
    this.#add(LINE_BREAK + line)
    return true
  }

  #add(text: string): void {
    for (let at = 0; at < text.length; at += PIECE_LETTERS, this.count++)
      this.unsent.push(text.slice(at, at + PIECE_LETTERS))
  }
}
