/** Makes this the newest entry of a map. If the map then has more than `most` entries, the oldest one is deleted. */
export function remember<Key, Value>(map: Map<Key, Value>, key: Key, value: Value, most: number): void {
  map.delete(key)
  map.set(key, value)
  dropOldest(map, most)
}

/** Call this after adding an entry. Deletes the oldest one if there are more than `most`. */
export function dropOldest<Key>(entries: Map<Key, unknown> | Set<Key>, most: number): void {
  if (entries.size <= most) return
  const [oldest] = entries.keys()
  if (oldest !== undefined) entries.delete(oldest)
}
