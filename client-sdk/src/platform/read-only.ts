/** Protects what a client keeps of the server's data. A patch fits only data that the game's code has not changed. */

/** Freezes plain data with all that it contains, and returns it. It skips the parts that it has frozen before. */
export function frozen<Value>(value: Value): Value {
  // `Object.isFrozen` would look at each key of a large object.
  if (Object.isExtensible(value)) for (const part of Object.values(Object.freeze(value as object))) frozen(part)
  return value
}

/** Returns a new `Map` without the methods that would change it. */
export function readOnlyMap<Key, Value>(entries: Iterable<readonly [Key, Value]>): ReadonlyMap<Key, Value> {
  // Immer replaces these methods when it freezes a map.
  const absent = { configurable: true, writable: true }
  return Object.defineProperties(new Map(entries), { set: absent, delete: absent, clear: absent })
}
