/**
 * Chooses the lobby clients whose presence this shard publishes. It publishes all by default, but in a large cluster that
 * is most of the traffic, and a client sees only `MAX_PRESENT` people. With `samplePresence`, a large cluster publishes party
 * members, because their friends' shards need them, and a sample of long-connected clients until the list is full.
 */
import type { ShardId } from '../../core/shard-id.ts'
import type { ReplicatedShardEntries } from './crdt/replicated-shard-entries.ts'
import type { Presence } from './lobby-api.ts'
import { AWAY, type PresenceTable } from './presence-table.ts'
import { PRESENCE_KEY } from './room-listing.ts'
import type { Plain } from './validate-plain-data.ts'

/** The list of people that a client gets has at most this many entries. */
export const MAX_PRESENT = 200
/** How many people outside of parties all shards together publish in a second. */
const SAMPLE_RATE = 20
const SAMPLE_BURST = 8
/** Most clients only pass through the lobby on their way to a match. They are left out of the sample. */
const STAYS_MS = 3_000
const CHECK_EVERY_MS = 1_000

export interface PresencePublisherOptions {
  readonly shardId: ShardId
  readonly entries: Pick<ReplicatedShardEntries, 'own' | 'isFull' | 'refuseIfFull'>
  readonly people: PresenceTable
  readonly publish: (key: string, value: Plain, isUrgent?: boolean) => void
  readonly isInParty: (id: string) => boolean
}

export class PresencePublisher {
  readonly #options: PresencePublisherOptions
  /** The clients that are not published, in order of arrival. */
  readonly #unpublished = new Map<string, { readonly presence: Presence; readonly sinceMs: number }>()
  /** The number of shards, if they are so many that only a sample is published. */
  #samplers: number | undefined
  #tokens = SAMPLE_BURST
  #checkedMs = 0

  constructor(options: PresencePublisherOptions) {
    this.#options = options
  }

  get nextMs(): number {
    return this.#unpublished.size === 0 ? Number.POSITIVE_INFINITY : this.#checkedMs + CHECK_EVERY_MS
  }

  viewInstalled(shards: number, isSampled: boolean): void {
    this.#samplers = isSampled ? shards : undefined
  }

  /** Throws TOO_LARGE if this shard has too many rooms and people. */
  set(presence: Presence): void {
    const { shardId, entries, people, isInParty } = this.#options
    const { id, where } = presence
    const isPublished = entries.own.get(PRESENCE_KEY + id) !== null
    if (!isPublished && !this.#unpublished.has(id)) entries.refuseIfFull(this.#unpublished.size)
    const isMember = where === AWAY || isInParty(id)
    const isNeeded = this.#samplers === undefined || isMember
    if (isPublished || (isNeeded && !entries.isFull())) return this.#publish(presence, isMember)
    this.#unpublished.set(id, { presence, sinceMs: this.#unpublished.get(id)?.sinceMs ?? this.#checkedMs })
    people.set(shardId, id, presence)
  }

  remove(id: string): void {
    const { shardId, people, publish } = this.#options
    if (this.#unpublished.delete(id)) people.set(shardId, id, undefined)
    else publish(PRESENCE_KEY + id, null)
  }

  /** Call this for each player who has joined a party, on any shard. */
  joinedParty(id: string): void {
    const presence = this.#unpublished.get(id)?.presence
    if (presence !== undefined && !this.#options.entries.isFull()) this.#publish(presence, true)
  }

  tick(nowMs: number): void {
    if (nowMs < this.#checkedMs + CHECK_EVERY_MS) return
    const earned = (((nowMs - this.#checkedMs) / 1_000) * SAMPLE_RATE) / (this.#samplers ?? 1)
    this.#tokens = Math.min(SAMPLE_BURST, this.#tokens + earned)
    this.#checkedMs = nowMs
    for (const { presence, sinceMs } of this.#unpublished.values()) {
      if (this.#options.entries.isFull() || !this.#takesSample(nowMs - sinceMs)) return
      this.#publish(presence, false)
    }
  }

  #takesSample(stayedMs: number): boolean {
    if (this.#samplers === undefined) return true
    if (stayedMs < STAYS_MS) return false
    if (this.#tokens < 1 || this.#options.people.size - this.#unpublished.size >= MAX_PRESENT) return false
    this.#tokens--
    return true
  }

  #publish({ id, name, where, version }: Presence, isInParty: boolean): void {
    this.#unpublished.delete(id)
    const value: Plain = version === undefined ? { name, where } : { name, where, version }
    // A party's match is announced only to the shards that are known to serve its members.
    this.#options.publish(PRESENCE_KEY + id, value, isInParty)
  }
}
