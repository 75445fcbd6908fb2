/**
 * Notes which properties of a character the running hook has read through `of`. A hook that has seen an item may have
 * sold it or given it away, so `restoreCutValue` must not put it back.
 */
import type { Values } from '../character-data.ts'
import type { Copier } from '../truncated-value-tracker.ts'

export class CharacterReads {
  readonly #copier: Copier
  readonly #hooks: { readonly callId: number }
  /** The last call that read each property. */
  readonly #lastCalls = new Map<string, number>()
  /** The last call that got the character itself, and so may have read all of it. */
  #lastUnwatchedCall = -1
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

  /** Uses getters, because `structuredClone` refuses a proxy. */
  #watch(value: Values): Values {
    const view = {}
    for (const property of Object.keys(value)) {
      const get = (): unknown => {
        this.#lastCalls.set(property, this.#hooks.callId)
        return value[property]
      }
      Object.defineProperty(view, property, { get, enumerable: true })
    }
    return Object.freeze(view)
  }
}
