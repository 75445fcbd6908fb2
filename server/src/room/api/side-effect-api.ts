/** What a function in `rules.effects` gets. To give `data` a type, write `({ data }: Effect<Order>) => …`. It is not checked. */
export interface Effect<Data = unknown> {
  /**
   * Stays the same when the effect runs again, also on another shard. A database or service that gets the result must
   * ignore an id that it has already seen.
   */
  readonly id: string
  readonly room: string
  readonly data: Data
  /**
   * Only an effect with a `key` has this integer. A later effect with that key has a higher one, also on another shard, and
   * a retry has the same. Store it as a `bigint` beside the value, and ignore a write whose version is lower.
   * It is a time in microseconds. If you set the database's clock back, your backend refuses writes until it catches up.
   */
  readonly version?: number
}

export type EffectRules = Readonly<Record<string, (effect: Effect) => void | Promise<void>>>

/** `EffectRules` as the server calls them. Those that answer return a result. */
export type EffectFunctions = Readonly<Record<string, (effect: Effect) => unknown>>
