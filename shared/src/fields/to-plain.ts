/** Copies the objects of a world into plain data, and lets Node's console and test runners treat them as such. */

/** What `toPlain` returns: lists and tables are arrays, and methods are left out. */
export type PlainOf<T> = T extends number | string | boolean | null | undefined
  ? T
  : T extends readonly [unknown, ...unknown[]]
    ? { -readonly [K in keyof T]: PlainOf<T[K]> }
    : T extends Iterable<infer Item>
      ? PlainOf<Item>[]
      : { -readonly [K in keyof T as T[K] extends (...values: never[]) => unknown ? never : K]: PlainOf<T[K]> }

/**
 * Copies an entity, a list, a table, an input or a player into plain data, with all that it contains. Lists and tables
 * become arrays. The copy never changes, and can be sent or stored.
 *
 *     room.setAttributes({ winner: toPlain(hero) })
 *     console.table(toPlain(view.rock))
 *
 * Unlike this copy, `{ ...rock }` shares its lists, records and flags with `rock`. `Object.assign(rock, saved)` puts
 * the values of a copy back. No copy of a grid has its cells.
 */
export function toPlain<T>(value: T): PlainOf<T> {
  if (typeof value !== 'object' || value === null) return value as PlainOf<T>
  if (Symbol.iterator in value) return Array.from(value as Iterable<unknown>, toPlain) as PlainOf<T>
  const entries = Object.entries(value).filter(([, part]) => typeof part !== 'function')
  return Object.fromEntries(entries.map(([name, part]) => [name, toPlain(part)])) as PlainOf<T>
}

/**
 * Lists and tables have this as a property. `structuredClone` would turn them into empty objects, but it refuses a
 * symbol, and its error shows this text.
 */
export const NOT_PLAIN = Symbol('use toPlain()')

/** Makes Node's `console.log` print the values of an object, or of all objects with this prototype, and not `[Getter]`. */
export function printAsPlain(object: object): void {
  Object.defineProperty(object, Symbol.for('nodejs.util.inspect.custom'), {
    value(this: object) {
      return Symbol.iterator in this ? [...(this as Iterable<unknown>)] : { ...this }
    },
  })
}

/** Makes lists or tables print as arrays, and equal arrays in Vitest and Jest, which both call `asymmetricMatch`. */
export function actAsArray(prototype: object): void {
  printAsPlain(prototype)
  Object.defineProperty(prototype, 'asymmetricMatch', {
    value(this: object, other: unknown) {
      // Undefined leaves the comparison to the test runner.
      return Array.isArray(other) ? sortedJson(this) === sortedJson(other) : undefined
    },
  })
}

function sortedJson(value: object): string {
  return JSON.stringify(value, (_name, part: unknown) =>
    typeof part !== 'object' || part === null || Array.isArray(part)
      ? part
      : Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))),
  )
}
