/** Lets each kind of error pass once a minute, and counts the repeats in between. */

const REPEAT_MS = 60_000
/** While so many kinds have passed within a minute, all further kinds count as one. */
const MAX_KINDS = 256
const OTHERS = ''

export class RepeatFilter {
  /** Ordered by `passedMs`. */
  readonly #kinds = new Map<string, { readonly passedMs: number; repeats: number }>()

  /** Returns undefined for a repeat. Otherwise returns how many repeats there were since this kind last passed. */
  pass(wanted: string, nowMs: number): number | undefined {
    const kind = this.#kinds.has(wanted) || this.#makeSpace(nowMs) ? wanted : OTHERS
    const last = this.#kinds.get(kind)
    if (last !== undefined && nowMs - last.passedMs < REPEAT_MS) return void last.repeats++
    this.#kinds.delete(kind)
    this.#kinds.set(kind, { passedMs: nowMs, repeats: 0 })
    return last?.repeats ?? 0
  }

  #makeSpace(nowMs: number): boolean {
    for (const [kind, { passedMs }] of this.#kinds) {
      if (this.#kinds.size < MAX_KINDS || nowMs - passedMs < REPEAT_MS) break
      this.#kinds.delete(kind)
    }
    return this.#kinds.size < MAX_KINDS
  }
}
