/** Lets the objects of a class answer `object[3]`. */

export interface Indexed<Self> {
  get(self: Self, index: number): unknown
  set(self: Self, index: number, value: unknown): void
}

/**
 * Returns a prototype for the prototype of a class. Only properties that the class lacks get this far, so its own methods
 * stay fast. What is no index is looked up in `others`.
 */
export function indexProxy<Self>(others: object, { get, set }: Indexed<Self>): object {
  return new Proxy(
    {},
    {
      // The methods of arrays ask this for each index below `length`, and a proxy does not learn for which object.
      has: (_, key) => isIndex(key) || key in others,
      get: (_, key, self: Self) => (isIndex(key) ? get(self, Number(key)) : Reflect.get(others, key, self)),
      set(target, key, value, self: Self) {
        if (!isIndex(key)) return Reflect.set(target, key, value, self)
        set(self, Number(key), value)
        return true
      },
    },
  )
}

function isIndex(key: string | symbol): boolean {
  return typeof key === 'string' && `${Number(key)}` === key
}
