/**
 * What a tick does outside its room, other than by messages, effects and saves. Each action waits until its tick is final,
 * because a throw or a failover may undo the tick before that. There is at most one for each tick's listing, and
 * two for each player who is removed.
 */
import type { CloseReason } from '@tickmesh/shared'

/** `isFinal` is false if the room has gone first. A room that resumes with that tick repeats the action. */
export type FinalAction = (isFinal: boolean) => void

export class FinalTickActions {
  /** Oldest first. */
  readonly #waiting: { readonly tick: number; readonly action: FinalAction }[] = []

  add(tick: number, action: FinalAction): void {
    this.#waiting.push({ tick, action })
  }

  /** Runs the actions of all ticks up to `finalTick`. */
  release(finalTick: number): void {
    const waiting = this.#waiting
    while (waiting.length > 0 && (waiting[0]?.tick ?? 0) <= finalTick) waiting.shift()?.action(true)
  }

  /** Ends the wait of all actions. */
  settle(isFinal: boolean): void {
    for (const { action } of this.#waiting.splice(0)) action(isFinal)
  }

  /** Extends the function that lets a room's end out, or with a reason, drops it. */
  before(endOutput: (reason?: CloseReason) => void): (reason?: CloseReason) => void {
    return (reason) => {
      this.settle(reason === undefined)
      endOutput(reason)
    }
  }
}
