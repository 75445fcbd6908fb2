/**
 * Finds out why a player's own entity was corrected. Either the server ran a tick without the player's input, or the
 * game did something that no client can predict, such as a hit by another player.
 */
import type { FrameHead } from '@tickmesh/shared/internal'

/** A late press is applied in a later tick. So a missed input can also explain a correction by the next snapshot. */
const EXPLAINED_SNAPSHOTS = 2

export class CorrectionCauses {
  /** Ticks that the server ran without this player's input. */
  missedInputs = 0
  /** Corrections that followed such a tick. */
  afterMissedInput = 0
  #corrections = 0
  #explains = 0

  /** Call this after the client has handled a snapshot. `ownCorrections` is its total so far. */
  snapshot({ usedMask, usedCount }: Pick<FrameHead, 'usedMask' | 'usedCount'>, ownCorrections: number): void {
    for (let age = 0; age < usedCount; age++) {
      if (((usedMask >>> age) & 1) === 1) continue
      this.missedInputs++
      this.#explains = EXPLAINED_SNAPSHOTS
    }
    if (this.#explains > 0) {
      this.#explains--
      this.afterMissedInput += ownCorrections - this.#corrections
    }
    this.#corrections = ownCorrections
  }
}
