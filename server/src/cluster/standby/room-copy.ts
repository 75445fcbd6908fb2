/** A standby's copy of one room. */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { StandbyReplica, TickRecord } from '../../room/match/standby-stream.ts'
import type { CopiedRoom } from './standby-api.ts'
import type { CopyPosition } from './standby-rules.ts'

/**
 * A standby accepts no further ticks while this many wait to be computed. The room's owner then sees that this standby
 * is too slow.
 */
const MAX_WAITING = 2_400

export class RoomCopy implements CopiedRoom, CopyPosition {
  readonly id: string
  readonly owner: ShardId
  readonly epoch: RoomEpoch
  readonly line: number
  readonly replica: StandbyReplica
  /** When the owner last sent something about this room. */
  heardMs: number
  /** When the owner was last asked whether the copy is still needed. */
  askedMs: number
  /** When this shard learned that the room has a newer owner. Infinity: it knows of none. */
  fencedMs = Number.POSITIVE_INFINITY
  replayMs: number
  /**
   * - `incomplete`: it may lack ticks that other standbys have, so the room must not be resumed from it.
   * - `inherited`: it has replaced the complete copy from an earlier owner. It counts like that one, until the fence.
   * - `confirmed`: the owner has said that it is complete.
   */
  standing: 'incomplete' | 'inherited' | 'confirmed' = 'incomplete'
  /** Whether the room is idle, so that its owner sends nothing for a while. */
  isIdle = false

  constructor(
    of: { readonly id: string; readonly owner: ShardId; readonly epoch: RoomEpoch; readonly line: number },
    replica: StandbyReplica,
    nowMs: number,
  ) {
    this.id = of.id
    this.owner = of.owner
    this.epoch = of.epoch
    this.line = of.line
    this.replica = replica
    this.heardMs = nowMs
    this.askedMs = nowMs
    this.replayMs = nowMs
  }

  get tick(): number {
    return this.replica.tick
  }

  get isHolder(): boolean {
    return this.standing !== 'incomplete'
  }

  get isFull(): boolean {
    return this.replica.waiting >= MAX_WAITING
  }

  /** Adds a tick that the owner has sent. Returns false if its data are damaged, or if the copy differs from the room. */
  append(record: TickRecord): boolean {
    if (this.replica.diverged !== undefined) return false
    this.isIdle = record.restsUntil !== undefined
    try {
      this.replica.append(record)
      return true
    } catch {
      return false
    }
  }
}
