/**
 * The records that one list gave last, each beside its words. The codec keeps records, too, but by their hash and for all
 * lists of a field. Many long lists push each other out there, as when each snake loops over the bodies of all others.
 */
import type { ListItemCodec } from '../wire/blocks/list-item-codec.ts'

export class RecordsByIndex {
  readonly #codec: ListItemCodec
  /** For each item, its record and then its words. */
  readonly #entries: unknown[] = []

  constructor(codec: ListItemCodec) {
    this.#codec = codec
  }

  /** Like the codec's `read`. */
  read(words: Int32Array, index: number): unknown {
    const entries = this.#entries
    const width = this.#codec.parts.length
    const entry = index * (width + 1)
    if (entry >= entries.length) return this.#replace(words, index)
    for (let n = 0; n < width; n++)
      if (entries[entry + 1 + n] !== words[index * width + n]) return this.#replace(words, index)
    return entries[entry]
  }

  #replace(words: Int32Array, index: number): unknown {
    const entries = this.#entries
    const width = this.#codec.parts.length
    const entry = index * (width + 1)
    while (entries.length <= entry + width) entries.push(undefined)
    for (let n = 0; n < width; n++) entries[entry + 1 + n] = words[index * width + n]
    entries[entry] = this.#codec.read(words, index * width)
    return entries[entry]
  }
}
