/** The text that the shards of a cluster keep in their authority, as JSON. */
import { is, listOf, optional, parseJson, readerOf, record } from '@tickmesh/shared/internal'
import type { SavedMembership } from '../membership/api.ts'
import { compareMemberships, idOf, MAX_VOTERS, type Membership, type MembershipId } from '../membership/membership.ts'
import { BALLOT, type Ballot, CHANGE, MEMORY } from '../membership/messages.ts'
import type { MembershipChange } from '../membership/next-membership.ts'
import { COUNT, MEMBERSHIP_ID, SHARD_ID, text } from '../message-fields.ts'
import type { ClusterAddress, ShardId } from '../shard-id.ts'

export interface StoredVoter {
  readonly life: ShardId
  readonly name: string
  readonly address: ClusterAddress
}

export interface Writer {
  readonly life: ShardId
  readonly name: string
  /** The record's `writes` after this shard's newest write. */
  readonly write: number
  /** True if the shard is in no cluster. */
  readonly waits: boolean
  /** The membership that the shard had saved when it started; generation 0 if none. */
  readonly knows: MembershipId
}

export interface AuthorityRecord {
  readonly format: typeof FORMAT
  readonly cluster: string
  /** Grows with each write. If it ever falls, the store has lost data. */
  readonly writes: number
  /** `writes` after the newest write of a member. While it grows, the cluster runs. */
  readonly beat: number
  /** The newest membership that a member has written, and its voters. There are none before the first start. */
  readonly view: MembershipId
  readonly voters: readonly StoredVoter[]
  /** The shards that have written last, the newest one first. */
  readonly writers: readonly Writer[]
  /** The newest membership that a waiting shard has saved or read, if the authority has missed or lost that one. */
  readonly remembered?: SavedMembership | undefined
  /** The authority's part in the ballot for the membership after `view`. */
  readonly promised?: Ballot | undefined
  readonly accepted?: { readonly ballot: Ballot; readonly change: MembershipChange } | undefined
}

const FORMAT = 1
const MAX_WRITERS = 16

const parse = readerOf(
  record<AuthorityRecord>({
    format: is((value): value is typeof FORMAT => value === FORMAT),
    cluster: text(128),
    writes: COUNT,
    beat: COUNT,
    view: MEMBERSHIP_ID,
    voters: listOf(record<StoredVoter>({ life: SHARD_ID, name: text(128), address: text(128) }), MAX_VOTERS),
    writers: listOf(
      record<Writer>({
        life: SHARD_ID,
        name: text(128),
        write: COUNT,
        knows: MEMBERSHIP_ID,
        waits: is((value): value is boolean => typeof value === 'boolean'),
      }),
      MAX_WRITERS,
    ),
    remembered: optional(MEMORY),
    promised: optional(BALLOT),
    accepted: optional(record<{ ballot: Ballot; change: MembershipChange }>({ ballot: BALLOT, change: CHANGE })),
  }),
)

/** Returns the record, or why this cluster must not use the text. */
export function readRecord(value: string | undefined, cluster: string): AuthorityRecord | string {
  if (value === undefined)
    return { format: FORMAT, cluster, writes: 0, beat: 0, view: { generation: 0, number: 0 }, voters: [], writers: [] }
  const found = parse(parseJson(value))
  if (found === undefined)
    return 'it holds a text that this version of Tickmesh has not written. Use another key, or update this shard'
  if (found.cluster !== cluster) return `it belongs to the cluster "${found.cluster}". Give each cluster its own key`
  return found
}

/** Returns the record with this membership, unless it has that one already, or a newer one. */
export function withMembership(before: AuthorityRecord, membership: Membership): AuthorityRecord {
  if (compareMemberships(before.view, membership) >= 0) return before
  const voters = membership.members
    .filter(({ life }) => membership.voters.includes(life))
    .map(({ life, name, address }) => ({ life, name, address }))
  return { ...before, view: idOf(membership), voters, remembered: undefined, promised: undefined, accepted: undefined }
}

/** Returns the record with the membership that a waiting shard remembers, unless it knows of a newer one. */
export function withMemory(before: AuthorityRecord, memory: SavedMembership | undefined): AuthorityRecord {
  if (memory === undefined || compareMemberships(memory, before.remembered ?? before.view) <= 0) return before
  return { ...before, remembered: memory }
}

/** Returns the record as this shard writes it. */
export function signed(next: AuthorityRecord, writer: Writer): AuthorityRecord {
  const others = next.writers.filter(({ life }) => life !== writer.life)
  const writers = [writer, ...others].slice(0, MAX_WRITERS)
  return { ...next, writes: writer.write, beat: writer.waits ? next.beat : writer.write, writers }
}
