/** What a function in `rules.effects` gets. */
export interface Effect {
  /**
   * Stays the same when the effect runs again, also on another shard. A database or service that gets the result must
   * ignore an id that it has already seen.
   */
  readonly id: string
  readonly room: string
  readonly data: unknown
}

export type EffectRules = Readonly<Record<string, (effect: Effect) => void | Promise<void>>>
