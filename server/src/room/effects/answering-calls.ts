/** What the queue offers for effects that answer. Another part keeps those and copies them, and the queue only makes their calls. */
import type { Occasion } from '../match/match.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

export interface Answering {
  /** Gets what the effect's function has returned, unless the effect was withdrawn. */
  onResult(result: unknown): void
  /** The room that has queued the effect, if that may be another one. */
  readonly room?: string
}

/** An effect whose call of the rules has not ended yet. `asker` is the player who gets its answer. */
export interface HeldEffect {
  readonly asker: object | undefined
  readonly bytes: number
}

export interface AnsweringCalls {
  /** Gives a new effect its id, but does not queue it. */
  draw(tick: number, name: string, data: unknown, occasion: Occasion | undefined): PendingEffect
  /** Calls the effect's function once its tick is final, until a call succeeds. */
  start(effect: PendingEffect, answering: Answering): void
  /** Removes an effect, even an ordinary one. A running call cannot be stopped, and `onLateResult` gets its result. */
  withdraw(id: string, onLateResult?: (result: unknown) => void): void
  /** From now on, the queue keeps the effect, and ignores its result. Returns false if it is not unfinished. */
  makeOrdinary(id: string): boolean
}
