/** Surrounds the functions of `rules.interest` when they run in the middle of other game code, such as a step. Types only. */

export interface ReadOnlyScope {
  /** From now on, a write throws, and a read does not count as one of the interrupted code. */
  enter(): void
  leave(): void
  /** Fails the room. The interrupted code must not get this error, because it would be blamed for it. */
  fail(error: unknown): void
}
