/**
 * An object of the rules, from its assignment until the commit copies it. As with ordinary objects, a write through the
 * data and a write to the object itself see each other. The commit then takes the former back out of the object, because
 * it may be a constant that other rooms use.
 */
import { type Container, copyOf, hasItemsOf, restore, sizeOf } from './containers.ts'

/** The objects that show a write which will be taken back. */
const written = new WeakSet<object>()

export function showsWritesOfLoan(object: object): boolean {
  return written.has(object)
}

export class Loan {
  readonly object: Container
  /** From the first write on: the items that the object had, and those that it has unless the rules change it directly. */
  #copies: { readonly original: Container; readonly expected: Container } | undefined = undefined

  /** Set while the object inherits nothing. */
  #prototype: object | null = null

  constructor(object: Container) {
    this.object = object
  }

  /** `(state.votes ??= {})[word]` uses the object itself. So it, too, must take any word as a key until the commit. */
  inheritNothing(): void {
    const { object } = this
    if (Array.isArray(object) || !Object.isExtensible(object) || sizeOf(object) > 0) return
    this.#prototype ??= Object.getPrototypeOf(object)
    Object.setPrototypeOf(object, null)
  }

  write<Result>(apply: (container: Container) => Result): Result {
    if (this.#copies === undefined) {
      this.#copies = { original: copyOf(this.object), expected: copyOf(this.object) }
      written.add(this.object)
    }
    const result = apply(this.object)
    apply(this.#copies.expected)
    return result
  }

  end(): void {
    // This fails if the rules have frozen the object meanwhile.
    if (this.#prototype !== null) Reflect.setPrototypeOf(this.object, this.#prototype)
    this.#prototype = null
    if (this.#copies === undefined) return
    const { original, expected } = this.#copies
    this.#copies = undefined
    written.delete(this.object)
    // If the rules have also changed or frozen the object themselves, it is no constant, and their own writes must stay.
    if (hasItemsOf(this.object, expected, sizeOf(expected)) && !Object.isFrozen(this.object))
      restore(this.object, original)
  }
}
