/**
 * This member's own health score, from Lifeguard, an extension of SWIM. 0 is healthy. The score rises when this process
 * or its network seems to be slow: probes fail, the process was paused, or others suspect this member. This member then
 * waits longer before it suspects others.
 */
export class LocalHealth {
  #score = 0
  readonly #max: number

  /** The health score stays between 0 and `max - 1`. */
  constructor(max: number) {
    this.#max = max
  }

  get score(): number {
    return this.#score
  }

  add(delta: number): void {
    this.#score = Math.min(this.#max - 1, Math.max(0, this.#score + delta))
  }

  scale(ms: number): number {
    return ms * (this.#score + 1)
  }
}
