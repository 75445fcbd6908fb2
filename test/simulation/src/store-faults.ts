/**
 * Causes random faults of a simulated store, which depend only on the run's seed.
 *
 * Requests and answers are slow, lost or doubled, and reads are stale. The store restarts or is gone, one machine is
 * cut off from it, or it goes back to a backup. A `long cut`, or a jump of the database's `clock`, makes living runs
 * look silent, so other shards may delete them.
 */
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { StoreConnection, StoreWeather } from './store-connection.ts'
import type { Trace } from './trace.ts'

export const AUTHORITY_FAULTS = [
  'slow',
  'lost requests',
  'lost answers',
  'stale',
  'restart',
  'gone',
  'cut',
  'backup',
] as const
export const DATABASE_FAULTS = [
  'slow',
  'lost requests',
  'lost answers',
  'doubled',
  'doubled',
  'clock',
  'restart',
  'gone',
  'cut',
  'long cut',
] as const
type StoreFault = (typeof AUTHORITY_FAULTS | typeof DATABASE_FAULTS)[number]

/** In a run that has the time for it, the store is once gone for this long. */
const LONG_OUTAGE_MS = 120_000

export interface StoreField {
  readonly time: VirtualScheduler
  readonly trace: Trace
  readonly machines: readonly object[]
  readonly store: {
    readonly line: StoreConnection
    readonly versions: readonly object[]
    restore(version: object): void
  }
  /** A fault that is named twice happens twice as often. */
  readonly names: readonly StoreFault[]
}

export class StoreFaults {
  count = 0
  readonly #field: StoreField
  readonly #random: SeededRandom
  /** Counts the calls of `heal`. What was planned before one does not happen after it. */
  #round = 0

  constructor(field: StoreField, random: SeededRandom) {
    this.#field = field
    this.#random = random
  }

  /** Causes a fault every `meanGapMs` on average, until `heal` is called in `forMs`. */
  start(meanGapMs: number, forMs: number): void {
    this.#later(meanGapMs)
    if (forMs <= LONG_OUTAGE_MS) return
    this.#after((forMs - LONG_OUTAGE_MS) * this.#random.next(), () => this.#takeAway(LONG_OUTAGE_MS))
  }

  heal(): void {
    this.#round++
    this.#field.store.line.heal()
  }

  #later(meanGapMs: number): void {
    this.#after(-Math.log(1 - this.#random.next()) * meanGapMs, () => {
      const { names } = this.#field
      this.#strike(names[this.#random.int(0, names.length - 1)] ?? 'slow')
      this.#later(meanGapMs)
    })
  }

  #strike(fault: StoreFault): void {
    const { machines, time, trace } = this.#field
    this.count++
    trace.add(time.now(), `store fault: ${fault}`, -1)
    switch (fault) {
      case 'slow':
        return this.#forAWhile('delayMs', this.#drawMs(20, 4_000))
      case 'lost requests':
        return this.#forAWhile('lostRequests', this.#random.next())
      case 'lost answers':
        return this.#forAWhile('lostAnswers', this.#random.next())
      case 'stale':
        return this.#forAWhile('staleReads', this.#random.next())
      case 'restart':
        return this.#takeAway(this.#drawMs(50, 1_500))
      case 'gone':
        return this.#takeAway(this.#drawMs(1_500, 15_000))
      case 'cut':
        return this.#takeAway(this.#drawMs(300, 10_000), this.#random.int(0, machines.length - 1))
      case 'long cut':
        return this.#takeAway(this.#drawMs(16_000, 25_000), this.#random.int(0, machines.length - 1))
      case 'doubled':
        return this.#forAWhile('doubled', this.#random.next())
      case 'clock':
        return this.#forAWhile('clockJumps', this.#random.next())
      case 'backup':
        return this.#restore()
    }
  }

  #restore(): void {
    const { store } = this.#field
    const backup = store.versions[this.#random.int(0, store.versions.length - 1)]
    if (backup === undefined) return
    this.#takeAway(this.#drawMs(50, 3_000))
    store.restore(backup)
  }

  #takeAway(forMs: number, machine?: number): void {
    const { store, time, trace } = this.#field
    trace.add(time.now(), 'has no store for', machine ?? -1, forMs)
    this.#after(forMs, store.line.takeAway(this.#random.next() < 0.5, machine))
  }

  #forAWhile(what: keyof StoreWeather, value: number): void {
    const { weather } = this.#field.store.line
    weather[what] = value
    this.#after(this.#drawMs(1_000, 8_000), () => {
      weather[what] = 0
    })
  }

  #after(ms: number, run: () => void): void {
    const { time } = this.#field
    const round = this.#round
    time.at(time.now() + ms, () => {
      if (round === this.#round) run()
    })
  }

  /** Draws a random duration. Short ones are more likely than long ones. */
  #drawMs(minMs: number, maxMs: number): number {
    return minMs * (maxMs / minMs) ** this.#random.next()
  }
}
