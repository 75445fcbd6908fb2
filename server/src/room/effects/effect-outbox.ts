/** What rooms need of the database's outbox. `features/outbox` implements it, so only a server with a database loads that. */
import type { KeyedEffect, OutboxEffect, ParkReason } from '../../store/outbox-api.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

export interface EndedEffect extends PendingEffect {
  /** Whether the effect comes from the copy that its room has resumed from. */
  readonly isInherited: boolean
  /** The account of the player whose `onLeave` has queued the effect. */
  account?: string | undefined
  /** Set if the effect must not run until an operator says so. Copies do not keep this. */
  readonly parkedBecause?: ParkReason | undefined
  running: boolean
  failures: number
  /** When the next attempt is due. */
  dueMs: number
  /** True once a newer effect with its name and key is final. */
  isSuperseded?: boolean
  /** True once it is done, or replaced. */
  isFinished?: boolean
}

/** The effects of a room that has ended, or of the players who have left a running one. */
export interface EndedEffects {
  readonly game: string
  readonly room: string
  /** Those that the queue keeps, oldest first. */
  pending(): readonly EndedEffect[]
  /** Undefined for an effect that may run. */
  whyParked(effect: EndedEffect): ParkReason | undefined
  /** The newest tick whose effects may run. */
  committedTick(): number
  /** Whether the room's last save has yet to be answered. */
  isSaving(): boolean
  /** Forgets an effect that the outbox has. */
  release(id: string): void
}

/** Moves `EndedEffects` into the outbox. */
export interface EffectHandover {
  /** False if the database has no outbox, or ends with this process. The room then keeps its effects. */
  readonly isPossible: boolean
  /** True while there are effects, and the database has yet to show that it has an outbox. */
  readonly isUndecided: boolean
  /** Call this when their save begins. Returns the rows that it must add, or undefined if it can add none. */
  forSave(): readonly OutboxEffect[] | undefined
  /** Call this when the database has confirmed that save. */
  saved(): void
  /** Call this when no answer to that save will come. The effects stay in their room. */
  cancel(): void
  /** Adds the effects that no save carries. */
  advance(): void
}

export type CarriedEffects = Pick<EffectHandover, 'forSave' | 'saved'> & { isUndecided(): boolean }

export interface EffectOutbox {
  /** False if the database has no outbox, or ends with this process. */
  readonly takesEffects: boolean
  /** Keeps an effect of a running room for an operator. Rejects if the database does not confirm that. */
  park(place: Pick<EndedEffects, 'game' | 'room'>, effect: EndedEffect, why: ParkReason): Promise<void>
  handoverOf(effects: EndedEffects): EffectHandover
  /**
   * Whether no older effect with this name and key can still leave the outbox. If one can, this begins to replace it.
   * Otherwise the caller must call the effect now.
   */
  isKeyClear(effect: KeyedEffect & Pick<EndedEffect, 'isInherited'>, queuedMs: number): boolean
  /** The database's time in microseconds, or more if a row with this key is ahead of it. Undefined until that is known. */
  lowestVersion(key: string): number | undefined
  /** Whether `room.effectsDone` must wait for the outbox. */
  hasKey(key: string): boolean
  hurry(key: string): void
  /** Call this when another server may have left effects. `isSuccessor`: that was this server's previous process. */
  lookAgain(isSuccessor?: boolean): void
  /** Call this when a call with a key has ended. */
  keyFreed(): void
}
