/** What rooms need of an outbox. `features/outbox` implements it, so only a server that needs one loads that. */
import type { KeyedEffect, OutboxEffect, ParkReason } from '../../store/outbox-api.ts'
import type { RoomEntry } from './effect-entry.ts'

/** The effects that a room gives to the outbox. */
export interface RoomEffects {
  readonly game: string
  /** Those that the room keeps, oldest first. */
  pending(): readonly RoomEntry[]
  /** Undefined for an effect that may run. */
  whyParked(effect: RoomEntry): ParkReason | undefined
}

/** Moves `RoomEffects` into the outbox. */
export interface EffectHandover {
  /** False if the database ends with this process. The room then keeps its effects. */
  readonly isPossible: boolean
  /** Call this when their save begins. Returns the rows that it must add, or undefined if it can add none. */
  forSave(): readonly OutboxEffect[] | undefined
  /**
   * Call this when that save could be sent. Two requests may commit in either order, so it waits for those that have effects
   * with the same name and key. `send` gets the ids of the effects that newer ones have replaced by then.
   */
  awaitTurn(send: (replaced: ReadonlySet<string>) => void): void
  /** Call this when the database has confirmed that save. */
  saved(): void
  /** Call this when no answer to that save will come. The effects stay in their room. */
  cancel(): void
  /** Adds the effects up to this tick by a request of their own, because no save carries them. */
  advance(committedTick: number): void
}

export type CarriedEffects = Pick<EffectHandover, 'forSave' | 'awaitTurn' | 'saved' | 'cancel'>

export interface EffectOutbox {
  /** False if the database ends with this process. */
  readonly takesEffects: boolean
  /** The dispatcher's source for the rows that this process has claimed. */
  readonly claimed: object | undefined
  /** Adds effects that this process does not call any more. `done` gets the problem if that is not confirmed. */
  keep(effects: RoomEffects, done: (problem?: string) => void): void
  handoverOf(effects: RoomEffects): EffectHandover
  /**
   * Whether no older effect with this name and key can still leave the outbox. If one can, this begins to replace it.
   * Otherwise the caller must call the effect now.
   */
  isKeyClear(effect: KeyedEffect & Pick<RoomEntry, 'isInherited'>, queuedMs: number): boolean
  /** The database's time. Undefined until that is known. */
  timeMs(): number | undefined
  /** Of the rows with this key, or 0. */
  highestVersion(key: string): number
  /** Whether `room.effectsDone` must wait for the outbox. */
  hasKey(key: string): boolean
  hurry(key: string): void
  lookAgain(isSuccessor?: boolean): void
  /** A call with a key has ended. */
  keyFreed(): void
}
