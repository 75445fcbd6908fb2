/** The client API of a recorded match. */
import type { Journal, Seat, Shape } from '@tickmesh/shared'
import type { Room } from '../api/room.ts'

/**
 * The room that `playRecording` resolves to. Rendering code can treat it as a live room.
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
  /** The playback position, in fractional ticks. */
  readonly position: number
  /** False while paused, and at the end. `onFrame` keeps firing, so cameras can still move. */
  readonly playing: boolean
  /** The playback speed; 1 is real time. Setting it throws BAD_ARGUMENT unless it is above 0 and at most 64. */
  speed: number
  /** The error that stopped playback: a JournalError if a tick diverged from the recording. `seek` clears it. */
  readonly error: Error | undefined
  /** Resumes playback, or restarts it if the recording has ended. */
  play(): void
  pause(): void
  /**
   * Jumps forward or back to a tick. Players and attributes update immediately, and skipped events do not fire. A seek
   * resimulates at most ten seconds of the match.
   *
   *     room.seek(goalTick - 5 * game.tickRate)
   */
  seek(tick: number): void
  /**
   * Shows the match from this player's point of view, by setting `room.seat` and `frame.own`. While the seat is empty,
   * the room follows the first occupied seat, because many clients render nothing without a local player. 0 is a
   * spectator.
   */
  follow(seat: Seat): void
}
