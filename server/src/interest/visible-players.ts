/**
 * The players that one client sees: itself, and the owners of its visible entities. It may know what these hold. To the
 * client, all other players hold nothing.
 */
import type { SnapshotLayout } from '@tickmesh/shared/internal'
import type { ClientInterest } from './client-interest.ts'

/** The client saw the player in its baseline. */
export const SHOWN_BEFORE = 1
/** The client sees the player after this message. */
export const SHOWN_AFTER = 2

export class VisiblePlayers {
  /** For each seat: SHOWN_BEFORE, SHOWN_AFTER, both added, or 0. */
  readonly when: Uint8Array
  /** The seats for which `when` is not 0. Only the first `count` entries are valid. */
  readonly seats: Int32Array
  count = 0
  private readonly levels: SnapshotLayout['levels']

  constructor({ game, levels }: SnapshotLayout) {
    this.levels = levels
    this.when = new Uint8Array(game.seatRows)
    this.seats = new Int32Array(game.seatRows)
  }

  /** Makes the inputs of the shown players neutral again in the two worlds of a client. */
  hideHeldInputs(baseline: Int32Array, current: Int32Array): void {
    const { levels, seats, count } = this
    for (let l = 0; l < levels.length; l++) {
      const level = levels[l]
      if (level === undefined) continue
      const { offset, initial } = level
      for (let n = 0; n < count; n++) {
        const at = offset + (seats[n] ?? 0)
        baseline[at] = initial
        current[at] = initial
      }
    }
  }

  /** Forgets the players of the last client. */
  clear(): void {
    const { when, seats, count } = this
    for (let n = 0; n < count; n++) when[seats[n] ?? 0] = 0
    this.count = 0
  }

  /** `when` is SHOWN_BEFORE, SHOWN_AFTER, or both added. */
  add(seat: number, when: number): void {
    if (seat === 0) return
    const known = this.when[seat] ?? 0
    if (known === 0) this.seats[this.count++] = seat
    this.when[seat] = known | when
  }

  /** Makes the buttons and directions of all players neutral. */
  resetHeldInputs(memory: Int32Array): void {
    for (let l = 0; l < this.levels.length; l++) {
      const level = this.levels[l]
      if (level !== undefined) memory.fill(level.initial, level.offset, level.offset + this.when.length)
    }
  }

  /** Copies the buttons and directions of the players that are shown at the time `when`. */
  copyHeldInputs(when: number, from: Int32Array, to: Int32Array): void {
    const { levels, seats, count } = this
    for (let n = 0; n < count; n++) {
      const seat = seats[n] ?? 0
      if (((this.when[seat] ?? 0) & when) === 0) continue
      for (let l = 0; l < levels.length; l++) {
        const at = (levels[l]?.offset ?? 0) + seat
        to[at] = from[at] ?? 0
      }
    }
  }

  /** Remembers which players the client sees after the message of tick `now`, and since when. */
  remember(viewer: ClientInterest, now: number): void {
    const { when, seats } = this
    const { since, shownSeats } = viewer
    for (let n = 0; n < viewer.shownCount; n++) {
      const seat = shownSeats[n] ?? 0
      if (((when[seat] ?? 0) & SHOWN_AFTER) === 0) since[seat] = -1
    }
    let count = 0
    for (let n = 0; n < this.count; n++) {
      const seat = seats[n] ?? 0
      if (((when[seat] ?? 0) & SHOWN_AFTER) === 0) continue
      shownSeats[count++] = seat
      if ((since[seat] ?? -1) < 0) since[seat] = now
    }
    viewer.shownCount = count
  }
}
