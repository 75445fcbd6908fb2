/** What a room sends to its standbys, so that they can continue it. Types only. */

/** The result of one tick, or all ticks that an idle room has skipped. The byte arrays are not changed later, so the receiver may keep them. */
export interface TickRecord {
  readonly tick: number
  /** What happened in the simulation, as written by `JournalStream`. Journals of earlier releases may have inputs instead. */
  readonly journal: Uint8Array
  /** What else has changed: players, timers, effects and so on, as returned by `packNotes`. Empty if nothing has. */
  readonly session: Uint8Array
  /** True if the room got its level, or its saved world, just before this tick. Earlier keyframes lack it, so a new one must replace them. */
  readonly hasNewLevel?: boolean
  /** Only in the record of an idle period: how many ticks it stands for. `tick` is the last of them. */
  readonly stillTicks?: number | undefined
  /** Only if the room is idle after this record: the next tick that is sure to run. */
  readonly restsUntil?: number | undefined
  /** True if no output waits for this tick. It may then share a message, and its acknowledgement, with the next one. */
  readonly mayWait?: boolean
}

/** Everything that another shard needs to continue the room after `tick`. */
export interface Keyframe {
  readonly tick: number
  /** What never changes in this room, such as its game and seeds: a packed `StandbyHead`. */
  readonly about: Uint8Array
  /** The world and its latest snapshots, as returned by `JournalStream.keyframe`. */
  readonly journal: Uint8Array
  /** All players, timers, effects and so on, as returned by `packNotes`. */
  readonly session: Uint8Array
  /** The room's level, packed. Left out if the game has none, or if `onCreate` has not set it yet. */
  readonly level?: Uint8Array
}

/**
 * What a keyframe is written for. After a restart or an upgrade, another version of the game may read it, so these keyframes
 * include the description of the game. Keyframes for an upgrade have no past snapshots.
 */
export type KeyframeUse = 'for-standby' | 'for-restart' | 'for-upgrade'

export interface StandbyStream {
  /** The newest tick that all standbys have. Infinity: there is no standby to wait for. */
  readonly heldTick: number
  /** The addresses at which clients can reach the standbys, best first. Each change replaces the whole list. */
  readonly urls: readonly string[]
  /** True if all standbys can follow a room that is idle. */
  readonly mayRest?: boolean
  /** @internal True if no journal or standby gets the records. */
  readonly isUncopied?: boolean
  /** @internal Who finishes the work of an ended match if the server stops now. */
  readonly heir?: 'journal' | 'standbys' | undefined
  append(record: TickRecord): void
  /**
   * Takes an ordinary tick in place of `append`, so that it needs no record. Only the first `length` bytes of `journal`
   * count, and the next tick overwrites them. Returns false if the stream needs a record after all.
   */
  copy?(tick: number, journal: Uint8Array, length: number, session: Uint8Array): boolean
  /**
   * @internal Offers a tick that has changed only the world. Returns true if the stream takes it without a record. It then
   * calls `StandbyBackup.recordDeferred` before it writes.
   */
  defer?(tick: number): boolean
  /** @internal Takes a record for ticks that were deferred, as `copy` does. */
  copyDeferred?(journal: Uint8Array, length: number): void
}

/** A room's copy on a standby, which applies the states that the owner sends. */
export interface StandbyReplica {
  /** The newest tick that has arrived, whether it is computed yet or not. */
  readonly tick: number
  readonly waiting: number
  /** Stores the next tick without computing it. After an error, the standby asks for a complete copy (a keyframe). */
  append(record: TickRecord): void
  /** Computes stored ticks, for about `maxMs` milliseconds at most. If `maxMs` is infinite, computes all of them. */
  replay(maxMs: number): void
  /** The first tick since the last keyframe whose hash differs from the owner's. Undefined: none does. */
  readonly diverged: number | undefined
  close(): void
}
