/**
 * Trains a game's prior, which makes its snapshots smaller. Give it the frames of a test match, and commit the result
 * of `build()` as the game's `prior`.
 */
import type { CollectionBlockStore } from '../../../src/blocks/collection-block-store.ts'
import type { CompiledGame } from '../../../src/game/compiled-game.ts'
import type { BodyInput } from '../../../src/wire/snapshots/encoder-input.ts'
import { encodePrivateFields } from '../../../src/wire/snapshots/private-state-codec.ts'
import { makeLayout, type SnapshotLayout } from '../../../src/wire/snapshots/snapshot-layout.ts'
import { SnapshotWriter } from '../../../src/wire/snapshots/snapshot-writer.ts'
import { PriorTrainer } from './prior-trainer.ts'

export class SnapshotTrainer {
  private readonly layout: SnapshotLayout
  private readonly writer: SnapshotWriter
  private readonly trainer: PriorTrainer

  /** Ignores the prior that the game already has. */
  constructor(game: CompiledGame) {
    this.layout = makeLayout({ ...game, prior: '' })
    this.writer = new SnapshotWriter(this.layout)
    this.trainer = new PriorTrainer(this.writer.models.table)
  }

  body(input: BodyInput): void {
    this.writer.writeBody(this.trainer, input)
    this.trainer.endFrame()
  }

  tail(seat: number, baseline: Int32Array | undefined, current: Int32Array, blocks?: CollectionBlockStore): void {
    encodePrivateFields(this.trainer, this.writer.models, this.layout, seat, baseline, current, blocks)
    this.trainer.endFrame()
  }

  build(): string {
    return this.trainer.build().text
  }
}
