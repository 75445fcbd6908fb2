/** Packs a whole world in steps, while its match goes on. The result is a keyframe without past snapshots. */

import { ByteWriter } from '../bytes/byte-writer.ts'
import { type CompiledEntity, HEADER_COUNTS, HEADER_TICK } from '../game/compiled-game.ts'
import type { Simulation } from '../sim/simulation.ts'
import type { IncrementalWork } from '../time/incremental-work.ts'
import { packWhole } from '../wire/blocks/encode-blocks.ts'
import type { PlainObject } from '../wire/messages/plain-data.ts'
import { liveInts, tablesBase } from '../world/copy-and-compare.ts'
import { SnapshotRing } from '../world/snapshot-ring.ts'
import type { World } from '../world/world.ts'
import { writeBlock } from './collection-delta.ts'
import type { JournalNote } from './journal-metadata.ts'
import { JournalStream } from './journal-stream.ts'
import { blockAt, writeSpan, writeWorldDelta } from './world-delta.ts'

/** An integer takes two varints, and a block three before its contents. */
const MAX_INT_BYTES = 15

export class KeyframeEncoder {
  readonly #sim: Simulation
  readonly #stream: JournalStream

  constructor(sim: Simulation) {
    this.#sim = sim
    this.#stream = new JournalStream(sim, new SnapshotRing(1, sim.game))
    sim.world.blocks?.pin(this.#stream.ended)
  }

  /**
   * Copies the match and the room's attributes now, and returns the work that packs the copy. `edit` may change the copy. Call this between two
   * ticks. The work of an earlier call must not go on.
   */
  capture(attributes: object, edit?: (ints: Int32Array) => void): IncrementalWork<Uint8Array> {
    this.#stream.begin()
    edit?.(this.#stream.ended)
    return this.#pack(this.#stream.afterWorld([['attr', 0, { set: attributes as PlainObject }]]), false)
  }

  /** Like `capture`, for a recording: the result equals `JournalStream.keyframe` with one snapshot. */
  keyframe(notes: readonly JournalNote[]): IncrementalWork<Uint8Array> {
    this.#stream.begin()
    return this.#pack(this.#stream.afterWorld([...notes, ...this.#stream.pastEventsNotes()]), true)
  }

  *#pack(rest: Uint8Array, withSnapshot: boolean): IncrementalWork<Uint8Array> {
    const { game, world } = this.#sim
    const { ended: ints, nothing } = this.#stream
    const blockBytes = yield* packBlocks(world, ints)
    const bytes = new Uint8Array(blockBytes + liveInts(game, ints) * MAX_INT_BYTES + rest.length)
    const writer = new ByteWriter().start(bytes)
    writer.varint(ints[HEADER_TICK] ?? 0)
    let last = writeSpan(writer, nothing, ints, 0, tablesBase(game), -1)
    for (const type of game.entities) {
      const count = ints[HEADER_COUNTS + type.index] ?? 0
      for (let column = 0, at = type.base; column < type.columns; column++, at += type.rows) {
        if (blockAt(type, column) === undefined) last = writeSpan(writer, nothing, ints, at, at + count, last)
        yield count
      }
    }
    writer.u8(0)
    for (const column of game.blocks?.columns ?? []) {
      for (let row = 0, before = -1; world.blocks !== undefined && row < (ints[column.countAt] ?? 0); row++) {
        if (ints[column.offset + row] === 0) continue
        const start = writer.position
        writer.varint(row - before)
        writeBlock(writer, game.entities[column.table] as CompiledEntity, column, world.blocks, nothing, ints, row)
        before = row
        yield writer.position - start
      }
      writer.u8(0)
    }
    if (withSnapshot) {
      // The snapshot of this tick does not differ from the world.
      writer.varint(1)
      writeWorldDelta(writer, game, nothing, nothing, world.blocks)
    }
    writer.raw(rest)
    // Without entities, the copy keeps no block from being recycled.
    ints.fill(0, 0, tablesBase(game))
    return bytes.subarray(0, writer.position)
  }
}

/** Packs each list, text and chunk of a world, which then remembers the result. Returns how many bytes all take. */
export function* packBlocks({ game, blocks }: World, ints: Int32Array): IncrementalWork<number> {
  let bytes = 0
  for (const { offset, countAt, type } of game.blocks?.columns ?? []) {
    for (let row = 0; blocks !== undefined && row < (ints[countAt] ?? 0); row++) {
      const block = blocks.read(ints[offset + row] ?? 0, type)
      // A draft can still change.
      if (block.handle === 0 || block.home !== undefined) continue
      bytes += packWhole(block)
      yield block.packedLength
    }
  }
  return bytes
}
