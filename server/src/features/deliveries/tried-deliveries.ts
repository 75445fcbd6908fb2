/** The deliveries that a room's tick has given to the rules. A crash file keeps them, and its replay repeats them. */

/** An edit has no `handler`. */
export interface TriedDelivery {
  readonly seat: number
  readonly id: string
  readonly handler?: string | undefined
  readonly data: string
}

export class TriedDeliveries {
  /** The deliveries of a crash file. The next tick gives them to the rules. */
  repeated: TriedDelivery[] = []
  #newest: { readonly tick: number; readonly deliveries: TriedDelivery[] } | undefined

  add(tick: number, delivery: TriedDelivery): void {
    if (this.#newest?.tick !== tick) this.#newest = { tick, deliveries: [] }
    this.#newest.deliveries.push(delivery)
  }

  of(tick: number): TriedDelivery[] {
    return this.#newest?.tick === tick ? [...this.#newest.deliveries] : []
  }
}
