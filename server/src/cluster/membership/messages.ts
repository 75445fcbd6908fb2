/** The messages between shards about membership and leases, and their parser. */
import {
  flag,
  is,
  kindsOf,
  listOf,
  optional,
  readerOf,
  record,
  shape,
  type Validated,
  type Validator,
  where,
} from '@tickmesh/shared/internal'
import { MAX_VOTERS, type Member, type Membership } from '../../core/membership.ts'
import { COUNT, MEMBERSHIP_ID, SHARD_ID, text, whole } from '../../core/message-field-validators.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { SavedMembership } from './api.ts'
import {
  MAX_CHANGES,
  MAX_JOINS,
  MAX_MEMBERS,
  type MemberChange,
  type MembershipChange,
  type NewMember,
} from './next-membership.ts'

export type Ballot = Validated<typeof BALLOT>
export type MembershipMessage = Validated<typeof MESSAGE>
type MessageOf<Kind> = Extract<MembershipMessage, { readonly kind: Kind }>
export type LeaseRequest = MessageOf<'ask'>
export type LeaseResponse = MessageOf<'answer'>
export type BallotMessage = MessageOf<keyof typeof BALLOT_KINDS>
export type HistoryMessage = MessageOf<keyof typeof CHAIN_KINDS>
export type ChangeMessage = MessageOf<keyof typeof CHANGE_KINDS>
export type BootstrapMessage = MessageOf<keyof typeof BOOTSTRAP_KINDS>

export const MAX_CHAIN = 64
export const MAX_REMOVED = 1_024
export const MAX_MS = 1e12

/** The number of a Paxos ballot. Ballots are ordered by round, then by the id of the shard that started them. */
export const BALLOT = shape({ round: COUNT, life: SHARD_ID })
const DURATION = is((value): value is number => typeof value === 'number' && value >= 0 && value <= MAX_MS)
const VOTERS = shardIds(MAX_VOTERS)
const MEMBER_CHANGE = { life: SHARD_ID, zone: text(64), weight: whole(1, 100), draining: flag }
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
const CHANGE = where(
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
  missingNames: optional(NAMES),
})
const FLAGS = listOf(flag, MAX_MEMBERS)
const PAXOS = { view: MEMBERSHIP_ID, ballot: BALLOT }
export const ACCEPTED = optional(shape({ ballot: BALLOT, change: CHANGE }))

/** Paxos messages that decide the next membership. `view` is the current membership. */
const BALLOT_KINDS = {
  prepare: PAXOS,
  /** `backs`: the members that this voter wants to remove. */
  promise: { ...PAXOS, accepted: ACCEPTED, backs: shardIds(MAX_MEMBERS), joins: JOINS, changes: CHANGES },
  overtaken: { ...PAXOS, by: BALLOT },
  accept: { ...PAXOS, change: CHANGE },
  /** The lists have one item for each member that is to be removed, in the order of `removals`. */
  accepted: {
    ...PAXOS,
    /** Ms since this voter last granted the member a lease, or installed its membership if that was later. */
    ages: listOf(DURATION, MAX_MEMBERS),
    /** Whether the member's process has provably ended, or it has given up its lease. */
    proofs: FLAGS,
    /** Whether a connection to the member was refused. */
    refused: FLAGS,
  },
}

const CHAIN_KINDS = {
  /**
   * Brings a shard up to date: the changes that lead from the membership `base` to the newest one. For `restMs` from
   * now, rooms of removed members must not be taken over.
   */
  chain: { base: MEMBERSHIP_ID, changes: listOf(CHANGE, MAX_CHAIN), restMs: DURATION },
  whole: { view: MEMBERSHIP, removed: shardIds(MAX_REMOVED) },
  fetch: { view: MEMBERSHIP_ID },
}

const CHANGE_KINDS = {
  join: { member: record<NewMember>(NEW_MEMBER), forwarded: flag },
  /** The voters that a shard can ask to join. `live`: the sender has a lease, so its cluster runs. */
  voters: { view: MEMBERSHIP_ID, voters: VOTERS, live: flag },
  refusal: { reason: text(256) },
  change: { change: record<MemberChange>(MEMBER_CHANGE) },
  leave: {},
  ended: { life: SHARD_ID },
  /** An empty message. Sending it opens a connection, which is refused if the receiver's process has ended. */
  look: {},
}

/** Paxos messages that decide the first membership of a new cluster. */
const BOOTSTRAP_KINDS = {
  'found-prepare': { ballot: BALLOT },
  'found-promise': {
    ballot: BALLOT,
    accepted: optional(shape({ ballot: BALLOT, view: MEMBERSHIP })),
    member: record<NewMember>(NEW_MEMBER),
    memory: optional(MEMORY),
  },
  'found-overtaken': { ballot: BALLOT, by: BALLOT },
  'found-accept': { ballot: BALLOT, view: MEMBERSHIP },
  'found-accepted': { ballot: BALLOT },
}

const MESSAGE = kindsOf('kind', {
  ask: {
    view: MEMBERSHIP_ID,
    seq: COUNT,
    /** The newest `seq` to which the sender has got an answer from the receiver; -1 if there is none. */
    gotSeq: whole(-1, Number.MAX_SAFE_INTEGER),
    /** For how long the sender has had no lease; 0 if it has a lease. */
    leaselessMs: DURATION,
    /** How late the sender's rounds have begun in the last seconds. */
    lateMs: DURATION,
    /** True if the sender takes a longer grant. Otherwise it has cut all its grants to `leaseMs` from now. */
    takesLonger: flag,
  },
  /** A voter's answer to a request for a lease. `view` is the voter's own membership. `seq` is copied from the request. */
  answer: {
    view: MEMBERSHIP_ID,
    seq: COUNT,
    granted: flag,
    /** How much longer than `leaseMs` the grant lasts. */
    extraMs: optional(DURATION),
  },
  ...BALLOT_KINDS,
  ...CHAIN_KINDS,
  ...CHANGE_KINDS,
  ...BOOTSTRAP_KINDS,
})

export const parseMembershipMessage = readerOf(MESSAGE)

/** Parses a saved membership from disk. */
export const parseSavedMembership = readerOf(MEMORY)

/** A list without duplicates. */
function shardIds(max: number): Validator<readonly ShardId[]> {
  return where(listOf(SHARD_ID, max), (list) => new Set(list).size === list.length)
}
