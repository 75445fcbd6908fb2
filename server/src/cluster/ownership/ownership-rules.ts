/**
 * The decisions that keep a room from having two owners, as pure functions. Each new owner of a room gets a greater
 * epoch than the owner before. An epoch is a triple: cluster generation, membership number, and a counter.
 *
 * Tests replace one function at a time by a wrong one, and check that the simulation finds the fault.
 */

import { compareEpochs, compareMemberships, isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { chooseCopy } from '../../journal/choose-copy.ts'

/** What a room's coordinator knows when it has to decide. */
export interface CoordinatorKnowledge {
  /** Every member of the cluster has reported the rooms that it runs. */
  readonly claimsComplete: boolean
  /** Until this time, on the local clock, shards that were removed may still have a lease and run their rooms. */
  readonly takeoverFromMs: number
  /** The coordinator has a valid lease now. */
  readonly mayAct: boolean
  readonly nowMs: number
}

/** A shard with a copy of a room. The copy has all ticks up to `tick`, and comes from the owner with this epoch. */
export interface StandbyCandidate {
  /** The standby's shard id. */
  readonly life: ShardId
  readonly epoch: RoomEpoch
  readonly tick: number
  /** @internal */
  readonly mayBeStale?: boolean | undefined
  /** @internal */
  readonly isOwnerless?: boolean | undefined
  /** @internal */
  readonly match?: number | undefined
  /** @internal */
  readonly isJournal?: boolean | undefined
}

/**
 * The coordinator has reserved this epoch for the room's next owner, the shard `to`. That shard has not reported yet
 * that it runs the room.
 */
export interface ReservedEpoch {
  readonly asker: ShardId
  readonly to: ShardId
  readonly epoch: RoomEpoch
}

/** A coordinator has assigned a room to this shard. */
interface AssignmentFacts {
  readonly epoch: RoomEpoch
  readonly installed: MembershipId
  /** Assignments with a lower `epoch.k` are settled, and need no answer. */
  readonly settled: number
  /** Whether this shard has answered the assignment already. */
  readonly seen: boolean
  /** The sender is the room's coordinator. */
  readonly isFromHome: boolean
  /** This shard has a lease. */
  readonly mayAct: boolean
}

/** The epochs of the newest copy, of the present owner and of the owner with which the room has ended. */
interface RoomEpochs {
  readonly held: RoomEpoch
  readonly run: RoomEpoch | undefined
  readonly over: RoomEpoch | undefined
}

/** The shard `asker` wants to reserve an epoch for the room's next owner. */
interface ReassignmentFacts {
  /** What the coordinator knows. */
  readonly home: CoordinatorKnowledge
  readonly asker: ShardId
  /** The epoch with which the asker runs the room. */
  readonly under: RoomEpoch
  readonly owner: { readonly owner: ShardId; readonly epoch: RoomEpoch } | undefined
  readonly toIsMember: boolean
  readonly before: ReservedEpoch | undefined
}

export const ROOM_RULES = {
  /**
   * Whether to process a message from another shard. With different memberships, the two may disagree about who
   * coordinates the room. A shard that needs an answer repeats its message.
   */
  acceptsMembership: (installed: MembershipId, sent: MembershipId): boolean =>
    compareMemberships(installed, sent) === 0,
  /**
   * Whether a coordinator may give a room an owner, or say that the room does not exist. No other shard may run the
   * room then. Without a lease, the coordinator may have been removed, and another shard may be the coordinator.
   */
  mayAssignOwner: ({ claimsComplete, takeoverFromMs, mayAct, nowMs }: CoordinatorKnowledge): boolean =>
    claimsComplete && mayAct && nowMs >= takeoverFromMs,
  /** Whether a coordinator may say which shard runs a room. Without a lease, the room may have another owner by now. */
  mayReportOwner: ({ mayAct }: CoordinatorKnowledge): boolean => mayAct,
  /** `issued`: how many epochs this coordinator has given out since the membership changed, including the new epoch. */
  nextEpoch: ({ generation, number }: MembershipId, issued: number): RoomEpoch => ({
    generation,
    view: number,
    k: issued,
  }),
  /** Whether a shard may start a room that a coordinator has assigned to it. */
  mayOpen: ({ epoch, installed, settled, seen, isFromHome, mayAct }: AssignmentFacts): boolean =>
    epoch.generation === installed.generation &&
    epoch.view === installed.number &&
    epoch.k >= settled &&
    !seen &&
    isFromHome &&
    mayAct,
  /** Whether an owner must close its room, because another owner has a greater epoch. */
  isSuperseded: (mine: RoomEpoch, other: RoomEpoch): boolean => compareEpochs(mine, other) < 0,
  /** Whether a room needs a new owner. An owner or an end that is older than the newest copy does not count. */
  needsNewOwner: ({ held: copy, run, over }: RoomEpochs): boolean =>
    (run === undefined || compareEpochs(run, copy) < 0) && (over === undefined || compareEpochs(over, copy) < 0),
  /**
   * Picks the best copy of a room: the one from the latest owner, and of several such copies the one with the latest
   * tick. If copies are equally good, the first in the list is taken.
   */
  bestStandby(standbys: readonly StandbyCandidate[]): StandbyCandidate | undefined {
    return chooseCopy(standbys)
  },
  /**
   * Whether a shard reports a room as running after a change of membership. A room that was stopped for a migration is
   * reported as a copy instead, so that any shard with a copy can be chosen to resume it.
   */
  claimsAsRunning: ({ halted }: { readonly halted: boolean }): boolean => !halted,
  /**
   * Whether a coordinator may reserve an epoch for a room's next owner. Only the present owner may ask for it, and only
   * the shard that asked for the last one may replace it. Without all reports, there may be a newer owner.
   */
  mayReassign: ({ home, asker, under, owner, toIsMember, before }: ReassignmentFacts): boolean =>
    home.claimsComplete &&
    home.mayAct &&
    toIsMember &&
    owner?.owner === asker &&
    isSameEpoch(owner.epoch, under) &&
    (before === undefined || before.asker === asker),
  /** Whether a shard becomes the room's registered owner when it reports that it runs the room after a migration. */
  mayRegister: (from: ShardId, epoch: RoomEpoch, reserved: ReservedEpoch | undefined): boolean =>
    reserved?.to === from && isSameEpoch(reserved.epoch, epoch),
}

export type RoomRules = Readonly<typeof ROOM_RULES>

/** Explains to people why a coordinator cannot answer now. */
export function whyUndecided({ claimsComplete, mayAct, nowMs, takeoverFromMs }: CoordinatorKnowledge): string {
  if (!mayAct) return 'the coordinator of the room has no lease'
  if (!claimsComplete) return 'the coordinator of the room still waits for reports from other shards'
  return nowMs < takeoverFromMs
    ? 'a removed shard may still run the room until its lease ends'
    : 'the coordinator of the room cannot decide now'
}
