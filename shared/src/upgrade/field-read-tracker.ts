/** Finds out which old values the author's functions read. Getters do that, because `structuredClone` refuses a proxy. */
import { isObject } from '../wire/messages/plain-data.ts'

type Values = Readonly<Record<string, unknown>>

const VALUES = Symbol('values')
const COPIES = Symbol('copies')

interface Watched {
  readonly [VALUES]: Values
  /** What the getters have returned, and the setters have got. */
  readonly [COPIES]: Map<string, unknown>
}

export class FieldReadTracker {
  /** Places such as `chest.bag.wear`. */
  readonly read = new Set<string>()
  /** By place. Objects with the same getters share their shape, and are much faster to build. */
  readonly #accessors = new Map<string, Map<string, PropertyDescriptor>>()

  /** Returns a copy of `values`, which are at `place`. */
  copy(values: Values, place: string): Values {
    const copy = Object.defineProperties({}, { [VALUES]: { value: values }, [COPIES]: { value: new Map() } })
    const accessors = this.#accessors.get(place) ?? new Map<string, PropertyDescriptor>()
    this.#accessors.set(place, accessors)
    for (const name of Object.keys(values)) {
      const accessor = accessors.get(name) ?? this.#accessorOf(name, `${place}.${name}`)
      accessors.set(name, accessor)
      Object.defineProperty(copy, name, accessor)
    }
    return copy
  }

  #accessorOf(name: string, place: string): PropertyDescriptor {
    const { read } = this
    const copyOf = (value: unknown): unknown =>
      Array.isArray(value) ? value.map(copyOf) : isObject(value) ? this.copy(value, place) : value
    return {
      enumerable: true,
      configurable: true,
      get(this: Watched) {
        read.add(place)
        if (!this[COPIES].has(name)) this[COPIES].set(name, copyOf(this[VALUES][name]))
        return this[COPIES].get(name)
      },
      set(this: Watched, value: unknown) {
        this[COPIES].set(name, value)
      },
    }
  }
}
