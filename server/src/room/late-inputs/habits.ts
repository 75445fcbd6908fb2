/**
 * Tells what happens most of the time from what happens now and then. Each of several things has a score, which rises by
 * one on each occasion with it, and falls by one on each without. Occasions are numbered, as ticks are.
 */

/** From this score on, a thing is a habit. */
const HABIT_SCORE = 12
/** A habit outlasts a few occasions without it. */
const MAX_SCORE = HABIT_SCORE + 4

export class Habits {
  readonly #scores: Int32Array
  /** The occasion to which each score belongs. */
  readonly #occasions: Int32Array

  constructor(things: number) {
    this.#scores = new Int32Array(things)
    this.#occasions = new Int32Array(things)
  }

  /** A thing counts once on each occasion. */
  note(thing: number, occasion: number): void {
    if (this.#occasions[thing] === occasion) return
    this.#scores[thing] = Math.min(MAX_SCORE, this.#scoreAt(thing, occasion - 1) + 1)
    this.#occasions[thing] = occasion
  }

  has(thing: number, occasion: number): boolean {
    return this.#scoreAt(thing, occasion) >= HABIT_SCORE
  }

  #scoreAt(thing: number, occasion: number): number {
    const missed = Math.abs(occasion - (this.#occasions[thing] as number))
    return Math.max(0, (this.#scores[thing] as number) - missed)
  }
}
