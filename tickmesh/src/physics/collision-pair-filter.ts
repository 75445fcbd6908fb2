/** Tells Rapier which things of a scene must not meet in a step. Things are known by their numbers in the scene. */
import { IntList } from './int-list.ts'

const SOLVE = 1
const handleBits = new Float64Array(1)
const handleWords = new Uint32Array(handleBits.buffer)

/** A handle is a float whose lower 32 bits are the number of the collider. */
export function numberOf(handle: number): number {
  handleBits[0] = handle
  return handleWords[0] ?? 0
}

export class CollisionPairFilter {
  /** Two numbers for each pair: a body, and what it passes through. */
  readonly #separate = new IntList()
  /** For each copy, the only thing that it meets. */
  readonly #partners: number[] = []
  #firstCopy = 0

  /** Rapier calls this with the handles of two colliders that are close. */
  readonly contacts = (first: number, second: number): number | null => {
    const a = Math.min(numberOf(first), numberOf(second))
    const b = Math.max(numberOf(first), numberOf(second))
    if (b >= this.#firstCopy) return this.#partners[b - this.#firstCopy] === a ? SOLVE : null
    return this.areSeparate(a, b) || this.areSeparate(b, a) ? null : SOLVE
  }

  get isUsed(): boolean {
    return this.#separate.length > 0
  }

  /** Call this for all pairs before the first copy is added, whose number will be `firstCopy`. */
  separate(body: number, other: number, firstCopy: number): void {
    this.#firstCopy = firstCopy
    this.#separate.push(body)
    this.#separate.push(other)
  }

  areSeparate(body: number, other: number): boolean {
    const { ints, length } = this.#separate
    for (let at = 0; at < length; at += 2) if (ints[at] === body && ints[at + 1] === other) return true
    return false
  }

  /** `first` was added before `copy`. */
  pair(first: number, copy: number): void {
    if (first >= this.#firstCopy) this.#partners[first - this.#firstCopy] = copy
    this.#partners[copy - this.#firstCopy] = first
  }

  clear(): void {
    this.#separate.length = 0
  }
}
