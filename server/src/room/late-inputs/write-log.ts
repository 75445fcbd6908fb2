/** What other code has written to an entity during its owner's open ticks: from which tick on, and over which value. */

const [TICK, COLUMN, BEFORE, ENTRY_INTS] = [0, 1, 2, 3]

export class WriteLog {
  /** The entries, oldest first. */
  count = 0
  /** How many entries it has ever had. */
  added = 0
  private ints = new Int32Array(0)

  /** No tick before `oldestTick` runs again, so the log may forget the writes up to it. */
  add(tick: number, column: number, before: number, oldestTick: number): void {
    if (this.count * ENTRY_INTS === this.ints.length) this.makeRoom(oldestTick)
    const at = this.count++ * ENTRY_INTS
    this.ints[at + TICK] = tick
    this.ints[at + COLUMN] = column
    this.ints[at + BEFORE] = before
    this.added = (this.added + 1) | 0
  }

  /** No write acts from a later tick. */
  get newestTick(): number {
    return this.count === 0 ? -1 : this.tickOf(this.count - 1)
  }

  /** Removes the entries that came after the first `added`, because their writes are undone. */
  undoTo(added: number): void {
    this.count -= (this.added - added) | 0
    this.added = added
  }

  tickOf(entry: number): number {
    return this.ints[entry * ENTRY_INTS + TICK] as number
  }

  columnOf(entry: number): number {
    return this.ints[entry * ENTRY_INTS + COLUMN] as number
  }

  valueBefore(entry: number): number {
    return this.ints[entry * ENTRY_INTS + BEFORE] as number
  }

  setValueBefore(entry: number, value: number): void {
    this.ints[entry * ENTRY_INTS + BEFORE] = value
  }

  private makeRoom(oldestTick: number): void {
    const { ints } = this
    let old = 0
    while (old < this.count && this.tickOf(old) <= oldestTick) old++
    ints.copyWithin(0, old * ENTRY_INTS)
    this.count -= old
    if (2 * this.count * ENTRY_INTS < ints.length) return
    this.ints = new Int32Array(2 * ints.length + 8 * ENTRY_INTS)
    this.ints.set(ints)
  }
}
