/** Walks through the data of a character. */

export interface Part {
  readonly path: readonly string[]
  readonly value: unknown
}

export function partsOf(data: unknown, above: readonly string[]): Part[] {
  if (typeof data !== 'object' || data === null) return []
  return Object.entries(data).flatMap(([key, value]) => [
    { path: [...above, key], value },
    ...partsOf(value, [...above, key]),
  ])
}

export function valueAt(data: unknown, path: readonly string[]): unknown {
  return path.reduce((node, key) => Object(node)[key], data)
}
