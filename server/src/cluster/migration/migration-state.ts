/**
 * Everything that a shard remembers about migrations of rooms, as plain data. Tests copy it, so that they can return to an
 * earlier state.
 */

import type { Membership, RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { MigrationCallbacks, MoveOutcome, MoveParts, MoveStatus, StoppedAt } from './migration-api.ts'
import type { MigrationMessageBody, MigrationMessageOf } from './migration-messages.ts'
import type { HandoffAnswer, MoveRules, MoveTimes } from './migration-rules.ts'

export interface OutgoingMigration extends MoveStatus {
  /** The address at which clients reach the target. */
  readonly url: string
  /** The epoch with which this shard runs the room. */
  readonly epoch: RoomEpoch
  readonly isUpgrade: boolean
  step: MoveStatus['step']
  sinceMs: number
  /** When the time limit of the present step ends. */
  limitMs: number
  dueMs: number
  /** When to send the request of the present step, or to repeat it. */
  sendMs: number
  retryMs: number
  /** The epoch with which the target may run the room. Undefined until the coordinator has reserved it. */
  next: RoomEpoch | undefined
  /** Id of the open request to the room's coordinator. 0 if no request is open. */
  question: number
  /** An unused epoch from the coordinator, for the target, or for this shard if the migration fails. */
  given: RoomEpoch | undefined
  /** When to stop the room even if a better moment would come later. Infinity until everything is ready. */
  haltByMs: number
  stoppedAt: StoppedAt | undefined
  /** How many players have connected to the target, according to its last report. */
  arrived: number
  announced: boolean
  /** In an upgrade: how many bytes of the room's level the target has. */
  levelBytes: number
  /** When the target last reported that it accepts players. */
  heardMs: number
  answer: HandoffAnswer | undefined
  readonly done: (outcome: MoveOutcome) => void
}

/**
 * A room that this shard had stopped for a migration when the membership changed. The room's coordinator decides which shard
 * resumes it.
 */
export interface StrandedRoom {
  readonly epoch: RoomEpoch
  dueMs: number
  /** Id of the open request in which this shard asks which shard runs the room. 0 if no request is open. */
  question: number
  /** How many times in a row this shard was told that no shard runs the room. */
  nowhere: number
}

/** A room that another shard wants to move to this shard, which accepts the room's players until `dueMs`. */
interface Expected {
  readonly next: RoomEpoch
  readonly dueMs: number
}

/** The latest request to resume a room after a migration, and how this shard answered it. */
interface Answered {
  readonly next: RoomEpoch
  readonly answer: HandoffAnswer
}

export type Handoff = MigrationMessageOf<'word'>

/** A request to resume a room, which arrived before the data of the room's last ticks, and waits for them. */
interface Early {
  readonly from: ShardId
  readonly handoff: Handoff
  readonly limitMs: number
  dueMs: number
}

export interface QueuedMigration {
  readonly room: string
  readonly to: ShardId
  /** Whether the target runs another version of the game. */
  readonly isUpgrade: boolean
  readonly done: (outcome: MoveOutcome) => void
}

export class MigrationState {
  membership: Membership | undefined
  /** Id of the latest request to a coordinator. Each new request gets the next id. */
  questions = 0
  readonly outgoing = new Map<string, OutgoingMigration>()
  /** Moves that wait until earlier ones have finished. */
  readonly line: QueuedMigration[] = []
  readonly stranded = new Map<string, StrandedRoom>()
  readonly expected = new Map<string, Expected>()
  /** Cleared when the membership changes, because these requests are then void. */
  readonly answered = new Map<string, Answered>()
  readonly early = new Map<string, Early>()
}

export interface MigrationContext {
  readonly shardId: ShardId
  readonly memory: MigrationState
  readonly callbacks: MigrationCallbacks
  readonly parts: MoveParts
  readonly rules: MoveRules
  readonly times: MoveTimes
  /** Sends a message, and adds the id of this shard's membership to it. */
  send(to: ShardId, body: MigrationMessageBody): void
}
