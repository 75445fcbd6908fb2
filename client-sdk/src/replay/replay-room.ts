/** A recorded match as a game's page uses it. */
import type { Journal, Seat, Shape } from '@tickmesh/shared'
import type { Room } from '../room.ts'

/**
 * A room that plays a recording: what `playRecording` resolves to. Drawing code cannot tell it from a joined room.
 *
 * `press` and `send` do nothing, and `request` rejects with BAD_STATE. A recording has no messages and no notices. At the
 * end of the recording, the room pauses and stays open.
 */
export interface ReplayRoom<S extends Shape> extends Room<S> {
  /** The opened file: `journal.head.startedAt`, `journal.endReason`. */
  readonly journal: Journal
  /** The first tick with a player. */
  readonly firstTick: number
  readonly lastTick: number
  /** The moment that is shown, in ticks with a fraction. */
  readonly position: number
  /** False while paused, and at the end. `onFrame` goes on, so that cameras can still move. */
  readonly playing: boolean
  /** 1 is the speed of the match. Setting it throws BAD_ARGUMENT unless it is above 0 and at most 64. */
  speed: number
  /** Why playing has stopped: a JournalError, if a tick gave another result than the recording. `seek` clears it. */
  readonly error: Error | undefined
  /** Plays on. At the end, it begins again. */
  play(): void
  pause(): void
  /**
   * Jumps to a moment, in ticks, also back. Players and attributes are those of that moment at once. Events in between are
   * not reported. It computes at most ten seconds of the match.
   *
   *     room.seek(goalTick - 5 * game.tickRate)
   */
  seek(tick: number): void
  /**
   * Shows the match as this player's page did: it becomes `room.seat` and `frame.own`. While that seat is empty, the first
   * taken seat stands in, because many pages draw nothing without their own player. 0 is a spectator.
   */
  follow(seat: Seat): void
}
