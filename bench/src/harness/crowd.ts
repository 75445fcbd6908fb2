/** The players of one server. `Played` is what they count during a measurement. */
export interface Crowd<Played = unknown> {
  /** Resolves when all of them play. Throws if one cannot join. */
  join(port: number): Promise<void>
  /** Begins to count. The returned function says what has happened since. */
  count(): Counter<Played> | Promise<Counter<Played>>
  leave(): void | Promise<void>
}

type Counter<Played> = () => Played | Promise<Played>
