/**
 * Reads an ended match that a shard up to 0.6.0 has stored. Its keyframe has the players from before the last hooks, but
 * the pending effects of these hooks. So the hooks must run again for the last save, and their effects must not.
 */
import { equalPlain } from '@tickmesh/shared/internal'
import type { PendingEffect } from './replicated-side-effects.ts'

export class RepeatedEnd {
  /**
   * Whether the hooks have run before. That is only `likely` while an effect has matched by its name alone, as one with
   * a timestamp does.
   */
  haveHooksRun: 'unknown' | 'likely' | 'yes' = 'unknown'
  readonly #unmatched: PendingEffect[]

  constructor(ofLastTick: PendingEffect[]) {
    this.#unmatched = ofLastTick
  }

  /** Returns whether the keyframe has this effect of a hook. Each of its effects matches once. */
  match(name: string, data: unknown): boolean {
    const alike = this.#unmatched.filter((effect) => effect.name === name)
    const equal = alike.find((effect) => equalPlain(effect.data, data))
    const twin = equal ?? alike[0]
    if (twin === undefined) return false
    this.#unmatched.splice(this.#unmatched.indexOf(twin), 1)
    if (this.haveHooksRun !== 'yes') this.haveHooksRun = equal === undefined ? 'likely' : 'yes'
    return true
  }
}
