/** Records which entity types have a step that reads the present world, and so may compare positions. */
export class LookingTypes {
  /** The entity type that steps in the present tick. Between those steps, it is beyond the last type. */
  stepping: number
  readonly #hasLooked: Uint8Array

  constructor(types: number) {
    this.stepping = types
    this.#hasLooked = new Uint8Array(types + 1)
  }

  /** The running step gets the present world. */
  note(): void {
    this.#hasLooked[this.stepping] = 1
  }

  has(typeIndex: number): boolean {
    return this.#hasLooked[typeIndex] === 1
  }
}
