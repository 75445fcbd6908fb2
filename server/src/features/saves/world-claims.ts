/**
 * Decides when a single server gives up a persistent world that another server asks for. During a deploy, a host runs
 * both servers for a while, and sends newcomers only to the new one. Shards migrate their rooms instead.
 */

/** A server that starts beside a running one counts as its successor for this long. */
const SUCCESSOR_MS = 120_000

export class WorldClaims {
  readonly #isOn: boolean
  #insistsUntilMs = Number.NEGATIVE_INFINITY
  #isDraining = false

  constructor(isOn: boolean) {
    this.#isOn = isOn
  }

  startedBesideAnother(nowMs: number): void {
    if (this.#isOn) this.#insistsUntilMs = nowMs + SUCCESSOR_MS
  }

  drain(): void {
    this.#isDraining = true
  }

  insists(nowMs: number): boolean {
    return nowMs < this.#insistsUntilMs
  }

  /** A server that has yielded stops insisting, so two servers never pass a world back and forth. */
  yieldTo(otherInsists: boolean): boolean {
    const yields = this.#isOn && (otherInsists || this.#isDraining)
    if (yields) this.#insistsUntilMs = Number.NEGATIVE_INFINITY
    return yields
  }
}
