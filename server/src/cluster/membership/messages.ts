/** The messages between shards about membership and leases, and their parser. */
import {
  type Form,
  flag,
  is,
  isCount,
  isWhole,
  kindsOf,
  listOf,
  optional,
  readerOf,
  record,
  where,
} from '@tickmesh/shared/internal'
import { COUNT, MEMBERSHIP_ID, SHARD_ID, text } from '../message-fields.ts'
import type { ShardId } from '../shard-id.ts'
import type { SavedMembership } from './api.ts'
import { MAX_VOTERS, type Member, type Membership, type MembershipId } from './membership.ts'
import {
  MAX_CHANGES,
  MAX_JOINS,
  MAX_MEMBERS,
  type MemberChange,
  type MembershipChange,
  type NewMember,
} from './next-membership.ts'

/** The number of a Paxos ballot. Ballots are ordered by round, then by the id of the shard that started them. */
export interface Ballot {
  readonly round: number
  readonly life: ShardId
}

export interface AskMessage {
  readonly kind: 'ask'
  readonly view: MembershipId
  readonly seq: number
  /** The newest `seq` to which the sender has got an answer from the receiver; -1 if there is none. */
  readonly gotSeq: number
  /** For how long the sender has had no lease; 0 if it has one. */
  readonly leaselessMs: number
}

/**
 * A voter's answer to a request for a lease. `view` is the voter's own membership. `seq` is copied from the request.
 */
export interface AnswerMessage {
  readonly kind: 'answer'
  readonly view: MembershipId
  readonly seq: number
  readonly granted: boolean
}

/** Paxos messages that decide the next membership. `view` is the current one. */
export type BallotMessage = { readonly view: MembershipId; readonly ballot: Ballot } & (
  | { readonly kind: 'prepare' }
  | {
      readonly kind: 'promise'
      readonly accepted?: { readonly ballot: Ballot; readonly change: MembershipChange } | undefined
      /** The members that this voter wants to remove. */
      readonly backs: readonly ShardId[]
      readonly joins: readonly NewMember[]
      readonly changes: readonly MemberChange[]
    }
  | { readonly kind: 'overtaken'; readonly by: Ballot }
  | { readonly kind: 'accept'; readonly change: MembershipChange }
  /** The lists have one item for each member that is to be removed, in the order of `removals`. */
  | {
      readonly kind: 'accepted'
      /** Ms since this voter last granted the member a lease, or installed its membership if that was later. */
      readonly ages: readonly number[]
      /** Whether the member's process has provably ended, or it has given up its lease. */
      readonly proofs: readonly boolean[]
      /** Whether a connection to the member was refused. */
      readonly refused: readonly boolean[]
    }
)

export type ChainMessage =
  /**
   * Brings a shard up to date: the changes that lead from the membership `base` to the newest one. For `restMs` from
   * now, rooms of removed members must not be taken over.
   */
  | {
      readonly kind: 'chain'
      readonly base: MembershipId
      readonly changes: readonly MembershipChange[]
      readonly restMs: number
    }
  | { readonly kind: 'whole'; readonly view: Membership; readonly removed: readonly ShardId[] }
  | { readonly kind: 'fetch'; readonly view: MembershipId }

export type ChangeMessage =
  | { readonly kind: 'join'; readonly member: NewMember; readonly forwarded: boolean }
  /** The voters that a shard can ask to join. `live`: the sender has a lease, so its cluster runs. */
  | {
      readonly kind: 'voters'
      readonly view: MembershipId
      readonly voters: readonly ShardId[]
      readonly live: boolean
    }
  | { readonly kind: 'refusal'; readonly reason: string }
  | { readonly kind: 'change'; readonly change: MemberChange }
  | { readonly kind: 'leave' }
  | { readonly kind: 'ended'; readonly life: ShardId }
  /** An empty message. Sending it opens a connection, which is refused if the receiver's process has ended. */
  | { readonly kind: 'look' }

/** Paxos messages that decide the first membership of a new cluster. */
export type BootstrapMessage = { readonly ballot: Ballot } & (
  | { readonly kind: 'found-prepare' }
  | {
      readonly kind: 'found-promise'
      readonly accepted?: { readonly ballot: Ballot; readonly view: Membership } | undefined
      readonly member: NewMember
      readonly memory?: SavedMembership | undefined
    }
  | { readonly kind: 'found-overtaken'; readonly by: Ballot }
  | { readonly kind: 'found-accept'; readonly view: Membership }
  | { readonly kind: 'found-accepted' }
)

export type MembershipMessage =
  | AskMessage
  | AnswerMessage
  | BallotMessage
  | ChainMessage
  | ChangeMessage
  | BootstrapMessage

export const MAX_CHAIN = 64
export const MAX_REMOVED = 1_024
export const MAX_MS = 1e12

export const BALLOT = record<Ballot>({ round: COUNT, life: SHARD_ID })
const DURATION = is((value): value is number => typeof value === 'number' && value >= 0 && value <= MAX_MS)
const VOTERS = shardIds(MAX_VOTERS)
const MEMBER_CHANGE = {
  life: SHARD_ID,
  zone: text(64),
  weight: is((value): value is number => isWhole(value, 1, 100)),
  draining: flag,
}
const NEW_MEMBER = {
  life: SHARD_ID,
  name: where(text(128), (name) => name !== ''),
  address: text(128),
  url: text(512),
  zone: MEMBER_CHANGE.zone,
  weight: MEMBER_CHANGE.weight,
  draining: flag,
}
const JOINS = listOf(record<NewMember>(NEW_MEMBER), MAX_JOINS)
const CHANGES = listOf(record<MemberChange>(MEMBER_CHANGE), MAX_CHANGES)
export const CHANGE = where(
  record<MembershipChange>({ removals: shardIds(MAX_MEMBERS), joins: JOINS, changes: CHANGES, voters: VOTERS }),
  ({ voters }) => voters.length > 0,
)
const MEMBERSHIP = where(
  record<Membership>({
    cluster: text(128),
    generation: COUNT,
    number: COUNT,
    members: listOf(record<Member>({ ...NEW_MEMBER, since: COUNT }), MAX_MEMBERS),
    voters: VOTERS,
  }),
  ({ members, voters }) =>
    voters.length > 0 &&
    voters.every((voter) => members.some((member) => member.life === voter)) &&
    members.every((member, index) => index === 0 || (members[index - 1]?.life ?? '') < member.life),
)
const NAMES = listOf(text(128), MAX_VOTERS)
export const MEMORY = record<SavedMembership>({
  generation: COUNT,
  number: COUNT,
  voterNames: NAMES,
  nextVoterNames: optional(NAMES),
})
const FLAGS = listOf(flag, MAX_MEMBERS)
const PAXOS = { view: MEMBERSHIP_ID, ballot: BALLOT }

/** Parses a saved membership from disk. */
export const parseMemory = readerOf(MEMORY)

export const parseMembershipMessage = readerOf(
  kindsOf<MembershipMessage, 'kind'>('kind', {
    ask: {
      view: MEMBERSHIP_ID,
      seq: COUNT,
      gotSeq: is((value): value is number => value === -1 || isCount(value)),
      leaselessMs: DURATION,
    },
    answer: { view: MEMBERSHIP_ID, seq: COUNT, granted: flag },
    prepare: PAXOS,
    promise: {
      ...PAXOS,
      accepted: optional(record<{ ballot: Ballot; change: MembershipChange }>({ ballot: BALLOT, change: CHANGE })),
      backs: shardIds(MAX_MEMBERS),
      joins: JOINS,
      changes: CHANGES,
    },
    overtaken: { ...PAXOS, by: BALLOT },
    accept: { ...PAXOS, change: CHANGE },
    accepted: { ...PAXOS, ages: listOf(DURATION, MAX_MEMBERS), proofs: FLAGS, refused: FLAGS },
    chain: { base: MEMBERSHIP_ID, changes: listOf(CHANGE, MAX_CHAIN), restMs: DURATION },
    whole: { view: MEMBERSHIP, removed: shardIds(MAX_REMOVED) },
    fetch: { view: MEMBERSHIP_ID },
    join: { member: record<NewMember>(NEW_MEMBER), forwarded: flag },
    voters: { view: MEMBERSHIP_ID, voters: VOTERS, live: flag },
    refusal: { reason: text(256) },
    change: { change: record<MemberChange>(MEMBER_CHANGE) },
    leave: {},
    ended: { life: SHARD_ID },
    look: {},
    'found-prepare': { ballot: BALLOT },
    'found-promise': {
      ballot: BALLOT,
      accepted: optional(record<{ ballot: Ballot; view: Membership }>({ ballot: BALLOT, view: MEMBERSHIP })),
      member: record<NewMember>(NEW_MEMBER),
      memory: optional(MEMORY),
    },
    'found-overtaken': { ballot: BALLOT, by: BALLOT },
    'found-accept': { ballot: BALLOT, view: MEMBERSHIP },
    'found-accepted': { ballot: BALLOT },
  }),
)

/** A list without duplicates. */
function shardIds(most: number): Form<readonly ShardId[]> {
  return where(listOf(SHARD_ID, most), (list) => new Set(list).size === list.length)
}
