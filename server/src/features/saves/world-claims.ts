/**
 * A single server gives up a persistent world that another server asks for, but only while it drains. Before that, the
 * other server may be an independent one on the same database. Shards migrate their rooms instead.
 */
export class WorldClaims {
  yields = false
  readonly #isOn: boolean

  constructor(isOn: boolean) {
    this.#isOn = isOn
  }

  drain(): void {
    this.yields = this.#isOn
  }
}
