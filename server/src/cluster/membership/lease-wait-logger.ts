/** Says what a shard without a lease waits for. Logs that after a few seconds, and again every minute. */

import { blockingOf, type Membership, majorityOf, memberOf } from '../../core/membership.ts'
import type { MembershipEvents, SavedMembership } from './api.ts'
import { rememberedQuorums } from './saved-membership.ts'

const FIRST_MS = 5_000
const AGAIN_MS = 60_000
const WAY_OUT =
  'If other shards are gone for good, delete the saved membership of this one, and start it with "found" set to "alone"'
const WAY_OUT_WITH_AUTHORITY =
  'If other shards are gone for good, start new ones with their names. Or stop all shards, and delete their saved memberships and the key in the authority'

export class LeaseWaitLogger {
  readonly #note: MembershipEvents['note']
  readonly #wayOut: string
  #nextMs: number | undefined

  constructor(note: MembershipEvents['note'], hasAuthority = false) {
    this.#wayOut = hasAuthority ? WAY_OUT_WITH_AUTHORITY : WAY_OUT
    this.#note = note
  }

  /** `reason` returns what the shard waits for. It is called only when that is logged. */
  tick(isWaiting: boolean, reason: () => string, nowMs: number): void {
    if (!isWaiting) {
      this.#nextMs = undefined
      return
    }
    this.#nextMs ??= nowMs + FIRST_MS
    if (nowMs < this.#nextMs) return
    this.#nextMs = nowMs + AGAIN_MS
    this.#note('waiting', `this shard cannot run matches yet: ${reason()}. ${this.#wayOut}`)
  }
}

/** What a member of a cluster waits for. `silent`: the voters that grant it no lease. */
export function whyNoLease(membership: Membership, silent: readonly string[]): string {
  const count = membership.voters.length
  const names = silent.map((voter) => memberOf(membership, voter)?.name ?? voter).sort()
  return `${count - silent.length} of the ${count} voters answer, and ${majorityOf(count)} must. No answer from ${names.join(', ')}`
}

export interface BootstrapFacts {
  /** The shards that may start the cluster, by name; empty if this shard only joins a cluster. */
  readonly list: readonly string[]
  readonly memory: SavedMembership | undefined
  /** The names of the shards that gossip has found, and of this shard. */
  readonly present: ReadonlySet<string>
}

/** What a shard waits for that is in no cluster yet. */
export function whyNoMembership({ list, memory, present }: BootstrapFacts): string {
  const reasons: string[] = []
  if (present.size === 1) reasons.push('it has found no other shard')
  if (list.length === 0) return [...reasons, 'it waits for a running cluster that it can join'].join(', and ')
  const absent = list.filter((name) => !present.has(name))
  const fewest = majorityOf(list.length)
  if (list.length - absent.length < fewest)
    reasons.push(`${fewest} of ${list.join(', ')} must start the cluster together. Missing: ${absent.join(', ')}`)
  for (const voters of memory === undefined ? [] : rememberedQuorums([memory])) {
    const missing = voters.filter((name) => !present.has(name))
    const needed = blockingOf(voters.length)
    if (voters.length - missing.length < needed)
      reasons.push(
        `its last cluster may still run without it, so ${needed} of ${voters.join(', ')} must take part in a new one. Missing: ${missing.join(', ')}`,
      )
  }
  return reasons.length > 0 ? reasons.join('; ') : 'the shards that it has found have not agreed on a cluster yet'
}
