/** Structural sharing: lets a UI compare what it has selected by identity. */

type Container = Readonly<Record<string, unknown>>

/**
 * Returns `before` if `next` is deeply equal to it. Otherwise returns `next`, or a copy of it whose unchanged parts are
 * those of `before`. An array's items are matched by their `id` if they have one, and otherwise by index. Only arrays
 * and plain objects are looked into. Unlike the SDK's `shareUnchanged`, this never changes `next`, which may be in use.
 */
export function reuseEqualParts<Value>(before: unknown, next: Value): Value {
  if (Object.is(before, next)) return next
  if (Array.isArray(before) && Array.isArray(next)) return reuseItems(before, next) as Value
  if (isPlainObject(before) && isPlainObject(next)) return reuseProperties(before, next) as Value
  return next
}

function reuseItems(before: readonly unknown[], next: readonly unknown[]): readonly unknown[] {
  const known = new Set(before)
  const byId = new Map(before.map((item) => [idOf(item), item]))
  const items = next.map((item, index) => {
    // An item that has only moved, as in a chat that drops its oldest line, stays itself.
    if (known.has(item) && before[index] !== item && typeof item === 'object') return item
    const id = idOf(item)
    return reuseEqualParts(id === undefined || id === idOf(before[index]) ? before[index] : byId.get(id), item)
  })
  const equals = (other: readonly unknown[]) =>
    other.length === items.length && items.every((item, index) => Object.is(item, other[index]))
  return [before, next].find(equals) ?? items
}

function reuseProperties(before: Container, next: Container): Container {
  const entries = Object.entries(next).map(([key, part]) => [key, reuseEqualParts(before[key], part)] as const)
  const equals = (other: Container) => {
    const keys = Object.keys(other)
    return (
      keys.length === entries.length &&
      entries.every(([key, part], i) => key === keys[i] && Object.is(part, other[key]))
    )
  }
  return [before, next].find(equals) ?? Object.fromEntries(entries)
}

function idOf(item: unknown): unknown {
  return isPlainObject(item) ? item.id : undefined
}

function isPlainObject(value: unknown): value is Container {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}
