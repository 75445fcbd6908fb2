/** Lets a client run game code for each value of an input that it lacks (client-sdk/src/prediction/input-trials.ts). */
export interface StepTrials {
  /**
   * Replaces the call `code(a, b, context)`. With n entity types, `kind` is a type's index for its step or motion, n plus
   * that index for its `onContact`, and 2n for the game's own step.
   */
  run<A, B, C>(kind: number, code: (a: A, b: B, context: C) => void, a: A, b: B, context: C): void
}
