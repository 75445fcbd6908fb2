/**
 * Notes which properties of a character the running hook has read through `of`. A hook that has seen an item may have
 * sold it or given it away, so `restoreCutValue` must not put it back.
 */
import type { Values } from '../character-data.ts'
import type { Copier, Place, TruncatedCopy } from '../truncated-value-tracker.ts'

export class CharacterReads {
  readonly #copier: Copier
  readonly #hooks: { readonly callId: number }
  /** The last call that read each property. */
  readonly #lastCalls = new Map<string, number>()
  /** The last call that got the character itself, and so may have read all of it. */
  #lastUnwatchedCall = -1
  /** What each `int` field that has cut a value held when a call first read that value. */
  readonly #heldAtRead = new Map<Place, unknown>()
  #watched: { readonly value: Values; readonly view: Values } | undefined

  constructor(copier: Copier, hooks: { readonly callId: number }) {
    this.#copier = copier
    this.#hooks = hooks
  }

  /** What `of` returns. */
  view(): Values {
    const { value, cuts } = this.#copier
    if (cuts.all.size === 0) {
      this.#lastUnwatchedCall = this.#hooks.callId
      return value
    }
    if (this.#watched?.value !== value) this.#watched = { value, view: this.#watch(value) }
    return this.#watched.view
  }

  has(property: string): boolean {
    const { callId } = this.#hooks
    return this.#lastUnwatchedCall === callId || this.#lastCalls.get(property) === callId
  }

  /** Whether the field had this value before the running hook read the saved one, so the hook has not computed it from that. */
  heldBeforeRead({ path, place }: TruncatedCopy, value: number): boolean {
    return this.#lastCalls.get(path[0] ?? '') === this.#hooks.callId && this.#heldAtRead.get(place) === value
  }

  #noteRead(property: string): void {
    const { callId } = this.#hooks
    const { cuts } = this.#copier
    if (this.#lastCalls.get(property) === callId) return
    this.#lastCalls.set(property, callId)
    for (const { path, place } of cuts.all.values()) {
      // Rules may read in each tick, and other values would allocate.
      if (path[0] !== property || place.field.kind !== 'int' || place.path.length > 1) continue
      const entity = cuts.entities.get(place.type)
      this.#heldAtRead.set(place, entity && Reflect.get(entity, place.path[0] ?? ''))
    }
  }

  /** Uses getters, because `structuredClone` refuses a proxy. */
  #watch(value: Values): Values {
    const view = {}
    for (const property of Object.keys(value)) {
      const get = (): unknown => {
        this.#noteRead(property)
        return value[property]
      }
      Object.defineProperty(view, property, { get, enumerable: true })
    }
    return Object.freeze(view)
  }
}
