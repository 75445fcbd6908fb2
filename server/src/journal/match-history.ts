/**
 * What a shard knows about matches whose journals may be on an absent shard's disk. A journal cannot tell whether its match
 * has continued elsewhere since, so the shards that have seen that keep a record of it, also through a restart of all.
 */
import { is, isCount, isRoomId, optional, readerOf, record } from '@tickmesh/shared/internal'
import { compareEpochs, type RoomEpoch } from './owner-epoch.ts'

/**
 * With `match`: an owner with this epoch has had that match in its journal, so the journals of earlier owners are stale.
 * Without: the room was lost under this epoch, and a new room has taken its name.
 */
export interface MatchFact {
  readonly id: string
  readonly epoch: RoomEpoch
  /** The match's public seed. */
  readonly match?: number | undefined
}

const COUNT = is(isCount)
export const MATCH_FACT = record<MatchFact>({
  id: is(isRoomId),
  epoch: record<RoomEpoch>({ generation: COUNT, view: COUNT, k: COUNT }),
  match: optional(COUNT),
})
export const readFact = readerOf(MATCH_FACT)

/** At this size, the older half is forgotten. */
export const MAX_FACTS = 4_000

export class MatchHistory {
  readonly #facts = new Map<string, MatchFact>()
  /** Hears of each new fact. */
  onAdded: ((fact: MatchFact) => void) | undefined

  get facts(): Iterable<MatchFact> {
    return this.#facts.values()
  }

  add(fact: MatchFact): void {
    const key = keyOf(fact)
    const known = this.#facts.get(key)
    if (known !== undefined && compareEpochs(known.epoch, fact.epoch) >= 0) return

    if (known === undefined && this.#facts.size >= MAX_FACTS) this.#forgetOlderHalf()
    this.#facts.set(key, fact)
    this.onAdded?.(fact)
  }

  /** Whether a later owner has had the match of this journal. */
  hasContinued(journal: MatchFact): boolean {
    const known = journal.match === undefined ? undefined : this.#facts.get(keyOf(journal))
    return known !== undefined && compareEpochs(known.epoch, journal.epoch) > 0
  }

  /** Whether the room was lost under this epoch, and its name was then given away. */
  wasDisplaced({ id, epoch }: MatchFact): boolean {
    return this.#facts.has(keyOf({ id, epoch }))
  }

  #forgetOlderHalf(): void {
    const oldestFirst = [...this.#facts].sort(([, a], [, b]) => compareEpochs(a.epoch, b.epoch))
    for (const [key] of oldestFirst.slice(0, MAX_FACTS / 2)) this.#facts.delete(key)
  }
}

function keyOf({ id, epoch, match }: MatchFact): string {
  return `${id} ${match ?? `${epoch.generation}.${epoch.view}.${epoch.k}`}`
}
