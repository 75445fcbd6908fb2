/** Notes whether game code reads one property of plain data before it writes it. */
import type { Values } from './character-data.ts'
import { valueAt } from './traverse-character-data.ts'

export class ReadBeforeWriteTracker {
  wasRead = false
  readonly #parent: object
  readonly #key: string
  readonly #value: unknown

  constructor(data: Values, path: readonly string[]) {
    this.#parent = Object(valueAt(data, path.slice(0, -1)))
    this.#key = path.at(-1) ?? ''
    this.#value = Reflect.get(this.#parent, this.#key)
    Object.defineProperty(this.#parent, this.#key, { get: this.#get, set: (value) => this.#define(value) })
  }

  readonly #get = (): unknown => {
    this.wasRead = true
    return this.#value
  }

  end(): void {
    if (Object.getOwnPropertyDescriptor(this.#parent, this.#key)?.get === this.#get) this.#define(this.#value)
  }

  #define(value: unknown): void {
    Reflect.defineProperty(this.#parent, this.#key, { value, writable: true })
  }
}
