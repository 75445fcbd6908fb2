/** The books of a backend that pays once for each effect id. Only the checks know what each payout is for. */

type Accuse = (rule: string, what: string) => void

export class PayoutLedger {
  /** How often the backend has recognized an id, and has not paid again. */
  repeated = 0
  readonly #accuse: Accuse
  readonly #occasionOf = new Map<string, string>()
  readonly #idOf = new Map<string, string>()

  constructor(accuse: Accuse) {
    this.#accuse = accuse
  }

  get count(): number {
    return this.#occasionOf.size
  }

  has(occasion: string): boolean {
    return this.#idOf.has(occasion)
  }

  book(id: string, occasion: string): void {
    const [known, earlierId] = [this.#occasionOf.get(id), this.#idOf.get(occasion)]
    if (known === occasion) return void this.repeated++
    if (known !== undefined) return this.#accuse('two payouts have one id', `${id}: ${known} and ${occasion}`)
    if (earlierId !== undefined) this.#accuse('paid twice', `${occasion}, as ${earlierId} and as ${id}`)
    this.#occasionOf.set(id, occasion)
    this.#idOf.set(occasion, id)
  }
}
