/** What the dispatcher knows of an effect, and of the source that keeps it: a room's table, or an outbox's claimed rows. */
import type { Log } from '../../log/log-line.ts'
import type { ParkReason } from '../../store/outbox-api.ts'
import type { Effect } from '../api/side-effect-api.ts'
import type { Answering } from './answering-calls.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

export interface Entry extends Pick<PendingEffect, 'id' | 'name' | 'data' | 'key' | 'version'> {
  /** The room that has queued the effect. */
  readonly room: string
  /** Whether it comes from a copy or an outbox, so that it may be older than effects that were here before it. */
  readonly isInherited: boolean
  /** Set if the effect must not run until an operator says so. Copies do not keep this. */
  readonly parkedBecause?: ParkReason | undefined
  /** True if it is known not to have crashed a process, or an operator has retried it since. */
  readonly isBlameless?: boolean
  running: boolean
  failures: number
  /** When the next attempt is due. */
  dueMs: number
}

/** After `failed`, the entry has the time of its next attempt. */
export type Outcome =
  | { readonly is: 'done'; readonly result: unknown }
  | { readonly is: 'failed'; readonly problem: string }
  | { readonly is: 'parked' }

export interface EffectSource<Kept extends Entry> {
  readonly log: Log
  nowMs(): number
  /** Whether no match runs that the effects belong to. Their calls then have a time limit. */
  hasEnded(): boolean
  /** Whether the source still takes the outcome of this entry's call. */
  awaits(entry: Kept): boolean
  call(entry: Kept, effect: Effect): unknown
  /** Stands in for the call. If it rejects, it is tried again like any other. */
  park(entry: Kept, why: ParkReason): Promise<void> | void
  settled(entry: Kept, outcome: Outcome): void
}

export interface RoomEntry extends Entry, PendingEffect {
  readonly table: RoomSource
  /** Higher for newer effects with a key. */
  readonly rank: number
  readonly bytes: number
  /** When this room has got the effect. */
  readonly queuedMs: number
  /** The account of the player whose `onLeave` has queued the effect. */
  account?: string | undefined
  /** Set while another part waits for the effect's result, and copies the effect. */
  answering?: Answering | undefined
  /** True once a newer effect with its name and key is final. */
  isSuperseded?: boolean
  /** True once a save has begun that puts it into the outbox. */
  isInSave?: boolean
  /** True once it is done, or replaced. */
  isFinished?: boolean
}

/** A room's effects share their keys with those of other rooms, which may therefore hurry and replace them. */
export interface RoomSource extends EffectSource<RoomEntry> {
  /** A room that waits for a rollback runs no effect, so no one waits for its keys. */
  isHeld(): boolean
  hurry(key: string): void
  finish(entry: RoomEntry): void
  dropFromCopies(entry: RoomEntry): void
}
