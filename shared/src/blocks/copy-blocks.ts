/** Copies all blocks of one store into another. Pages do not load this file. */
import { CollectionBlock } from './collection-block.ts'
import { CollectionBlockStore } from './collection-block-store.ts'

/** Makes `to` a copy of `from`, with the same handles. Worlds that used `to` must be loaded anew. */
export function copyBlocks(to: CollectionBlockStore, from: CollectionBlockStore): void {
  from.seal()
  // A new store gives out its slots in their order.
  const store = new CollectionBlockStore([])
  const pairs = from.slots
    .slice(1)
    .map((theirs) => ({ theirs, block: store.copy(theirs.type ? theirs : new CollectionBlock()) }))
  for (const { theirs, block } of pairs) {
    if (theirs.type === undefined) store.drop(block)
    else store.finish(block)
    block.handle = theirs.handle
    // The copy is the one that goes on, and packing all blocks again would take long.
    ;[block.packed, theirs.packed] = [theirs.packed, block.packed]
    ;[block.packedLength, theirs.packedLength] = [theirs.packedLength, block.packedLength]
  }
  to.swap(store)
}
