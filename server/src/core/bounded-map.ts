/** Makes this the newest entry of a map. If the map then has more than `max` entries, the oldest one is deleted. */
export function setBounded<Key, Value>(map: Map<Key, Value>, key: Key, value: Value, max: number): void {
  map.delete(key)
  map.set(key, value)
  dropOldest(map, max)
}

/** Call this after adding an entry. Deletes the oldest one if there are more than `max`. */
export function dropOldest<Key>(entries: Map<Key, unknown> | Set<Key>, max: number): void {
  if (entries.size <= max) return
  const [oldest] = entries.keys()
  if (oldest !== undefined) entries.delete(oldest)
}
