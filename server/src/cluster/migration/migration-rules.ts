/**
 * The decisions that make migrations of rooms safe, as pure functions: a moved room runs on only one shard, and loses no
 * tick that players have seen as final. Each new owner of a room gets an epoch, a number that is greater than that of
 * the owner before.
 *
 * Tests replace one function at a time by a wrong one, and check that the fault is found.
 */

import { compareEpochs, compareMemberships, isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'

/**
 * How the target of a migration answers the handoff message, in which the old owner says that it has stopped the room. Until
 * the membership changes, the target gives the same answer each time the message is repeated.
 */
export type HandoffAnswer = 'opened' | 'refused' | 'cancelled'

/** What the target knows when the old owner asks it to resume the room (the handoff message). */
export interface HandoffFacts {
  /** The old owner's epoch, according to the message. */
  readonly epoch: RoomEpoch
  /** The last tick that the old owner ran, according to the message. */
  readonly tick: number
  /** The target's copy of the room, if it has one. */
  readonly held: { readonly epoch: RoomEpoch; readonly tick: number } | undefined
  /** How the target has answered this migration before. Undefined if it has not. */
  readonly answered: HandoffAnswer | undefined
  readonly mayAct: boolean
}

export const MOVE_RULES = {
  /** Whether to process a message. A change of membership makes all earlier agreements about migrations void. */
  acceptsMembership: (installed: MembershipId, sent: MembershipId): boolean =>
    compareMemberships(installed, sent) === 0,
  /** What the target does when the old owner asks it to resume the room. `wait`: its copy still lacks ticks. */
  mayOpen({ epoch, tick, held: copy, answered, mayAct }: HandoffFacts): 'open' | 'wait' | 'refuse' {
    if (answered !== undefined || !mayAct || copy === undefined) return 'refuse'
    // If the copy comes from another owner, its state may differ.
    if (!isSameEpoch(copy.epoch, epoch) || copy.tick > tick) return 'refuse'
    return copy.tick < tick ? 'wait' : 'open'
  },
  /**
   * The old owner wants to cancel the migration. An answer that the target has given already stays the same. After the
   * answer `cancelled`, the target must never start the room because of that move.
   */
  answerToCancel: (answered: HandoffAnswer | undefined): HandoffAnswer => answered ?? 'cancelled',
  /** Whether the old owner may ask for a new epoch, and resume the room itself after the handoff message. */
  mayGoOn: (answer: HandoffAnswer | undefined, mayAct: boolean): boolean =>
    mayAct && (answer === 'refused' || answer === 'cancelled'),
  /**
   * The epoch with which the old owner resumes the room after a failed migration. Undefined if it must not resume. The
   * epoch must be greater than the target's (`next`), so that all shards ignore the target's messages about the room.
   */
  epochToGoOn: (
    { next }: { readonly epoch: RoomEpoch; readonly next: RoomEpoch },
    given: RoomEpoch,
  ): RoomEpoch | undefined => (compareEpochs(given, next) > 0 ? given : undefined),
  /**
   * Whether the old owner may delete its copy as soon as the target runs the room. If the target has no standby yet,
   * but needs a standby, the old owner's copy is the only backup, and is kept for a limited time.
   */
  mayForget: (hasStandby: boolean): boolean => hasStandby,
}

export type MoveRules = Readonly<typeof MOVE_RULES>

/** Time limits for the steps of a migration, and intervals for checks and repeated messages, in ms. */
export const MOVE_TIMES = {
  /** How long the target may take to get a complete copy of the room. */
  holdingMs: 10_000,
  /** How long the coordinator may take to reserve an epoch for the target. */
  namingMs: 3_000,
  /** How long players have to connect to the target in advance. The others are sent to the target after the migration. */
  gatheringMs: 1_500,
  /** When everything is ready, how long to wait for the best moment to stop the room. */
  haltingMs: 100,
  /** How long the target of an upgrade may take to try the room's state, and when the owner offers it again. */
  offerMs: 5_000,
  offerAgainMs: 1_000,
  /** Before an upgrade, the room waits up to a second for the last inputs, and runs up to another second to apply them. */
  lastInputsMs: 2_200,
  /** If the target has not answered the handoff message after this time, the old owner asks it to cancel the migration. */
  answerMs: 1_000,
  /** The handoff message may arrive before the data of the room's last ticks. The target waits this long for them. */
  waitMs: 500,
  /** After the migration, the old owner keeps its copy until the target has a standby, but no longer than this. */
  openedMs: 5_000,
  /** If the target hears nothing of the migration for this long, it stops accepting players in advance. */
  expectMs: 3_000,
  /** How often the old owner checks whether a migration can go on. */
  lookMs: 20,
  /** The first and the longest delay before an unanswered message is repeated. */
  retryMs: 50,
  maxRetryMs: 400,
  /** How often the old owner asks which shard runs a room, if the membership changed while the room was stopped. */
  askMs: 500,
}

export type MoveTimes = Readonly<typeof MOVE_TIMES>
