/**
 * Ranks the keyed effects of this process by age. A room that resumes from a copy may bring back an effect that this
 * process has seen before. That effect keeps its rank, so it never overwrites a write that has begun meanwhile.
 */
import type { Entry } from './effect-entry.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

/** Each table forgets its oldest entry beyond this. A forgotten effect ranks as new, like one from another shard. */
const MAX_REMEMBERED = 8_192
/** More than all stored matches can hold. */
const STORED_RANKS = 2 ** 32

interface RankedEffect extends Pick<PendingEffect, 'id' | 'name' | 'key'> {
  /** Higher for newer effects. */
  readonly rank: number
}

export class WriteOrder {
  #lastRank = 0
  #lastStoredRank = 0
  /** By id, the effects that have left their room's queue. A copy of the room may still have them. */
  readonly #ranks = new Map<string, number>()
  /** By name and key, the rank of the newest effect whose function was called. */
  readonly #begun = new Map<string, number>()
  /** By key, the highest version that this process has seen. */
  readonly #versions = new Map<string, number>()

  /** Returns at least `lowest`. The version also rises if the clock stands still, or goes back. */
  newVersion(key: string, lowest: number): number {
    const version = Math.max(lowest, (this.#versions.get(key) ?? 0) + 1)
    this.seeVersion(key, version)
    return version
  }

  seeVersion(key: string, version: number): void {
    setNewest(this.#versions, key, Math.max(version, this.#versions.get(key) ?? 0))
  }

  /** Sets ranks aside for the effects of stored matches, which are older than all effects from now on. */
  reserveForStored(): void {
    this.#lastStoredRank = this.#lastRank
    this.#lastRank += STORED_RANKS
  }

  newRank(): number {
    return ++this.#lastRank
  }

  /** Ranks an effect from a copy. `after` is the rank of the copy's previous effect with the same name and key. */
  inheritedRank(id: string, isStored: boolean, after = 0): number {
    const rank = this.#ranks.get(id) ?? (isStored ? ++this.#lastStoredRank : 0)
    return rank > after ? rank : this.newRank()
  }

  remember({ id, rank }: RankedEffect): void {
    setNewest(this.#ranks, id, rank)
  }

  begin(effect: RankedEffect): void {
    setNewest(this.#begun, slotOf(effect), effect.rank)
  }

  /** Whether a newer effect with the same name and key has been called. */
  isOutdated(effect: RankedEffect): boolean {
    return effect.rank < (this.#begun.get(slotOf(effect)) ?? 0)
  }
}

/** An effect from another shard ranks as new, but may be older than one that waits here. It must not replace that one. */
export function mayReplace(
  effect: Pick<Entry, 'version' | 'isInherited'>,
  other: Pick<PendingEffect, 'version'>,
): boolean {
  return !effect.isInherited || (other.version ?? 0) <= (effect.version ?? 0)
}

/** Equal for effects with the same name and key. */
export function slotOf({ name, key }: Pick<PendingEffect, 'name' | 'key'>): string {
  return `${name.length} ${name}${key}`
}

function setNewest(map: Map<string, number>, key: string, value: number): void {
  map.delete(key)
  const [oldest] = map.set(key, value).keys()
  if (oldest !== undefined && map.size > MAX_REMEMBERED) map.delete(oldest)
}
