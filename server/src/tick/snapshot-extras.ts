/**
 * Decides whether the process has time for the extra snapshots of players who lose datagrams. A room that sends them cannot
 * batch its ticks, which nearly doubles its CPU time. So the extras stop well before admission control refuses anyone.
 */

/** Extras stop at this busy share, or at `PART_OF_LIMIT` of a lower `limits.maxBusyShare`. */
const MAX_BUSY_SHARE = 0.5
const PART_OF_LIMIT = 0.625
/** A single stall shows in fewer looks than this, and admission control needs more. */
const STOP_AFTER_LOOKS = 3
/** Extras return only if the process would then stay below this part of the share at which they stop. */
const RETURN_BELOW = 0.8
/** That must hold for this long. The time doubles whenever they stop again within the longest time. */
const CALM_MS = { min: 5_000, max: 320_000 }

export class SnapshotExtras {
  areAllowed = true
  #busyLooks = 0
  #busyMs = 0
  #calmMs = CALM_MS.min
  #returnedMs = Number.NEGATIVE_INFINITY
  // The batches of all rooms since the last look, and those that extras would have prevented.
  #batches = 0
  #lossyBatches = 0

  countBatch(hasLossyPlayer: boolean): void {
    if (this.areAllowed) return
    this.#batches++
    if (hasLossyPlayer) this.#lossyBatches++
  }

  /** Call this about four times a second. `isDegraded`: most rooms leave out even usual snapshots. */
  look(nowMs: number, busyShare: number, limit: number, isDegraded: boolean): void {
    const used = isDegraded ? 1 : busyShare / Math.min(MAX_BUSY_SHARE, PART_OF_LIMIT * limit)
    const usedWithExtras = used * (1 + this.#lossyBatches / Math.max(1, this.#batches))
    this.#batches = 0
    this.#lossyBatches = 0
    this.#busyLooks = used >= 1 ? this.#busyLooks + 1 : 0
    if (usedWithExtras >= RETURN_BELOW) this.#busyMs = nowMs
    if (this.areAllowed && this.#busyLooks >= STOP_AFTER_LOOKS) {
      this.areAllowed = false
      this.#calmMs = nowMs - this.#returnedMs < CALM_MS.max ? Math.min(CALM_MS.max, 2 * this.#calmMs) : CALM_MS.min
    } else if (!this.areAllowed && nowMs - this.#busyMs >= this.#calmMs) {
      this.areAllowed = true
      this.#returnedMs = nowMs
    }
  }
}
