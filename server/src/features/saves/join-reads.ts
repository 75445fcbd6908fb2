/**
 * Records which properties of a character the rules read while its player joins. A *blind write* replaces a property that
 * they have not read, like a `lastSeen` stamp. It cannot count twice if `onJoin` runs again.
 */
import { equalPlain } from '@tickmesh/shared/internal'
import type { Values } from './character-data.ts'
import { ReadBeforeWriteTracker } from './read-before-write-tracker.ts'

export class JoinReads {
  readonly #read: Set<string>
  /** The trackers of the copy that the running `change` edits, by property. */
  readonly #trackers: (readonly [string, ReadBeforeWriteTracker])[] = []
  #watched: { readonly value: Values; readonly view: Values } | undefined

  /** Saved fields count as read, because nothing records a read of an entity. */
  constructor(savedFields: readonly string[]) {
    this.#read = new Set(savedFields)
  }

  /** Call this if the rules get the character in a form that records no reads. */
  addAll(value: Values): void {
    for (const property of Object.keys(value)) this.#read.add(property)
  }

  /** What `of` returns. It uses getters, because `structuredClone` refuses a proxy. */
  view(value: Values): Values {
    if (this.#watched?.value === value) return this.#watched.view
    const view = {}
    for (const property of Object.keys(value)) {
      const get = (): unknown => {
        this.#read.add(property)
        return value[property]
      }
      Object.defineProperty(view, property, { get, enumerable: true })
    }
    // Without this, `console.log` would print `[Getter]` for each value.
    Object.defineProperty(view, Symbol.for('nodejs.util.inspect.custom'), { value: () => value })
    this.#watched = { value, view: Object.freeze(view) }
    return view
  }

  beginEdit(copy: Values): void {
    for (const property of Object.keys(copy))
      this.#trackers.push([property, new ReadBeforeWriteTracker(copy, [property])])
  }

  endEdit(): void {
    for (const [property, tracker] of this.#trackers.splice(0)) {
      tracker.end()
      if (tracker.wasRead) this.#read.add(property)
    }
  }

  /** Adding or deleting a property is never blind, because nothing records a test for its presence. */
  isBlindWrite(before: Values, after: Values): boolean {
    return Object.keys({ ...before, ...after }).every((property) => {
      if (!Object.hasOwn(before, property) || !Object.hasOwn(after, property)) return false
      return !this.#read.has(property) || equalPlain(before[property], after[property])
    })
  }
}
