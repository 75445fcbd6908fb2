/** The text that the shards of a cluster keep in their authority, as JSON. */
import { flag, listOf, oneOf, optional, parseJson, readerOf, shape, type Validated } from '@tickmesh/shared/internal'
import { compareMemberships, idOf, MAX_VOTERS, type Membership } from '../../core/membership.ts'
import { COUNT, MEMBERSHIP_ID, SHARD_ID, text } from '../../core/message-field-validators.ts'
import type { SavedMembership } from '../membership/api.ts'
import { ACCEPTED, BALLOT, MEMORY } from '../membership/messages.ts'

export type AuthorityRecord = Validated<typeof RECORD>

const FORMAT = 1
const MAX_WRITERS = 16

const WRITER = shape({
  life: SHARD_ID,
  name: text(128),
  /** The record's `writes` after this shard's newest write. */
  write: COUNT,
  /** The membership that the shard had saved when it started; generation 0 if none. */
  knows: MEMBERSHIP_ID,
  /** True if the shard is in no cluster. */
  waits: flag,
})

const RECORD = shape({
  format: oneOf(FORMAT),
  cluster: text(128),
  /** The cluster's region, if it has one. A record that an earlier release has stored may lack it. */
  region: optional(text(128)),
  /** Grows with each write. If it ever falls, the store has lost data. */
  writes: COUNT,
  /** `writes` after the newest write of a member. While it grows, the cluster runs. */
  beat: COUNT,
  /** The newest membership that a member has written, and its voters. There are none before the first start. */
  view: MEMBERSHIP_ID,
  voters: listOf(shape({ life: SHARD_ID, name: text(128), address: text(128) }), MAX_VOTERS),
  /** The shards that have written last, the newest one first. */
  writers: listOf(WRITER, MAX_WRITERS),
  /** The newest membership that a waiting shard has saved or read, if the authority has missed or lost that membership. */
  remembered: optional(MEMORY),
  /** The authority's part in the ballot for the membership after `view`. */
  promised: optional(BALLOT),
  accepted: ACCEPTED,
})

const parse = readerOf(RECORD)

/** Returns the record, or why this cluster must not use the text. */
export function readRecord(value: string | undefined, cluster: string, region?: string): AuthorityRecord | string {
  if (value === undefined)
    return { format: FORMAT, cluster, writes: 0, beat: 0, view: { generation: 0, number: 0 }, voters: [], writers: [] }
  const found = parse(parseJson(value))
  if (found === undefined)
    return 'it holds a value that this version of Tickmesh has not written. Use another key, or update this shard'
  if (found.cluster !== cluster) return `it belongs to the cluster "${found.cluster}". Give each cluster its own key`
  // A cluster gets its region in a rolling update, so shards with and without one share the record.
  if (region !== undefined && (found.region ?? region) !== region)
    return `it belongs to the region "${found.region}", but this shard is in "${region}". Give each region its own key, such as ?name=${region} in PostgreSQL`
  return found
}

/** Returns the record with this membership, unless the record already has this membership or a newer one. */
export function withMembership(before: AuthorityRecord, membership: Membership): AuthorityRecord {
  if (compareMemberships(before.view, membership) >= 0) return before
  const voters = membership.members
    .filter((member) => membership.voters.includes(member.life))
    .map(({ life, name, address }) => ({ life, name, address }))
  return { ...before, view: idOf(membership), voters, remembered: undefined, promised: undefined, accepted: undefined }
}

/** Returns the record with the membership that a waiting shard remembers, unless it knows of a newer one. */
export function withSavedMembership(before: AuthorityRecord, memory: SavedMembership | undefined): AuthorityRecord {
  if (memory === undefined || compareMemberships(memory, before.remembered ?? before.view) <= 0) return before
  return { ...before, remembered: memory }
}

/** Returns the record as this shard writes it. A waiting shard may be a stranger, so only a new record gets its `region`. */
export function withWriter(next: AuthorityRecord, writer: Validated<typeof WRITER>, region?: string): AuthorityRecord {
  const others = next.writers.filter((other) => other.life !== writer.life)
  const writers = [writer, ...others].slice(0, MAX_WRITERS)
  const claims = region !== undefined && (!writer.waits || next.writes === 0)
  return {
    ...next,
    ...(claims && { region }),
    writes: writer.write,
    beat: writer.waits ? next.beat : writer.write,
    writers,
  }
}
