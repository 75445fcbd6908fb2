/**
 * The bit models (probabilities) of a snapshot codec. They adapt while a snapshot is coded, and are set back to their
 * start values before the next snapshot.
 */
import type { ModelTable } from '../../bytes/bit-model.ts'
import { parsePrior } from './compression-prior.ts'
import { applyLearnedPrior } from './learned-prior.ts'
import { AGE_CLASSES, type SnapshotLayout } from './snapshot-layout.ts'

/** The start values of the bit models from the index `from` on. */
interface Section {
  readonly from: number
  readonly start: ModelTable
}

export class EntropyModels {
  readonly table: ModelTable
  /** Index of the first bit model for private fields. */
  readonly tailBase: number
  readonly #prior: ModelTable
  /** The start values for bodies: those of `#prior`, with the changes of `#learned`. */
  readonly #start: ModelTable
  #learned: Uint8Array | undefined
  readonly #shared: ModelTable
  readonly #tail: ModelTable
  readonly #ages: readonly Section[]

  /** Throws BAD_DEFINITION if the game's `prior` is damaged or does not fit the game's definition. */
  constructor(layout: SnapshotLayout, table: ModelTable = new Uint32Array(layout.modelCount)) {
    const { game, sharedModels, tailModels, ageModels } = layout
    this.#prior = game.prior !== '' ? parsePrior(game.prior, layout.modelCount).models : layout.untrained
    this.#start = this.#prior.slice()
    this.table = table
    this.tailBase = sharedModels
    this.#shared = this.#start.subarray(0, sharedModels)
    this.#tail = this.#prior.subarray(sharedModels, sharedModels + tailModels)
    this.#ages = Array.from({ length: AGE_CLASSES }, (_, age) => {
      const from = sharedModels + tailModels + age * ageModels
      return { from, start: this.#start.subarray(from, from + ageModels) }
    })
  }

  /**
   * Resets the bit models for the public part of a snapshot. Some bit models exist once for each `age` (see
   * AGE_CLASSES): add the result to their indexes. `learned` is a prior that the server has learned; its bytes must
   * never change.
   */
  beginBody(age: number, learned?: Uint8Array): number {
    if (learned !== this.#learned) {
      this.#learned = learned
      this.#start.set(this.#prior)
      if (learned !== undefined) applyLearnedPrior(learned, this.#start)
    }
    const { from, start } = this.#ages[age] as Section
    this.table.set(this.#shared)
    this.table.set(start, from)
    return from
  }

  beginTail(): void {
    this.table.set(this.#tail, this.tailBase)
  }
}
