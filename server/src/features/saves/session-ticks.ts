/** Which of a room's ticks are saved. It outlives the room, and does not refer to it. */
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import { hasEnded } from '../../room/lifecycle/closing-state.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import { RUN } from '../../room/state/save-session-state.ts'

export const ALL_TICKS = Number.POSITIVE_INFINITY

/** The database is known to have the copy's match up to this tick. Undefined if the match has no save session. */
export function savedTickOf(copy: Rows): number | undefined {
  const [run] = copy.rowsOf(RUN)
  if (run === undefined) return undefined
  return hasEnded(copy) ? (run.acceptedTick ?? ALL_TICKS) : (run.savedTick ?? 0)
}

export class SessionTicks implements RoomFeature {
  /** The tick of the last confirmed save, or at which the room began. `ALL_TICKS` after the last save. */
  saved = 0
  /**
   * True until the first save of a match that 0.7.0 or earlier has stored. Its copy names no saved tick, and that release
   * has let the effects of all its ticks out. So `saved` is the copy's tick.
   */
  isAssumed = false
  reverted: number | undefined
  #resumedTick = 0

  /** The database is known to have this tick. */
  get confirmed(): number {
    return this.isAssumed ? 0 : this.saved
  }

  continued(tick: number): void {
    this.#resumedTick = tick
  }

  woke(): void {
    this.saved = this.#resumedTick
  }
}
