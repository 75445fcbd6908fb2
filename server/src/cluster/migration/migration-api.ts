/**
 * Planned migrations: a room goes from its owner to another shard, the target, and players do not notice. The steps:
 *
 * - The target becomes a standby, and gets a live copy of the room.
 * - The room's coordinator reserves an epoch for the target.
 * - Players connect to the target in advance.
 * - The owner waits for `async` functions of the rules. It stops the room after some tick, and asks the target to resume
 *   it. This is the handoff message.
 * - The target continues with the next tick, and reports that; or it refuses.
 *
 * After the handoff message, the old owner may resume the room only if the target has refused or cancelled, and only
 * with a new epoch. If the membership changes first, the coordinator decides which shard resumes.
 *
 * An upgrade is a migration to a shard of another version of the game. That shard cannot be a standby, and players cannot
 * connect to it in advance. Instead, the owner offers it the room's state for a trial, and the handoff message contains
 * the whole state.
 */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { Ownership } from '../ownership/ownership.ts'
import type { Standby } from '../standby/standby.ts'

/** What the owner passes on to the target when it has stopped a room. */
export interface StoppedAt {
  /** The last tick that the owner ran. */
  readonly tick: number
  /** Hash of the room's state after its last tick. */
  readonly hash: number
  /**
   * Players' inputs for later ticks, and other data that the room had received but not used yet. The migration protocol
   * passes these bytes on without reading them.
   */
  readonly late: Uint8Array
  /** Only on the target of an upgrade: the room's level, which has arrived earlier. */
  readonly level?: Uint8Array
  /** True if the target runs another version of the game. `late` is then the room's whole state. */
  readonly isUpgrade?: boolean
}

export type MoveOutcome = 'moved' | 'refused' | 'aborted' | 'unknown'

/** The functions of a shard for migrations to and from other versions of the game. */
export interface UpgradeCallbacks {
  /** On the owner: the room's present state. Undefined if it cannot be sent. */
  stateOf(room: string): Uint8Array | undefined
  /** On the owner: the room's level, which is not part of its state. Undefined if it has none. */
  levelOf?(room: string): Uint8Array | undefined
  /** On the target: tries to convert a state, and returns why that fails. Undefined if it works. */
  problemOf(state: Uint8Array, level?: Uint8Array): string | undefined
  /** On the owner: the target cannot convert the room, which has not stopped. */
  declined(room: string, why: string): void
  /** On the owner: takes no more inputs. Returns `nowMs` once the room has applied all, and else when to ask again. */
  closeInputs(room: string, nowMs: number): number
  /** On the owner: the migration was aborted before the room stopped. */
  openInputs(room: string): void
  /** On the owner: the target at `url` runs the room, so the clients must reload. */
  upgraded(room: string, url: string): void
}

/**
 * The functions of a shard that the migration protocol calls. A function that starts or stops a room must also tell the
 * standby protocol. It need not tell the room's coordinator, because the migration protocol does that.
 */
export interface MigrationCallbacks {
  /** On the owner: tells players to connect to the target in advance. */
  announce(room: string, url: string): void
  /** On the owner: how many players are connected to the room. */
  connected(room: string): number
  /** On the owner: when to stop the room so that players notice it least: `nowMs` if that is now. */
  bestHaltMs(room: string, nowMs?: number): number
  /** On the owner: whether the room must not stop yet, because `async` functions of its rules run. It bounds this time itself. */
  awaitsCalls?(room: string, nowMs: number): boolean
  /** On the owner: whether a migration would have to wait for such functions now. */
  runsCalls?(room: string, nowMs: number): boolean
  /** Whether the room is suspended for a rollback. */
  awaitsRollback?(room: string): boolean
  /** On the owner: stops the room. Returns undefined if the room does not run here. */
  halt(room: string): StoppedAt | undefined
  /** On the owner: the migration has failed after the room was stopped. The room resumes here with a new epoch. */
  goOn(room: string, epoch: RoomEpoch): void
  /** On the owner: the migration was aborted before the room stopped, so players need not connect to the target. */
  calledOff(room: string): void
  /**
   * On the owner: the target runs the room, but has no standby yet, so this shard keeps its copy until `handedOver`.
   * Players who could not connect in advance need not wait for that.
   */
  runsElsewhere?(room: string): void
  /** On the owner: another shard runs the room now. Players who are still connected here are sent to that shard. */
  handedOver(room: string, to: ShardId, url: string, epoch: RoomEpoch): void
  /** On the target: starts or stops accepting players who connect before the migration. */
  expect(room: string, isExpected: boolean): void
  /** On the target: how many players have connected in advance. */
  arrived(room: string): number
  /**
   * On the target: resumes the room after the old owner's last tick, as its owner with this epoch. Returns false if
   * that fails, for example because the state of the copy does not have the expected hash.
   */
  openAt(room: string, epoch: RoomEpoch, stopped: StoppedAt): boolean
  /** Whether clients of a room that has moved still need this shard, as spectators or for a redirect. It then does not leave. */
  isWatched?(): boolean
  /** Without this, the shard neither upgrades rooms nor lets its own be upgraded. */
  upgrades?(): UpgradeCallbacks
  /** Closes a room that was stopped here, and that no shard will resume. */
  close(room: string, why: 'lost-ownership' | 'removed'): void
}

/** What the migration protocol needs from the other protocols. */
export interface MoveParts {
  readonly standby: Pick<Standby, 'addHolder' | 'isHolding' | 'releaseHolder' | 'held'> & {
    /** On the owner: whether the room has a complete standby, or needs none. */
    isHeld(room: string): boolean
  }
  readonly rooms: Pick<Ownership, 'owned' | 'nextEpoch' | 'halted' | 'runs' | 'gave' | 'locate'>
  mayAct(nowMs: number): boolean
}

export interface MoveStatus {
  readonly room: string
  readonly to: ShardId
  /**
   * How far the migration has come.
   * - `holding`: the target is getting its copy
   * - `naming`: the coordinator is reserving an epoch
   * - `gathering`: players connect to the target, or it tries to convert the room for an upgrade
   * - `halted`: the room has stopped, and the handoff message was sent
   * - `opened`: the target runs the room, but has no standby yet
   */
  readonly step: 'holding' | 'naming' | 'gathering' | 'halted' | 'opened'
  readonly sinceMs: number
}

export interface MovesStatus {
  readonly moving: readonly MoveStatus[]
  readonly inLine: number
  /** Number of rooms that were stopped here for a migration, and may run on another shard now. */
  readonly stranded: number
  readonly counts: Readonly<Record<MoveOutcome | 'taken', number>>
}
