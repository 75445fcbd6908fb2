/** The last twenty seconds of a room's stats. `record` runs in each display frame and allocates nothing. */
import type { RoomStats } from '../api/stats.ts'

/** Time between two samples. The history keeps `SLOTS` samples: 20.5 s in all. */
export const SLOT_MS = 64
export const SLOTS = 320
/** Rates are averaged over this many samples: about a second. */
export const RATE_SLOTS = 16
/** Shorter gaps are filled in, for slow displays. A longer pause, as in a hidden tab, is drawn as a gap. */
const MAX_SKIPPED = 16

/** Stats whose current value is recorded. NaN means unknown. */
const levels = [
  'rttMs',
  'lastRttMs',
  'jitterMs',
  'lossPct',
  'leadMs',
  'marginMs',
  'interpolationDelayMs',
  'snapshotLatenessMs',
  'lastCorrection',
  'serverTickLateMs',
  'serverOverload',
] as const
/** Counters. Each sample has the increase since the previous sample. */
const counts = [
  'lateInputs',
  'refusedPresses',
  'framesLost',
  'frames',
  'starvedFrames',
  'drawnFrames',
  'corrections',
  'rollbacks',
  'stalls',
  'checkFailures',
  'predictedTick',
] as const
/** Traffic in bytes. Each sample has the bytes since the previous sample. */
const bytes = ['snapshotsIn', 'controlIn', 'inputsOut', 'controlOut'] as const

export type GaugeName = (typeof levels)[number]
export type CountName = (typeof counts)[number] | (typeof bytes)[number]
export type ColumnName = GaugeName | CountName

export type SampledStats = Pick<RoomStats, GaugeName | (typeof counts)[number] | 'bytesInByKind' | 'bytesOutByKind'>

type Columns<Name extends string> = Readonly<Record<Name, Float32Array>>

export class StatsHistory {
  readonly columns: Columns<ColumnName>
  private readonly totals: Record<CountName, number>
  private newestSlot = -1
  private taken = 0

  constructor() {
    const made: Partial<Record<ColumnName, Float32Array>> = {}
    for (const name of levels) made[name] = new Float32Array(SLOTS).fill(Number.NaN)
    const totals: Partial<Record<CountName, number>> = {}
    for (const name of [...counts, ...bytes]) {
      made[name] = new Float32Array(SLOTS)
      totals[name] = 0
    }
    this.columns = made as Columns<ColumnName>
    this.totals = totals as Record<CountName, number>
  }

  /** Number of samples so far, including skipped ones; at most `SLOTS`. */
  get length(): number {
    return this.taken
  }

  /** Takes a sample at local time `nowMs`. Returns false if it is too soon for the next one. */
  record(stats: SampledStats, nowMs: number): boolean {
    const slot = Math.floor(nowMs / SLOT_MS)
    if (slot <= this.newestSlot) return false
    const first = this.newestSlot < 0
    const passed = first ? 1 : slot - this.newestSlot
    this.pass(Math.min(passed, SLOTS + 1), passed <= MAX_SKIPPED)
    this.newestSlot = slot
    this.taken = Math.min(SLOTS, this.taken + passed)
    const { columns } = this
    const at = slot % SLOTS
    for (const name of levels) columns[name][at] = stats[name]
    for (const name of counts) this.count(name, at, stats[name], first)
    this.count('snapshotsIn', at, stats.bytesInByKind.snapshots, first)
    this.count('controlIn', at, stats.bytesInByKind.control, first)
    this.count('inputsOut', at, stats.bytesOutByKind.inputs, first)
    this.count('controlOut', at, stats.bytesOutByKind.control, first)
    return true
  }

  /**
   * Adds `passed - 1` samples for the time without any. Counters get 0. Other values are repeated if `levelsStay` is
   * true, and unknown otherwise.
   */
  private pass(passed: number, levelsStay: boolean): void {
    const { columns, newestSlot } = this
    const from = newestSlot % SLOTS
    for (let n = 1; n < passed; n++) {
      const at = (newestSlot + n) % SLOTS
      for (const name of levels) columns[name][at] = levelsStay ? (columns[name][from] ?? Number.NaN) : Number.NaN
      for (const name of counts) columns[name][at] = 0
      for (const name of bytes) columns[name][at] = 0
    }
  }

  private count(name: CountName, at: number, total: number, first: boolean): void {
    this.columns[name][at] = first ? 0 : total - this.totals[name]
    this.totals[name] = total
  }

  newest(name: ColumnName): number {
    return this.columns[name][this.index(0)] ?? Number.NaN
  }

  /** The mean of a column over the last second, without unknown values. */
  recent(name: ColumnName): number {
    const column = this.columns[name]
    let sum = 0
    let known = 0
    for (let age = Math.min(RATE_SLOTS, this.taken) - 1; age >= 0; age--) {
      const value = column[this.index(age)] ?? Number.NaN
      if (Number.isNaN(value)) continue
      sum += value
      known++
    }
    return known === 0 ? Number.NaN : sum / known
  }

  /** Copies the newest samples of a column, oldest first. Missing samples are NaN. */
  read(name: ColumnName, into: Float32Array): void {
    const column = this.columns[name]
    const { length } = into
    for (let i = 0; i < length; i++) {
      const age = length - 1 - i
      into[i] = age < this.taken ? (column[this.index(age)] ?? Number.NaN) : Number.NaN
    }
  }

  /** Copies the newest rates of a counter, oldest first. Each rate is the increase in one second. */
  readRate(name: CountName, into: Float32Array): void {
    const column = this.columns[name]
    const { length } = into
    let sum = 0
    for (let age = this.taken - 1; age >= 0; age--) {
      sum += column[this.index(age)] ?? 0
      if (age + RATE_SLOTS < this.taken) sum -= column[this.index(age + RATE_SLOTS)] ?? 0
      if (age < length) into[length - 1 - age] = sum * (1000 / (RATE_SLOTS * SLOT_MS))
    }
    for (let i = 0; i < length - this.taken; i++) into[i] = Number.NaN
  }

  sum(name: ColumnName, slots: number): number {
    const column = this.columns[name]
    let sum = 0
    for (let age = Math.min(slots, this.taken) - 1; age >= 0; age--) sum += column[this.index(age)] ?? 0
    return sum
  }

  perSecond(name: CountName, slots: number): number {
    const known = Math.min(slots, this.taken - 1)
    return known <= 0 ? 0 : (this.sum(name, known) * 1000) / (known * SLOT_MS)
  }

  /** Returns how many percent of `whole` are `part`, over the newest `slots` samples. */
  percent(part: CountName, whole: CountName, slots: number): number {
    const all = this.sum(whole, slots)
    return all <= 0 ? 0 : Math.min(100, Math.max(0, (this.sum(part, slots) * 100) / all))
  }

  largestCorrection(slots: number): number {
    const { corrections, lastCorrection } = this.columns
    let largest = 0
    for (let age = Math.min(slots, this.taken) - 1; age >= 0; age--) {
      const at = this.index(age)
      if ((corrections[at] ?? 0) > 0) largest = Math.max(largest, lastCorrection[at] ?? 0)
    }
    return largest
  }

  private index(age: number): number {
    return (((this.newestSlot - age) % SLOTS) + SLOTS) % SLOTS
  }
}
