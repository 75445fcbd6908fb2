/**
 * The lease rules which ensure that a room never has two owners acting at the same time. A shard acts only while it has
 * a lease, and rooms of a removed shard are taken over only once its lease has ended.
 *
 * The rules are passed in as an object, so that tests can replace each rule by a wrong rule, and check that the model checker
 * finds the mistake.
 *
 * Why this is safe:
 *
 * 1. A lease needs grants from a majority of the voters. It counts from before the request.
 * 2. A voter that has voted for the next membership grants no more leases under the present membership.
 * 3. So every majority that could grant a lease shares a voter with the majority that decided. That voter's last grant
 *    limits how long a removed shard's lease can last, and the takeover waits that long.
 * 4. Only proof shortens the wait: a supervisor saw the process end, or the shard gave up its lease. A refused
 *    connection is no proof.
 * 5. A restarted voter has a new shard id, so it cannot vote twice. A new cluster must include so many of the old
 *    voters, by name, that the old membership has no majority left.
 * 6. If a shard or its voter is slow (slow-shard-tracker.ts), a grant lasts up to twice as long. The voter does not vote during
 *    the extra time, unless the shard gives it back. So it equals a usual grant that was made later.
 *    A new cluster waits two leases before it runs a room.
 */

import { compareMemberships, majorityOf } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'

/**
 * Times in ms. The clocks of two shards may show different times, because they are never compared. But no clock may run
 * faster than another by more than the factor `clockBound`.
 */
export interface LeaseTimes {
  /** How long a granted lease is valid, in ms, counted from just before the request for it was sent. */
  readonly leaseMs: number
  /**
   * How much faster one shard's clock may run than another's, as a factor; 1.25 by default. Rooms of a removed member
   * are taken over only when its last lease was granted more than `leaseMs * clockBound` ago, unless its process has
   * provably ended or it gave up its lease.
   */
  readonly clockBound: number
}

export interface MembershipRules {
  /**
   * Whether a voter may grant a lease, to itself or to another shard. It may not if it has voted for the next
   * membership already.
   * - `installed`: the voter's membership
   * - `votedFor`: the newest membership that the voter accepted in a ballot
   * - `asked`: the membership that the request names, which must be the same as the voter's
   */
  mayGrant(installed: MembershipId, votedFor: MembershipId | undefined, asked: MembershipId): boolean
  /**
   * Whether a voter's answer counts for this shard's lease. The answer names the voter's membership (`answered`), which
   * must be the same as this shard's (`membership`).
   */
  grantCounts(membership: MembershipId, answered: MembershipId): boolean
  /**
   * When a grant ends, on the clock of the shard that asked for it. It counts from the request and not from the answer,
   * so the shard never uses the grant for longer than the voter expects.
   */
  grantEndMs(sentMs: number, answeredMs: number, times: LeaseTimes): number
  /**
   * When a shard's lease ends. The lease lasts while the grants of a majority of the voters are valid. `grantEnds` has
   * the end of each voter's newest grant (-Infinity: none).
   */
  leaseEndMs(grantEnds: readonly number[], voters: number): number
  /**
   * The latest time at which a member may have got a lease, as far as one voter can tell: the later of these two times.
   * - `lastGrantMs`: when this voter last granted it a lease (-Infinity: never)
   * - `installedMs`: when this voter got its membership. Other voters may have granted leases until then
   */
  newestGrantMs(lastGrantMs: number, installedMs: number): number
  /**
   * Whether a shard may run its rooms now. Check it in each tick, before sending output, and after every pause of the
   * process.
   */
  mayAct(nowMs: number, leaseEndMs: number): boolean
  /**
   * For how long, from now, rooms of a removed member must not be taken over.
   * - `agesMs`: for each voter that decided the removal, the time since `newestGrantMs`
   * - `proof`: a supervisor saw the member's process end, or the member gave up its lease itself
   * - `refused`: a connection to the member was refused or reset. This proves nothing, so it must not shorten the wait
   */
  takeoverWaitMs(
    agesMs: readonly number[],
    evidence: { readonly proof: boolean; readonly refused: boolean },
    times: LeaseTimes,
  ): number
}

export const MEMBERSHIP_RULES: MembershipRules = {
  mayGrant: (installed, votedFor, asked) =>
    compareMemberships(installed, asked) === 0 &&
    (votedFor === undefined || compareMemberships(votedFor, installed) <= 0),
  grantCounts: (membership, answered) => compareMemberships(membership, answered) === 0,
  grantEndMs: (sentMs, _answeredMs, { leaseMs }) => sentMs + leaseMs,
  leaseEndMs(grantEnds, voters) {
    const sorted = [...grantEnds].sort((a, b) => b - a)
    return sorted[majorityOf(voters) - 1] ?? Number.NEGATIVE_INFINITY
  },
  newestGrantMs: (lastGrantMs, installedMs) => Math.max(lastGrantMs, installedMs),
  mayAct: (nowMs, leaseEndMs) => nowMs < leaseEndMs,
  takeoverWaitMs(agesMs, { proof }, { leaseMs, clockBound }) {
    if (proof) return 0
    let newest = Number.POSITIVE_INFINITY
    for (const age of agesMs) newest = Math.min(newest, age)
    return Math.max(0, clockBound * leaseMs - newest)
  },
}
