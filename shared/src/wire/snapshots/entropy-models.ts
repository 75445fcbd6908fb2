/**
 * The bit models (probabilities) of a snapshot codec. They adapt while a snapshot is coded, and are set back to their
 * start values before the next snapshot.
 */
import type { ModelTable } from '../../bytes/bit-model.ts'
import { parsePrior } from './compression-prior.ts'
import { applyLearnedPrior } from './learned-prior.ts'
import { AGE_CLASSES, type SnapshotLayout } from './snapshot-layout.ts'

/** The parts of a table of start values that a body needs: the shared one, and one for each age. */
interface BodyStart {
  readonly shared: ModelTable
  readonly ages: readonly ModelTable[]
}

function bodyStartOf({ sharedModels, tailModels, ageModels }: SnapshotLayout, models: ModelTable): BodyStart {
  const ages = Array.from({ length: AGE_CLASSES }, (_, age) => {
    const from = sharedModels + tailModels + age * ageModels
    return models.subarray(from, from + ageModels)
  })
  return { shared: models.subarray(0, sharedModels), ages }
}

export class EntropyModels {
  readonly table: ModelTable
  /** Index of the first bit model for private fields. */
  readonly tailBase: number
  readonly #prior: ModelTable
  /** The values of `#prior`, with the changes of `#learned`. */
  readonly #start: ModelTable
  #learned: Uint8Array | undefined
  readonly #tail: ModelTable
  /** Kill cams use no learned prior. They alternate with snapshots that do, so both starts are kept. */
  readonly #plainStart: BodyStart
  readonly #learnedStart: BodyStart

  /** Throws BAD_DEFINITION if the game's `prior` is damaged or does not fit the game's definition. */
  constructor(layout: SnapshotLayout, table: ModelTable = new Uint32Array(layout.modelCount)) {
    const { game, sharedModels, tailModels } = layout
    this.#prior = game.prior !== '' ? parsePrior(game.prior, layout.modelCount).models : layout.untrained
    this.#start = this.#prior.slice()
    this.table = table
    this.tailBase = sharedModels
    this.#tail = this.#prior.subarray(sharedModels, sharedModels + tailModels)
    this.#plainStart = bodyStartOf(layout, this.#prior)
    this.#learnedStart = bodyStartOf(layout, this.#start)
  }

  /**
   * Resets the bit models for the public part of a snapshot. Some bit models exist once for each `age` (see
   * AGE_CLASSES): add the result to their indexes. `learned` is a prior that the server has learned; its bytes must
   * never change.
   */
  beginBody(age: number, learned?: Uint8Array): number {
    if (learned !== undefined && learned !== this.#learned) {
      this.#learned = learned
      this.#start.set(this.#prior)
      applyLearnedPrior(learned, this.#start)
    }
    const { shared, ages } = learned === undefined ? this.#plainStart : this.#learnedStart
    const start = ages[age] as ModelTable
    const from = this.tailBase + this.#tail.length + age * start.length
    this.table.set(shared)
    this.table.set(start, from)
    return from
  }

  beginTail(): void {
    this.table.set(this.#tail, this.tailBase)
  }
}
