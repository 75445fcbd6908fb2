/** A tap that nobody has read for this long, as one made before the join, is forgotten. */
const MAX_TAP_AGE_MS = 1_000

/** One button of the game, which several things press: keys, a mouse button, a finger, a gamepad. */
export class GameButton {
  readonly #heldBy = new Set<string>()
  readonly #listeners = new Set<() => void>()
  #unreadPressMs = Number.NEGATIVE_INFINITY

  /** A tap that began and ended since the last call counts once. */
  readHeld(): boolean {
    const wasTapped = performance.now() - this.#unreadPressMs < MAX_TAP_AGE_MS
    this.#unreadPressMs = Number.NEGATIVE_INFINITY
    return wasTapped || this.#heldBy.size > 0
  }

  /** `source` says what presses it, such as the code of a key. */
  press(source: string): void {
    if (this.#heldBy.has(source)) return
    this.#heldBy.add(source)
    this.#unreadPressMs = performance.now()
    for (const run of this.#listeners) run()
  }

  /** Like `press`, for something that has been down for a while. The listeners are not called. */
  hold(source: string): void {
    this.#heldBy.add(source)
  }

  release(source: string): void {
    this.#heldBy.delete(source)
  }

  releaseAll(): void {
    this.#heldBy.clear()
    this.#unreadPressMs = Number.NEGATIVE_INFINITY
  }

  onPress(run: () => void): () => void {
    this.#listeners.add(run)
    return () => void this.#listeners.delete(run)
  }

  close(): void {
    this.releaseAll()
    this.#listeners.clear()
  }
}
