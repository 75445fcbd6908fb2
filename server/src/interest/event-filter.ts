/** The events of one client's snapshot message. */
import { type CompiledGame, EventLog, MAX_WINDOW_TICKS } from '@tickmesh/shared/internal'
import type { EventAudiences } from './event-audiences.ts'

export class EventFilter extends EventLog {
  /** How many events the last `show` has selected. */
  total = 0
  readonly #log: EventLog
  readonly #audiences: EventAudiences

  constructor(game: CompiledGame, log: EventLog, audiences: EventAudiences) {
    super(game, MAX_WINDOW_TICKS + 1, 4)
    this.#log = log
    this.#audiences = audiences
  }

  /** Selects the events that a seat gets, from tick `from + 1` to tick `to`. */
  show(seat: number, from: number, to: number): void {
    const log = this.#log
    this.total = 0
    for (let tick = from + 1; tick <= to; tick++) {
      this.begin(tick)
      this.#audiences.copyHeard(seat, log, tick, 0, log.count(tick), this)
      this.total += this.count(tick)
    }
  }
}
