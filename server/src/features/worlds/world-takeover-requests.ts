/**
 * A single server gives up a persistent world that another server asks for, but only while it drains. Before that, the
 * other server may be an independent one on the same database. Shards migrate their rooms instead.
 */
export class WorldTakeoverRequests {
  yields = false
  /** A server with a region wakes only the worlds that have their home there, or have none yet. */
  readonly region: string | undefined
  readonly #isOn: boolean

  constructor(isOn: boolean, region?: string) {
    this.region = region
    this.#isOn = isOn
  }

  drain(): void {
    this.yields = this.#isOn
  }
}
