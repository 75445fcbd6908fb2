/**
 * Decides how many snapshots a room may still send when the machine is overloaded, from how long ticks take and how
 * late they start. The simulation itself is never slowed down. After a calm time, the overload level falls. If
 * it has to rise again soon, the governor waits longer before it lowers the level the next time.
 */

/**
 * How overloaded a room is. 0: not at all. 1: the room sends every second snapshot. 2: every fourth. 3: as in 2, and
 * the health check counts the room as overloaded.
 */
export type GovernorLevel = 0 | 1 | 2 | 3

/** For each overload level: 1 means that every snapshot is sent, 2 every second one, 4 every fourth one. */
const SNAPSHOT_DIVISORS: readonly number[] = [1, 2, 4, 4]

/** The load is averaged over about this time, so that a single garbage collection does not count as overload. */
const AVERAGE_MS = 500
/** If ticks take more than this share of their interval, too little time is left for sockets and other rooms. */
const BUSY_SHARE = 0.8
/** If ticks start late by more than this share of their interval, the room counts as overloaded. */
const LATE_SHARE = 0.5
/** If its `pressure` is below this value, a room counts as calm. Above 1, it is overloaded. */
const CALM_PRESSURE = 0.6
/** The overload level rises after the room was overloaded for this long. */
const RAISE_AFTER_MS = 500
/** After the level has risen, overload is ignored for this long, because the backlog has to clear first. */
const SETTLE_MS = 1_000
/** A tick counts as late by at most this share of its interval. Fewer snapshots do not help against a single stall. */
const MAX_LATE = 1
/**
 * The overload level falls after the room was calm for this long. The time doubles each time the level has fallen too
 * early.
 */
const LOWER_AFTER_MS = 1_000
/** The longest calm time that the governor waits for before the level falls. */
const LOWER_AFTER_MAX_MS = 60_000
/** If the level has to rise again this soon after it fell, it fell too early. */
const TOO_EARLY_MS = 10_000

export class OverloadGovernor {
  #level: GovernorLevel = 0
  #busy = 0
  #late = 0
  #pressedMs = 0
  #calmMs = 0
  #lowerAfterMs = LOWER_AFTER_MS
  #sinceLoweredMs = Number.POSITIVE_INFINITY

  get level(): GovernorLevel {
    return this.#level
  }

  get snapshotDivisor(): number {
    return SNAPSHOT_DIVISORS[this.#level] ?? 1
  }

  get overloaded(): boolean {
    return this.#level === 3
  }

  /** How loaded the room is, averaged over about half a second. Above 1, the room is overloaded. */
  get pressure(): number {
    return Math.max(this.#busy / BUSY_SHARE, this.#late / LATE_SHARE)
  }

  /**
   * Call this after each tick. `durationMs` is how long the tick took, `latenessMs` how late it started for
   * lack of time (see `TickBacklog`), and `intervalMs` the time between two ticks. Returns the new level.
   */
  update(durationMs: number, latenessMs: number, intervalMs: number): GovernorLevel {
    const weight = Math.min(1, intervalMs / AVERAGE_MS)
    this.#busy += (durationMs / intervalMs - this.#busy) * weight
    this.#late += (Math.min(MAX_LATE, latenessMs / intervalMs) - this.#late) * weight
    this.#sinceLoweredMs += intervalMs
    const pressure = this.pressure
    this.#pressedMs = pressure > 1 ? this.#pressedMs + intervalMs : Math.min(0, this.#pressedMs + intervalMs)
    if (pressure > 1) this.#calmMs = 0
    else if (pressure < CALM_PRESSURE) this.#calmMs += intervalMs
    if (this.#pressedMs >= RAISE_AFTER_MS && this.#level < 3) this.#raise()
    else if (this.#calmMs >= this.#lowerAfterMs && this.#level > 0) this.#lower()
    return this.#level
  }

  /** Call this while the process has time to spare. The cause of the overload is then gone, so the level may fall soon. */
  processHasTime(): void {
    // With twice the snapshots, this room alone could be too slow again.
    if (2 * this.#busy < BUSY_SHARE) this.#lowerAfterMs = LOWER_AFTER_MS
  }

  /** Forgets the measured load. If it returns soon, the level still counts as lowered too early. */
  reset(): void {
    this.#lower()
    this.#level = 0
    this.#busy = 0
    this.#late = 0
    this.#pressedMs = 0
  }

  #raise(): void {
    this.#level = (this.#level + 1) as GovernorLevel
    this.#pressedMs = -SETTLE_MS
    if (this.#sinceLoweredMs < TOO_EARLY_MS) this.#lowerAfterMs = Math.min(this.#lowerAfterMs * 2, LOWER_AFTER_MAX_MS)
    // The level had fallen more than a minute ago, and not too early. So go back to the shortest waiting time.
    else if (this.#sinceLoweredMs > LOWER_AFTER_MAX_MS && this.#sinceLoweredMs !== Number.POSITIVE_INFINITY)
      this.#lowerAfterMs = LOWER_AFTER_MS
    this.#sinceLoweredMs = Number.POSITIVE_INFINITY
  }

  #lower(): void {
    // Levels 3 and 2 send the same snapshots, so a calm time at level 3 counts for both.
    this.#level = this.#level > 1 ? 1 : 0
    this.#calmMs = 0
    this.#sinceLoweredMs = 0
  }
}
