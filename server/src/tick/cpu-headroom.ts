/**
 * Says how many more players a process has time for. It measures the share of the time in which the event loop did not
 * wait for work. That share also rises when another program takes the core, because the same work then takes longer.
 * If all threads, such as WebRTC's, use a larger share of the process's cores, that counts instead. So does the
 * time in which ticks waited for a throttled process, which the event loop takes for idle time.
 */

/** The process is full after it was too busy at this many looks in a row. A stall of any length is only one look. */
const FULL_AFTER_CHECKS = 4
/** A full process takes players again below this part of its limit, so that the answer does not flap. */
const OPEN_BELOW = 0.875
/** Rooms that leave out snapshots would need up to this many times as long with all of them. */
const SAVED_BY_FEWER_SNAPSHOTS = 2

/** A look after this long a gap says enough by itself. */
const LONG_GAP_MS = 1_000

export interface Look {
  readonly nowMs: number
  /** For how long the process has waited for work since its start. */
  readonly idleMs: number
  /** The CPU time of all threads since the start, divided by the cores that the process may use. */
  readonly cpuMsPerCore?: number | undefined
  /** `TickBacklog.starvedMs` */
  readonly starvedMs?: number
  /** `limits.maxBusyShare` */
  readonly limit: number
  /** True if most played rooms leave out snapshots. */
  readonly isDegraded: boolean
  /** False if there are so few players that the process never counts as full. */
  readonly isCrowded: boolean
}

export class CpuHeadroom {
  /** From 0 to 1. It rises at once, and falls by half of the difference at each look. */
  busyShare = 0
  isFull = false
  /** By which share the number of players may grow until the next look, from 0 to 1. */
  growth = 1
  #busyChecks = 0
  #before: Look | undefined

  isStale(nowMs: number): boolean {
    return this.#before === undefined || nowMs - this.#before.nowMs >= LONG_GAP_MS
  }

  /** Call this about four times a second. */
  look(look: Look): void {
    const { nowMs, idleMs, limit, isDegraded, isCrowded } = look
    const before = this.#before
    this.#before = look
    if (before === undefined || nowMs <= before.nowMs) return
    const spanMs = nowMs - before.nowMs
    const threadsMs = (look.cpuMsPerCore ?? 0) - (before.cpuMsPerCore ?? 0)
    const starvedMs = (look.starvedMs ?? 0) - (before.starvedMs ?? 0)
    const share = Math.min(
      1,
      Math.max(0, 1 - (idleMs - before.idleMs) / spanMs, threadsMs / spanMs, starvedMs / spanMs),
    )
    this.busyShare = spanMs >= LONG_GAP_MS ? share : Math.max(share, (this.busyShare + share) / 2)
    const used = (this.busyShare * (isDegraded ? SAVED_BY_FEWER_SNAPSHOTS : 1)) / limit
    this.#busyChecks = used >= 1 ? this.#busyChecks + 1 : 0
    this.isFull = limit < 1 && isCrowded && (this.isFull ? used >= OPEN_BELOW : this.#busyChecks >= FULL_AFTER_CHECKS)
    // Only half of the time that is left is given away, because the cost of the newest players shows late.
    this.growth = this.isFull || used >= 1 ? 0 : Math.min(1, (1 / used - 1) / 2)
  }
}
