/** What the encoder reads to encode a snapshot. One object is reused for all snapshots. */

import type {
  BodyInput,
  BodyPart,
  CollectionBlockStore,
  EventLog,
  EventSource,
  SnapshotSource,
  World,
} from '@tickmesh/shared/internal'
import type { Interest } from '../../interest/interest.ts'
import type { MissedEvents } from './missed-events.ts'
import type { LifetimeLists } from './player-lifetimes.ts'

export interface ReplicationSources {
  readonly history: SnapshotSource
  /** The held buttons and directions of all players in past ticks. */
  readonly held: SnapshotSource
  readonly events: EventLog
  /** Has the room's level and blocks. */
  readonly world: Pick<World, 'game' | 'level' | 'blocks'>
  /** Selects the part of the world that each client gets. Undefined: all clients get the whole world. */
  readonly interest?: Interest | undefined
  readonly lifetimes: LifetimeLists
  /** Undefined for spectators, who predict no events. */
  readonly missed?: MissedEvents
}

export class EncoderInput implements BodyInput {
  baseline: Int32Array | undefined
  earlier: Int32Array | undefined
  baselineTick = -1
  current: Int32Array = new Int32Array(0)
  tick = 0
  level: object | undefined
  plainTypes: Uint8Array
  readonly events: EventSource
  readonly part: BodyPart | undefined
  readonly blocks: CollectionBlockStore | undefined
  private readonly held: SnapshotSource

  constructor({ held, events, interest, world }: ReplicationSources, plainTypes: Uint8Array) {
    this.held = held
    this.blocks = world.blocks
    this.events = interest?.events ?? events
    this.part = interest?.part
    this.plainTypes = plainTypes
  }

  heldAt(tick: number): Int32Array | undefined {
    return this.held.find(tick)
  }
}
