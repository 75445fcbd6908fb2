/**
 * The messages between a room's owner and the shard to which the room moves (the target), and their parser. Each
 * message names the sender's version of the membership. A shard with another version ignores the
 * message. The owner repeats messages until they are answered, except `off`. The target only answers.
 */
import { flag, is, kindsOf, MAX_LEVEL_BYTES, oneOf, optional, type Validated } from '@tickmesh/shared/internal'
import type { MembershipId } from '../../core/membership-id.ts'
import { bytes, COUNT, EPOCH, ROOM_ID, readerWithMembership, text, whole } from '../../core/message-field-validators.ts'
import { MAX_HANDOFF_BYTES } from '../../room/players/migration-inputs.ts'

export type MigrationMessage = { readonly view: MembershipId } & MigrationMessageBody

/** A message without the membership. The sender's membership is added when it is sent. */
export type MigrationMessageBody = Validated<typeof BODY>
export type MigrationMessageOf<Kind extends MigrationMessageBody['t']> = Extract<
  MigrationMessageBody,
  { readonly t: Kind }
>

export const MAX_WHY = 1_000
export const MIGRATION_FRAGMENT_BYTES = 256 * 1024
const STATE = bytes(MAX_HANDOFF_BYTES)
/** Identifies a migration by the room, and the epoch with which the target may run the room. */
const MOVE = { room: ROOM_ID, next: EPOCH }
const HASH = is((value): value is number => Number.isSafeInteger(value))

const BODY = kindsOf('t', {
  /**
   * To the target: accept players of this room, who will connect before it moves. `epoch` is the epoch
   * of the present owner.
   */
  prepare: { ...MOVE, epoch: EPOCH },
  /** From the target: it accepts players, and this many have connected. */
  arrived: { ...MOVE, players: COUNT },
  /**
   * To a target of another version, instead of `prepare`: try to convert this state of the room. The answer is `arrived`
   * or `declined`. Only shards that say by gossip that they take upgrades get this message.
   */
  offer: { ...MOVE, state: STATE },
  declined: { ...MOVE, why: text(MAX_WHY) },
  /** Before `offer`, if the room has a level: a piece of it. The answer is `got`, with the bytes that the target has in all. */
  level: { ...MOVE, size: whole(1, MAX_LEVEL_BYTES), offset: COUNT, bytes: bytes(MIGRATION_FRAGMENT_BYTES) },
  got: { ...MOVE, bytes: COUNT },
  /** To the target: the migration is aborted, so no players will come. */
  off: MOVE,
  /**
   * The handoff message, to the target: the owner has stopped the room after `tick`, so continue it.
   * - `epoch`: the old owner's epoch, with which it never runs the room again
   * - `hash`: a hash of the room's state
   * - `late`: inputs and other data for later ticks, or the whole state if `isUpgrade` is true
   */
  word: { ...MOVE, epoch: EPOCH, tick: COUNT, hash: HASH, late: STATE, isUpgrade: optional(flag) },
  /** To the target: the migration is cancelled, unless you run the room already. */
  cancel: MOVE,
  /** Asks the new owner whether the room has a standby yet. */
  ask: MOVE,
  /**
   * From the target: whether it runs the room. This answers `word`, `cancel` and `ask`. If `isHeld` is true, the old
   * owner need not keep its copy any more.
   */
  answer: { ...MOVE, answer: oneOf('opened', 'refused', 'cancelled'), isHeld: flag },
})

/** Returns undefined for anything that is not a valid message, such as one from an incompatible version. */
export const parseMigrationMessage = readerWithMembership(BODY)
