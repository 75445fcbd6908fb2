/**
 * The messages between the lobbies of two shards, and their parser. A message seldom has more than 48 kB. The parser
 * accepts only messages whose fields all have the right form.
 */
import {
  flag,
  kindsOf,
  listOf,
  oneOf,
  optional,
  readerOf,
  record,
  shape,
  type Validated,
  where,
} from '@tickmesh/shared/internal'
import { COUNT, MEMBERSHIP_ID, SHARD_ID, text, whole } from '../../core/message-field-validators.ts'
import type { StampedLine } from './chat.ts'
import type { DotEntry } from './crdt/dot-store.ts'
import { LEAVES } from './crdt/merkle-tree.ts'
import { DOT, DOTS, KEY, MAX_ITEMS, OPERATION, STAMP, STORE, TEXT, VALUE } from './crdt/operation.ts'
import type { MapDigest } from './crdt/replicated-shard-entries.ts'
import type { MapChunk, MapEntry } from './crdt/shard-entries.ts'

export type LobbyMessage = Validated<typeof MESSAGE>
export type DigestMessage = Extract<LobbyMessage, { readonly type: 'digest' }>
export type DeltaMessage = Extract<LobbyMessage, { readonly type: 'delta' }>
export type FullStateMessage = Extract<LobbyMessage, { readonly type: 'whole' }>
export type RepairMessage = Extract<LobbyMessage, { readonly type: 'mend' }>
export type KnownDigest = Validated<typeof KNOWN_DIGEST>

/** The most operations in `KnownDigest.waiting`. */
export const MAX_WAITING = 64

const ROOT = text(16)
const MAP_ENTRIES = listOf(record<MapEntry>({ key: KEY, sequence: COUNT, value: VALUE }), MAX_ITEMS)
const MAP_CHUNK = where(
  record<MapChunk>({
    life: SHARD_ID,
    from: COUNT,
    upTo: COUNT,
    target: COUNT,
    asOf: COUNT,
    reset: flag,
    entries: MAP_ENTRIES,
  }),
  isInOrder,
)

/**
 * Tells which operations of one shard the sender has. An operation is a change to data that all shards may write, such
 * as settings and chat. Each shard numbers its own operations from 1.
 */
const KNOWN_DIGEST = shape({
  life: SHARD_ID,
  /** The sequence number of the last operation of the shard `life` that the sender has applied. */
  counter: COUNT,
  /**
   * Only for a removed shard: the sequence numbers of operations that the sender has received, but cannot apply yet,
   * because earlier ones are missing. At most `MAX_WAITING`.
   */
  waiting: listOf(COUNT, MAX_WAITING),
  /** Whether the sender still has data from the shard `life`. Always true if that shard is a member. */
  used: flag,
})

const MESSAGE = kindsOf('type', {
  /** Tells another shard which data the sender has. It also acknowledges a `delta` message. */
  digest: {
    view: MEMBERSHIP_ID,
    /**
     * Which answer the sender wants.
     * - `both`: the changes that the sender lacks, and a digest from the receiver
     * - `mine`: only the changes that the sender lacks
     * - `whole`: a complete copy of the shared data
     * - `nothing`: no answer
     */
    asks: oneOf('both', 'mine', 'whole', 'nothing'),
    maps: listOf(record<MapDigest>({ life: SHARD_ID, version: COUNT, asOf: COUNT, root: ROOT }), MAX_ITEMS),
    held: listOf(KNOWN_DIGEST, MAX_ITEMS),
    /**
     * A hash of the sender's settings, bans, parties and chat lines. It is empty while the sender waits for missing
     * operations.
     */
    root: ROOT,
    /** True while the sender receives a `whole` copy, and so needs no other. */
    loading: optional(flag),
  },
  delta: {
    maps: listOf(MAP_CHUNK, MAX_ITEMS),
    operations: listOf(OPERATION, MAX_ITEMS),
    /**
     * Which answer the sender wants.
     * - `push`: a digest only if the receiver lacks earlier changes
     * - `more`: a digest, so that the sender can send the rest
     * - `end`: a digest, as acknowledgement
     */
    goal: oneOf('push', 'more', 'end'),
  },
  /** One part of a copy of all settings, bans, parties and chat lines. The parts are sent in order. */
  whole: {
    view: MEMBERSHIP_ID,
    id: COUNT,
    part: COUNT,
    parts: COUNT,
    vector: DOTS,
    entries: listOf(record<DotEntry>({ store: STORE, dot: DOT, stamp: STAMP, key: KEY, value: VALUE }), MAX_ITEMS),
    lines: listOf(
      record<StampedLine>({
        id: text(40),
        key: optional(KEY),
        channel: KEY,
        from: KEY,
        text: TEXT,
        atMs: COUNT,
        stamp: STAMP,
      }),
      MAX_ITEMS,
    ),
  },
  /**
   * Asks a shard to repair the sender's copy of its entries. The entries are divided into buckets. `leaves` has their
   * hashes, which show the receiver where the copy is wrong.
   */
  mend: { version: COUNT, leaves: where(listOf(COUNT, LEAVES * 2), ({ length }) => length === LEAVES * 2) },
  /** The answer to `mend`: the correct entries of the buckets that were wrong, as far as they fit into one message. */
  mended: { version: COUNT, buckets: listOf(whole(0, LEAVES - 1), LEAVES), entries: MAP_ENTRIES },
})

/**
 * Returns undefined for anything that is not a valid message, such as one from an incompatible version.
 *
 * Fields that this version does not know are lost, and no hash covers them. So later versions must put new data into
 * `value`, which every version keeps, passes on and hashes as it is.
 */
export const parseLobbyMessage = readerOf(
  where(MESSAGE, (message) => message.type !== 'whole' || message.part < message.parts),
)

function isInOrder({ from, upTo, target, entries }: MapChunk): boolean {
  let last = from
  for (const { sequence } of entries) {
    if (sequence <= last) return false
    last = sequence
  }
  return last <= upTo && upTo <= target
}
