/**
 * Encodes snapshots on the server. Server and client predict the next snapshot from the last one, by moving its
 * entities. Only the differences from this prediction are sent, compressed by a range coder. PROTOCOL.md describes the
 * format.
 *
 * The public part (the body) is encoded once for all clients that have the same baseline and see the same part of the
 * world. Each client's private fields follow in a part of their own (the tail).
 */
import type { CollectionBlockStore } from '../../blocks/collection-block-store.ts'
import type { ModelTable } from '../../bytes/bit-model.ts'
import { RangeEncoder } from '../../bytes/range-coder.ts'
import { NetError } from '../../errors/error.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import type { BodyInput } from './encoder-input.ts'
import { encodePrivateFields, hasPrivateChanges } from './private-state-codec.ts'
import { makeLayout, type SnapshotLayout } from './snapshot-layout.ts'
import { SnapshotWriter } from './snapshot-writer.ts'

const FIRST_CAPACITY = 16 * 1024
const MAX_CAPACITY = 64 * 1024 * 1024

export class SnapshotEncoder {
  readonly layout: SnapshotLayout
  private readonly writer: SnapshotWriter
  private readonly range = new RangeEncoder()
  private bytes = new Uint8Array(FIRST_CAPACITY)

  /** Throws BAD_DEFINITION if the game's `prior` is damaged or does not fit the game's definition. */
  constructor(game: CompiledGame) {
    this.layout = makeLayout(game)
    this.writer = new SnapshotWriter(this.layout)
  }

  /**
   * Encodes the public part of a snapshot message. The next call overwrites the result. Throws BAD_ARGUMENT if the
   * baseline is more than MAX_WINDOW_TICKS old.
   */
  encodeBody(input: BodyInput): Uint8Array {
    const end = this.bodyBytes(input, undefined)
    return this.bytes.subarray(0, end)
  }

  /** Returns the length of a body that is encoded with this learned prior. */
  bodyBytes(input: BodyInput, prior: Uint8Array | undefined): number {
    for (;;) {
      const end = this.writeBody(input, this.bytes, 0, prior)
      if (end >= 0) return end
      this.grow()
    }
  }

  /**
   * Encodes a body without a learned prior, and returns the bit models as it has left them. Models that it did not use
   * are untrained. The next call of any method overwrites the result.
   */
  modelsAfter(input: BodyInput): ModelTable {
    const { table } = this.writer.models
    table.set(this.layout.untrained)
    this.bodyBytes(input, undefined)
    return table
  }

  /**
   * Encodes the private part of a snapshot message for one player. The result is empty if nothing is new. The next call
   * overwrites it.
   */
  encodeTail(
    seat: number,
    baseline: Int32Array | undefined,
    current: Int32Array,
    blocks?: CollectionBlockStore,
  ): Uint8Array {
    for (;;) {
      const end = this.writeTail(seat, baseline, current, this.bytes, 0, blocks)
      if (end >= 0) return this.bytes.subarray(0, end)
      this.grow()
    }
  }

  /**
   * Writes the public part of a snapshot message into `into`, starting at `offset`. Returns the offset after it, or -1
   * if there is not enough room. `prior` is a learned prior that the client has.
   */
  writeBody(input: BodyInput, into: Uint8Array, offset: number, prior?: Uint8Array): number {
    this.range.start(into, offset)
    this.writer.writeBody(this.range, input, prior)
    const end = this.range.finish()
    return this.range.overflowed ? -1 : end
  }

  /**
   * Writes the private part of a snapshot message into `into`, starting at `offset`. Returns the offset after it, or -1
   * if there is not enough room.
   */
  writeTail(
    seat: number,
    baseline: Int32Array | undefined,
    current: Int32Array,
    into: Uint8Array,
    offset: number,
    blocks?: CollectionBlockStore,
  ): number {
    if (!hasPrivateChanges(this.layout, seat, baseline, current)) return offset
    this.range.start(into, offset)
    encodePrivateFields(this.range, this.writer.models, this.layout, seat, baseline, current, blocks)
    const end = this.range.finish()
    return this.range.overflowed ? -1 : end
  }

  private grow(): void {
    if (this.bytes.length >= MAX_CAPACITY) {
      throw new NetError(
        'TOO_LARGE',
        `a snapshot needs more than ${MAX_CAPACITY} bytes.`,
        'Lower `max` of the entities.',
      )
    }
    this.bytes = new Uint8Array(this.bytes.length * 4)
  }
}
