/**
 * Gives effects their ids, which backends use as idempotency keys. Most ids count the effects of a tick. But a player
 * leaves only once, and a match ends only once, so the effects of these hooks are named after the occasion. They keep
 * their ids even if the match is set back, as by a power cut, and then ends in another tick. So do the
 * effects of `rules.answers`, which are named after the answer, in whatever room it arrives.
 */
import { hashText } from '@tickmesh/shared/internal'
import type { Occasion } from '../match/match.ts'
import { hex, matchIdOf } from '../state/match-id.ts'

/** The occasion of `onDispose`. */
export const END_OF_MATCH: Occasion = { player: '', seat: 0, firstTick: 0 }

export class EffectIds {
  readonly #prefix: string
  readonly #suffix: string
  #tick = -1
  #count = 0
  /** The ids in the copy from which the room has resumed. Its ticks may have started effects for the next one. */
  readonly #inherited = new Set<string>()
  #occasion: Occasion | undefined
  /** Counts each effect name separately, so that a payout's id does not depend on which other effects its hook starts. */
  readonly #countOf = new Map<string, number>()

  constructor(room: string, seed: number, nonce?: string) {
    this.#suffix = nonce === undefined ? '' : `-${nonce}`
    this.#prefix = matchIdOf(room, seed)
  }

  inherit(id: string): void {
    this.#inherited.add(id)
  }

  isInherited(id: string): boolean {
    return this.#inherited.has(id)
  }

  /** `isOfCopy`: the room has resumed at this tick, and ends before it has run another. */
  inTick(tick: number, isOfCopy = false): string {
    if (tick !== this.#tick) this.#count = 0
    this.#tick = tick
    // The copy lacks the effects of its tick that are done, so their numbers are unknown.
    const mark = isOfCopy ? 'e' : ''
    for (;;) {
      const id = `${this.#prefix}/${tick}/${mark}${this.#count++}${this.#suffix}`
      if (!this.#inherited.has(id)) return id
    }
  }

  on(occasion: Occasion, name: string): string {
    if (occasion !== this.#occasion) this.#countOf.clear()
    this.#occasion = occasion
    const count = this.#countOf.get(name) ?? 0
    this.#countOf.set(name, count + 1)
    if ('answer' in occasion) {
      const { answer } = occasion
      const prefix = answer.split('/').slice(0, -2).join('/')
      return `${prefix}/${hex(hashText(answer))}/a-${hex(hashText(`${name} ${answer}`))}-${count}`
    }
    const { player, seat, firstTick } = occasion
    return `${this.#prefix}/${firstTick}/${seat}-${hex(hashText(`${player} ${name}`))}-${count}${this.#suffix}`
  }
}
