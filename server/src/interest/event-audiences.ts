/**
 * Records the audience of each event when it is emitted. Snapshots, the lists of missed events and kill cams all read this
 * record, however late they are sent. An event that is undone leaves its record to the next one with its number.
 */
import { type CompiledGame, EVENT_INDEX, type EventLog, TickLog } from '@tickmesh/shared/internal'
import type { AudienceFinder } from './audience-finder.ts'
import { hasBit } from './bit-set.ts'
import type { EventLayout } from './event-layouts.ts'
import { HeardEventKeys } from './heard-event-keys.ts'

export class EventAudiences {
  readonly finder: AudienceFinder
  /** Each event's `AudienceFinder.audience`. The key is the event's tick and its index in that tick. */
  readonly records: TickLog
  /** Set while an event is added that the rules have emitted earlier: the result of its `audienceOfQueued`. */
  queued: Int32Array | undefined = undefined
  readonly #log: EventLog
  readonly #words: number
  readonly #keys: HeardEventKeys

  constructor(game: CompiledGame, finder: AudienceFinder, log: EventLog, words: number, keptTicks: number) {
    this.#keys = new HeardEventKeys(game)
    this.finder = finder
    this.records = new TickLog(finder.audience.length, keptTicks)
    this.#log = log
    this.#words = words
  }

  /** The log has got event `n` of a tick. `actor` is the seat for which the step runs, or 0. */
  emitted(tick: number, n: number, actor: number): void {
    const { finder, records } = this
    if (this.queued === undefined) finder.find(this.#log.ints, this.#log.at(tick, n), actor)
    const audience = this.queued ?? finder.audience
    const at = records.put(tick, n) + 1
    for (let word = 0; word < audience.length; word++) records.ints[at + word] = audience[word] ?? 0
  }

  /** Returns the audience of an event that the log will get later. */
  audienceOfQueued(event: Int32Array): Int32Array {
    this.finder.find(event, 0, 0)
    return this.finder.audience.slice()
  }

  /**
   * Adds to the tick `toTick` of `to` the events of a tick that a seat gets, from number `first` up to `end`. In the copies,
   * the entities that it did not see are `NO_ENTITY`.
   */
  copyHeard(seat: number, from: EventLog, tick: number, first: number, end: number, to: EventLog, toTick = tick): void {
    const { records } = this
    this.#keys.begin()
    // The records of a tick's events follow each other.
    let record = first < end ? records.find(tick, first) : -1
    for (let n = first; record >= 0 && n < end; n++, record += records.stride) {
      if (records.ints[record - 1] !== tick || records.ints[record] !== n) return
      if (!this.#has(record, 0, seat)) continue
      const start = from.at(tick, n)
      const at = to.add(toTick, 0, 0)
      if (at < 0) return
      for (let i = 0; i < from.stride; i++) to.ints[at + i] = from.ints[start + i] ?? 0
      const { named } = this.finder.layouts[to.ints[at + EVENT_INDEX] ?? 0] as EventLayout
      for (let i = 0; i < named.length; i++) if (!this.#has(record, 1 + i, seat)) to.ints[at + (named[i] ?? 0)] = 0
      this.#keys.replace(seat, to.ints, at, tick)
    }
  }

  #has(record: number, set: number, seat: number): boolean {
    return hasBit(this.records.ints, 32 * (record + 1 + set * this.#words) + seat)
  }
}
