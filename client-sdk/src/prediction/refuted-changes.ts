/**
 * Samples of an input can all miss the value that the player holds, such as the one aim that locks on. They then agree on
 * a change that the server does not make. This finds such changes in the next snapshot, so that they are left out.
 */
import { type CompiledEntity, rowById } from '@tickmesh/shared/internal'

/** The integers of an entry: where the value is, what it was before the change, and in which direction that went. */
const TYPE = 0
const ID = 1
const COLUMN_AT = 2
const BEFORE = 3
const DIRECTION = 4
const WAS_REFUTED = 5
const ENTRY = 6
/** Display frames may repeat the first tick any number of times. Further changes are not checked. */
const MAX_CHANGES = 4096

/** The direction of a change that any other value confirms. */
export const ANY_DIRECTION = 2

export class RefutedChanges {
  readonly #types: readonly CompiledEntity[]
  /** The changes of the first tick after the last rollback. Only these begin with a value of the server. */
  readonly #changes: number[] = []
  #changesEnd = 0
  #firstTick = -1
  /** Pairs of an id and the offset of a column. */
  readonly #refuted: number[] = []
  #refutedEnd = 0

  constructor(types: readonly CompiledEntity[]) {
    this.#types = types
  }

  has(id: number, columnAt: number): boolean {
    for (let n = 0; n < this.#refutedEnd; n += 2)
      if (this.#refuted[n] === id && this.#refuted[n + 1] === columnAt) return true
    return false
  }

  note(tick: number, type: number, id: number, columnAt: number, before: number, direction: number): void {
    if (tick !== this.#firstTick || this.#changesEnd >= MAX_CHANGES * ENTRY) return
    const changes = this.#changes
    const at = this.#changesEnd
    this.#changesEnd += ENTRY
    changes[at + TYPE] = type
    changes[at + ID] = id
    changes[at + COLUMN_AT] = columnAt
    changes[at + BEFORE] = before
    changes[at + DIRECTION] = direction
    changes[at + WAS_REFUTED] = Number(this.has(id, columnAt))
  }

  /** The client rolls back to `snapshot`. `predicted` is its own result for that tick. */
  beginRollback(tick: number, snapshot: Int32Array, predicted: Int32Array | undefined): void {
    const changes = this.#changes
    this.#refutedEnd = 0
    for (let at = 0; at < this.#changesEnd; at += ENTRY) {
      const value = this.#valueIn(snapshot, at)
      if (value === undefined) continue
      const direction = Math.sign(value - (changes[at + BEFORE] as number))
      if (changes[at + DIRECTION] === ANY_DIRECTION ? direction !== 0 : direction === changes[at + DIRECTION]) continue
      // A later change may have turned the value around, as when a counter starts again.
      if (changes[at + WAS_REFUTED] === 0 && predicted && this.#valueIn(predicted, at) === value) continue
      this.#refuted[this.#refutedEnd++] = changes[at + ID] as number
      this.#refuted[this.#refutedEnd++] = changes[at + COLUMN_AT] as number
    }
    this.#changesEnd = 0
    this.#firstTick = tick + 1
  }

  #valueIn(ints: Int32Array, at: number): number | undefined {
    const changes = this.#changes
    const row = rowById(this.#types[changes[at + TYPE] as number] as CompiledEntity, ints, changes[at + ID] as number)
    return row < 0 ? undefined : ints[(changes[at + COLUMN_AT] as number) + row]
  }
}
