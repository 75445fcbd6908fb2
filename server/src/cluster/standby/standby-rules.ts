/**
 * The decisions that make sure that no committed tick is lost when a room's owner dies, as pure functions. A tick is
 * committed when every standby that could be chosen as the next owner has it. The epoch says which owner in a row this
 * is: each new owner of a room has a greater epoch.
 *
 * To check the simulation tests, each function is replaced by a wrong one: the tests must then fail.
 */

import { compareEpochs, isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'

/** A standby's copy of a room, or a tick that an owner has sent for it. */
export interface CopyPosition {
  readonly owner: ShardId
  readonly epoch: RoomEpoch
  /**
   * Sequence number of the keyframe (a full snapshot of the room) from which the copy began. Each owner numbers its
   * keyframes in ascending order.
   */
  readonly line: number
  readonly tick: number
}

/** What an owner knows about one of its room's standbys. */
export interface StandbyState {
  /**
   * `joining`: the standby is getting its copy. `holding`: its copy is complete. `leaving`: the owner has told the
   * standby to delete its copy, but it has not confirmed that yet.
   */
  readonly state: 'joining' | 'holding' | 'leaving'
  /** Whether the standby's copy was ever complete. If so, it may have ticks that no other standby has. */
  readonly wasRequired: boolean
  /** Whether the standby knows that its copy is complete. Only then can it be chosen as the next owner. */
  readonly isKnowing: boolean
  readonly tick: number
}

/**
 * A standby that is less than this behind, in ms, counts as up to date: the missing ticks are probably on their way.
 */
const CAUGHT_UP_MS = 100

export const STANDBY_RULES = {
  /** Whether a standby refuses messages from the owner with this epoch, because it knows of a newer owner. */
  isRefused: (epoch: RoomEpoch, known: RoomEpoch | undefined): boolean =>
    known !== undefined && compareEpochs(epoch, known) < 0,
  /** What a standby does with a tick that an owner has sent. `gap`: an earlier tick is missing. */
  fits: (have: CopyPosition, { owner, epoch, line, tick }: CopyPosition): 'take' | 'have' | 'gap' | 'refuse' => {
    if (owner !== have.owner || !isSameEpoch(epoch, have.epoch) || line !== have.line) return 'refuse'
    if (tick === have.tick + 1) return 'take'
    return tick <= have.tick ? 'have' : 'gap'
  },
  /**
   * Whether a standby may delete its copy when an owner tells it to. A message about an earlier keyframe than the
   * copy's is out of date.
   */
  mayDrop: (have: CopyPosition, { owner, epoch, line }: Omit<CopyPosition, 'tick'>): boolean =>
    owner === have.owner && isSameEpoch(epoch, have.epoch) && line >= have.line,
  /** Whether a standby may resume the room from its copy, as the owner with this epoch. */
  mayTakeOver: (have: CopyPosition, epoch: RoomEpoch): boolean => compareEpochs(epoch, have.epoch) > 0,
  /** Whether an owner accepts a standby's answer. Answers about earlier keyframes than the newest are out of date. */
  counts: (line: number, current: number): boolean => line === current,
  /**
   * Whether the owner waits for this standby before it commits a tick. It also waits for a standby that is leaving, because
   * that standby can become the next owner until it confirms that its copy is deleted.
   */
  isRequired: ({ state, wasRequired }: StandbyState): boolean =>
    state === 'holding' || (state === 'leaving' && wasRequired),
  /** Returns the newest tick that all these standbys have. Infinity if there are none. */
  heldTick: (required: readonly StandbyState[]): number => {
    let min = Number.POSITIVE_INFINITY
    for (const { tick } of required) if (tick < min) min = tick
    return min
  },
  /**
   * Whether further ticks may be committed. Only a copy that is known to be complete can be resumed. After a change
   * of owner, all other shards must first have deleted their older copies (`isFenced`), which lack the newest ticks.
   */
  maySayHeld: (required: readonly StandbyState[], isFenced: boolean): boolean =>
    isFenced && required.some(({ isKnowing }) => isKnowing),
  /**
   * Whether a standby's copy may count as complete. From then on, a tick is committed only when this standby has it,
   * too. `heldTick` is the newest committed tick. Infinity: the room needed no standby until now.
   */
  mayRequire: ({ tick, newest, heldTick: committedTick, lagMs }: Progress): boolean => {
    if (committedTick !== Number.POSITIVE_INFINITY && tick < committedTick) return false
    return tick >= newest || lagMs < CAUGHT_UP_MS
  },
  /**
   * Whether an owner may tell a standby to delete its copy. If the copy was ever complete, at least `wanted` other
   * standbys must have complete copies. A standby that cannot keep its copy (`unfit`) may always delete it.
   */
  mayLeave: ({ wasRequired, others, wanted, unfit }: Leaving): boolean => !wasRequired || unfit || others >= wanted,
}

interface Progress {
  readonly tick: number
  readonly newest: number
  readonly heldTick: number
  readonly lagMs: number
}

interface Leaving {
  readonly wasRequired: boolean
  readonly others: number
  readonly wanted: number
  readonly unfit: boolean
}

export type StandbyRules = Readonly<typeof STANDBY_RULES>
