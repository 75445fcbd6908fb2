/**
 * The effects of one simulated match, such as saved scores, that the external service has stored. Each must come from a
 * committed tick, and keep its id when it is sent again.
 */
import type { Invariants } from '../invariants.ts'
import { matchKey } from './excuses.ts'

export class MatchEffects {
  /** How often the service got an effect that it had already stored. */
  repeated = 0
  /** The ids of all effects of this match begin with this text. The tick follows. */
  readonly prefix: string
  readonly #invariants: Invariants
  readonly #earlier: number
  readonly #ids = new Map<number, string>()
  /** Effects of ticks that the match has lost. The next owner may compute other ones. */
  readonly #undone = new Set<string>()

  /** `earlier`: how many effects the world had when the match began. They belong to other matches. */
  constructor(room: string, publicSeed: number, invariants: Invariants, earlier = 0) {
    this.#earlier = earlier
    this.prefix = matchKey(room, publicSeed)
    this.#invariants = invariants
  }

  get count(): number {
    return this.#ids.size
  }

  /** Call this when the service has stored an effect. `sentTick` is the newest tick whose effects may be sent. */
  stored(id: string, number: number, sentTick: number): void {
    if (this.#undone.has(id) || number <= this.#earlier) return
    if (this.#tickOf(id) > sentTick)
      this.#invariants.accuse(
        'effect of a tick that is not committed',
        `${id}, but only ticks up to ${sentTick} are committed`,
      )
    if ([...this.#ids].some(([other, otherId]) => otherId === id && other !== number))
      this.#invariants.accuse('two effects have one id', id)
    const known = this.#ids.get(number)
    if (known === undefined) this.#ids.set(number, id)
    else if (known === id) this.repeated++
    else this.#invariants.accuse('effect has two ids', `effect ${number} has the ids ${known} and ${id}`)
  }

  /** Call this when the match continues after `tick`, and has no excuse for losing a confirmed tick. */
  resumedAfter(tick: number): void {
    for (const id of this.#ids.values())
      if (this.#tickOf(id) > tick) this.#invariants.accuse('effect of a lost tick', `${id}, resumed after tick ${tick}`)
  }

  /** Call this when the match continues after `tick`, and has an excuse for losing the ticks after it. */
  undoAfter(tick: number): void {
    for (const [number, id] of this.#ids) {
      if (this.#tickOf(id) <= tick) continue
      this.#undone.add(id)
      this.#ids.delete(number)
    }
  }

  /** Returns what is wrong if the service has not stored exactly the effects up to `count`. */
  problem(count: number): string | undefined {
    for (let number = this.#earlier + 1; number <= count; number++)
      if (!this.#ids.has(number)) return `effect ${number} of ${count} was never carried out`
    const stored = this.#earlier + this.count
    return stored > count ? `${stored} effects were carried out, but the match had only ${count}` : undefined
  }

  #tickOf(id: string): number {
    return Number(id.slice(this.prefix.length).split('/')[0])
  }
}
