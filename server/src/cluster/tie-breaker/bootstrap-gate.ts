/**
 * Decides whether a shard that is in no cluster may start a new cluster. It may if no member has written to the
 * authority for a while, and the last cluster cannot run any more.
 */

import { compareMemberships, majorityOf } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { SavedMembership } from '../membership/api.ts'
import { rememberedQuorums } from '../membership/saved-membership.ts'
import type { AuthorityRecord } from './authority-record.ts'

/** Members write once a second. If none has for this long, they are gone, or cut off from the authority. */
export const SILENT_MS = 2_500
/** A single shard that has not written for this long can be replaced by a shard with another name. */
const REPLACE_MS = 15_000

export interface Candidate {
  readonly name: string
  readonly memory: SavedMembership | undefined
  /** The longest time for which a lease can last that a shard has granted before its restart. */
  readonly waitMs: number
}

interface Waiting {
  readonly name: string
  readonly write: number
  readonly knows: MembershipId
  readonly firstMs: number
  /** When this shard saw that the other one had written again. */
  readonly againMs: number
}

export class BootstrapGate {
  readonly #self: Candidate
  #beat = -1
  #beatMs = 0
  /** The other shards that are in no cluster. */
  #waiting = new Map<ShardId, Waiting>()

  constructor(self: Candidate) {
    this.#self = self
  }

  /** Call this with each record that was read. Returns true if a member has written since the last call. */
  see({ beat, writers }: AuthorityRecord, nowMs: number): boolean {
    const before = this.#waiting
    this.#waiting = new Map()
    for (const { life: shardId, name, write, knows } of writers.filter(({ waits }) => waits)) {
      const known = before.get(shardId)
      const againMs = known === undefined ? Number.NEGATIVE_INFINITY : write > known.write ? nowMs : known.againMs
      this.#waiting.set(shardId, { name, write, knows, firstMs: known?.firstMs ?? nowMs, againMs })
    }
    if (beat === this.#beat) return false
    this.#beat = beat
    this.#beatMs = nowMs
    return true
  }

  /** Returns why this shard must not start a cluster, or undefined if it may. `contactMs`: since when it sees the store. */
  whyNot(record: AuthorityRecord, contactMs: number, nowMs: number): string | undefined {
    const silentMs = nowMs - Math.max(this.#beatMs, contactMs)
    const stored = record.voters.map(({ name }) => name)
    if (silentMs < SILENT_MS && stored.length === 0) return 'it makes sure that no cluster uses the authority yet'
    if (silentMs < SILENT_MS)
      return `it tries to join ${record.voters.map(({ name, address }) => `${name} at ${address}`).join(', ')}`
    const restarted = new Set([this.#self.name])
    const { memory, waitMs } = this.#self
    const newest = memory !== undefined && compareMemberships(memory, record.view) > 0 ? memory : record.view
    for (const { name, knows, firstMs, againMs } of this.#waiting.values()) {
      if (nowMs - againMs >= SILENT_MS || nowMs - firstMs < waitMs) continue
      if (compareMemberships(knows, newest) > 0) return `it leaves the start to ${name}, which knows a newer membership`
      restarted.add(name)
    }
    for (const voters of this.#lastVoters(record)) {
      const missing = voters.filter((name) => !restarted.has(name))
      // Half of the voters are not enough: the other half may have gone on with a vote that the authority has lost since.
      const needed = majorityOf(voters.length)
      if (voters.length === 0 || voters.length - missing.length >= needed) continue
      if (voters.length > 1 || !this.#mayReplace(voters))
        return `its last cluster may still run without it, so ${needed} of ${voters.join(', ')} must start again. Missing: ${missing.join(', ')}`
      if (silentMs < REPLACE_MS)
        return `it replaces ${voters.join()} once that has been silent for ${REPLACE_MS / 1000} s`
    }
    return undefined
  }

  /** The authority lacks the newest membership if it was away at the time. So what waiting shards have saved counts, too. */
  #lastVoters({ view, voters, remembered }: AuthorityRecord): (readonly string[])[] {
    const stored = voters.map(({ name }) => name)
    const memories = [this.#self.memory, remembered]
      .filter((memory) => memory !== undefined)
      .filter((memory) => compareMemberships(memory, view) >= 0)
    const quorums = rememberedQuorums(memories)
    return memories.some((memory) => compareMemberships(memory, view) > 0) ? quorums : [stored, ...quorums]
  }

  /**
   * A new machine may replace a single shard, and so may a machine that has its data folder. A former member must not: it
   * was probably removed because the network between the two is cut, and the other shard runs its matches now.
   */
  #mayReplace([only]: readonly string[]): boolean {
    const { memory } = this.#self
    return memory === undefined || (memory.voterNames.length === 1 && memory.voterNames[0] === only)
  }
}
