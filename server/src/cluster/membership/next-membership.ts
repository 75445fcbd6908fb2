/**
 * Computes the next membership from the current one and a decided change, and chooses the change to propose. Pure
 * functions, so that every shard gets the same result.
 */

import { compareShardIds, type Member, type Membership, majorityOf } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { chooseVoters, spreadVoters } from './choose-voters.ts'

export type NewMember = Omit<Member, 'since'>
export type MemberChange = Pick<Member, 'life' | 'weight' | 'draining' | 'zone'>

/** What a ballot decides. It names the next voters, because versions of this code may choose them differently. */
export interface MembershipChange {
  readonly removals: readonly ShardId[]
  readonly joins: readonly NewMember[]
  readonly changes: readonly MemberChange[]
  readonly voters: readonly ShardId[]
}

export const MAX_MEMBERS = 1_024
/** At most this many shards join with one change. */
export const MAX_JOINS = 16
/** The most members whose weight, zone or draining state can change at once. */
export const MAX_CHANGES = 32

export function applyChange(membership: Membership, change: MembershipChange): Membership {
  const number = membership.number + 1
  const changed = new Map(change.changes.map((one) => [one.life, one]))
  const members = membership.members
    .filter((member) => !change.removals.includes(member.life))
    .map((member) => {
      const to = changed.get(member.life)
      return to === undefined ? member : { ...member, weight: to.weight, draining: to.draining, zone: to.zone }
    })
  for (const join of change.joins) members.push({ ...join, since: number })
  members.sort((a, b) => compareShardIds(a.life, b.life))
  return { cluster: membership.cluster, generation: membership.generation, number, members, voters: change.voters }
}

export interface RequestedChanges {
  /** For each member, how many voters want to remove it. */
  readonly backing: ReadonlyMap<ShardId, number>
  readonly joins: readonly NewMember[]
  readonly changes: readonly MemberChange[]
}

/**
 * Chooses the change that this voter proposes: which members to remove, because a majority of the voters wants that,
 * which shards to add, and which members get a new weight, zone or draining state. If there is none of these, it
 * spreads the voters by one step. Undefined if there is nothing to change.
 */
export function chooseChange(
  membership: Membership,
  wanted: RequestedChanges,
  hasAuthority = false,
): MembershipChange | undefined {
  const enough = majorityOf(membership.voters.length)
  const removals = membership.members
    .map((member) => member.life)
    .filter((shardId) => (wanted.backing.get(shardId) ?? 0) >= enough)
  const staying = membership.members.filter((member) => !removals.includes(member.life))
  const names = new Set(staying.map(({ name }) => name))
  const shardIds = new Set(membership.members.map((member) => member.life))
  const joins: NewMember[] = []
  for (const join of wanted.joins) {
    if (names.has(join.name) || shardIds.has(join.life)) continue
    if (joins.length === MAX_JOINS || staying.length + joins.length === MAX_MEMBERS) break
    names.add(join.name)
    shardIds.add(join.life)
    joins.push(join)
  }
  const changes = wanted.changes.filter((one) => differs(staying, one)).slice(0, MAX_CHANGES)
  if (staying.length + joins.length === 0) return undefined
  if (removals.length + joins.length + changes.length === 0) {
    // A suspected member may be dead, and must not take the place of a voter that runs.
    const voters = wanted.backing.size === 0 ? spreadVoters(staying, membership.voters, hasAuthority) : undefined
    return voters && { removals, joins, changes, voters }
  }
  const since = membership.number + 1
  const members = [...staying, ...joins.map((join) => ({ ...join, since }))]
  return { removals, joins, changes, voters: chooseVoters(members, membership.voters, hasAuthority) }
}

function differs(members: readonly Member[], to: MemberChange): boolean {
  const member = members.find((member) => member.life === to.life)
  return (
    member !== undefined && (member.weight !== to.weight || member.draining !== to.draining || member.zone !== to.zone)
  )
}
