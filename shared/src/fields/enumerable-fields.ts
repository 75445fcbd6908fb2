/** Decides which properties of the objects that game code gets are seen by `{ ...rock }`, `Object.keys` and the like. */

/** Adds properties that only Tickmesh uses. Declare them with `declare`, because a class field would be enumerable. */
export function addHidden(object: object, values: Readonly<Record<string, unknown>>): void {
  for (const name in values) Object.defineProperty(object, name, { value: values[name], writable: true })
}

const shownOf = new WeakMap<object, [string, PropertyDescriptor][]>()

/**
 * Gives an object the enumerable getters and setters of its prototype as its own. All objects of a class get the same
 * functions, so they keep one shape, and V8 inlines the functions as it does those of a prototype.
 */
export function showFields(object: object): void {
  const prototype: object = Object.getPrototypeOf(object)
  let shown = shownOf.get(prototype)
  if (shown === undefined) {
    shown = Object.entries(Object.getOwnPropertyDescriptors(prototype)).filter((entry) => entry[1].enumerable)
    shownOf.set(prototype, shown)
  }
  for (const entry of shown) Object.defineProperty(object, entry[0], entry[1])
}

/** Later objects of this object's class, and of the classes of its fields, get no fields of their own. */
export function stopShowingFields(object: object): void {
  shownOf.set(Object.getPrototypeOf(object), [])
  for (const value of Object.values(object)) if (typeof value === 'object' && value !== null) stopShowingFields(value)
}
