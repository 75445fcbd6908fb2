/** Finds out, once for all clients, when each player last changed what it holds, and when players last came or left. */
import { MAX_WINDOW_TICKS, SEAT_PRESENT, type SnapshotLayout, type SnapshotSource } from '@tickmesh/shared/internal'

export class InputChangeTracker {
  /** For each seat: the last tick in which it was taken or left, or its held inputs changed. */
  readonly changedAt: Int32Array
  /** The last tick in which any seat was taken or left. */
  playersChangedAt = -1
  /** Entry n is the number of taken seats below seat n. The last entry is the total. */
  readonly takenBelow: Int32Array
  private readonly layout: SnapshotLayout
  private readonly history: SnapshotSource
  /** Where the world's memory says which seats are taken. */
  private readonly present: number
  private checkedTo = -1

  constructor(layout: SnapshotLayout, history: SnapshotSource) {
    const { seatBase, seatRows } = layout.game
    this.layout = layout
    this.history = history
    this.present = seatBase + SEAT_PRESENT * seatRows
    this.changedAt = new Int32Array(seatRows)
    this.takenBelow = new Int32Array(seatRows + 1)
  }

  /** Call this once per snapshot. `current` is that of tick `now`. */
  begin(now: number, current: Int32Array): void {
    const { takenBelow, present, checkedTo } = this
    if (now <= checkedTo || now - checkedTo > MAX_WINDOW_TICKS) this.changeAll(now)
    else for (let tick = checkedTo + 1; tick <= now; tick++) this.check(tick)
    this.checkedTo = now
    for (let seat = 1; seat < this.changedAt.length; seat++)
      takenBelow[seat + 1] = (takenBelow[seat] ?? 0) + (current[present + seat] === 0 ? 0 : 1)
  }

  private check(tick: number): void {
    const before = tick > 0 ? this.history.find(tick - 1) : undefined
    const after = this.history.find(tick)
    if (before === undefined || after === undefined) return this.changeAll(tick)
    if (this.compare(this.present, before, after, tick)) this.playersChangedAt = tick
    const { levels } = this.layout
    for (let l = 0; l < levels.length; l++) {
      const level = levels[l]
      if (level?.isWithheld === false) this.compare(level.offset, before, after, tick)
    }
  }

  /** Notes `tick` for each seat whose value differs. The values begin at `offset`. Returns whether there was any. */
  private compare(offset: number, before: Int32Array, after: Int32Array, tick: number): boolean {
    const { changedAt } = this
    let isAny = false
    for (let seat = 1; seat < changedAt.length; seat++) {
      if (before[offset + seat] === after[offset + seat]) continue
      changedAt[seat] = tick
      isAny = true
    }
    return isAny
  }

  /** Without the snapshots to compare, anything may have changed. */
  private changeAll(tick: number): void {
    this.changedAt.fill(tick)
    this.playersChangedAt = tick
  }
}
