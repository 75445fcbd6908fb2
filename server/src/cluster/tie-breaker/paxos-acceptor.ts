/**
 * The authority's vote in the ballot for the next membership. The store runs no code, so the shard that asks for the vote
 * computes it, and writes it down. The vote counts only once that write has succeeded.
 */

import { compareMemberships } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { type BallotMessage, MAX_MS } from '../membership/messages.ts'
import { compareBallots, sameBallot } from '../membership/paxos-ballot.ts'
import type { AuthorityRecord } from './authority-record.ts'

export type VoteRequest = Extract<BallotMessage, { kind: 'prepare' | 'accept' }>

export interface Vote {
  /** What must be written before the answer counts. Undefined for a refusal. */
  readonly next?: AuthorityRecord
  readonly answer?: BallotMessage
}

/** `backs`: the members that the asking shard wants to remove. The authority sees no shards, so it agrees. */
export function voteOf(before: AuthorityRecord, request: VoteRequest, backs: readonly ShardId[]): Vote {
  const { view, ballot } = request
  const { promised, accepted } = before
  if (compareMemberships(before.view, view) !== 0) return {}
  if (promised !== undefined && compareBallots(ballot, promised) < 0)
    return { answer: { kind: 'overtaken', view, ballot, by: promised } }
  if (request.kind === 'prepare') {
    const answer = { kind: 'promise', view, ballot, accepted, backs, joins: [], changes: [] } as const
    return { next: { ...before, promised: ballot }, answer }
  }
  // If the promise is missing, the store has lost data. It may then have lost a higher promise, too.
  if (promised === undefined || !sameBallot(promised, ballot)) return {}
  const { change } = request
  // The authority grants no leases, so it gives no reason to wait.
  const [ages, none] = [change.removals.map(() => MAX_MS), change.removals.map(() => false)]
  const answer = { kind: 'accepted', view, ballot, ages, proofs: none, refused: none } as const
  return { next: { ...before, accepted: { ballot, change } }, answer }
}
