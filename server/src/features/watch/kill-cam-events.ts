/** Chooses the events of a kill cam's frames: each plays once, when the watched screen draws its emitter at its tick. */
import {
  type CompiledGame,
  EVENT_KEY,
  type EventLog,
  emitterOf,
  MAX_WINDOW_TICKS,
  seatOfKey,
} from '@tickmesh/shared/internal'
import { EventBits } from './event-bits.ts'

/** The frame that is being composed. */
export interface EventFrame {
  /** Returns the tick at which the frame draws this emitter, or -1 for the tick of playback. */
  shownTickOf(emitter: number, isOwn: boolean): number
  /** Adds event `n` of a tick to the frame. Returns false if the frame is full. */
  addEvent(tick: number, n: number, isOwn: boolean): boolean
}

/** Two seconds at the highest tick rate. A screen whose playback lags further loses events. */
const KEPT_TICKS = 480

export class KillCamEvents {
  readonly #game: CompiledGame
  readonly #log: EventLog
  readonly #seat: number
  /** One bit for each event of the last ticks: 1 if it has played. */
  readonly #played = new EventBits(KEPT_TICKS)
  #newestTick = -1
  /** All events up to this tick have played. */
  #doneTick = -1

  constructor(game: CompiledGame, log: EventLog, seat: number) {
    this.#game = game
    this.#log = log
    this.#seat = seat
  }

  /** Adds the due events of the ticks from `firstTick` to `tick`. All up to `viewTick` are due. */
  list(frame: EventFrame, firstTick: number, viewTick: number, tick: number): void {
    const log = this.#log
    const isFirstFrame = this.#newestTick < 0
    if (isFirstFrame) this.#doneTick = Math.min(viewTick, tick - 1)
    const from = Math.max(firstTick, this.#doneTick + 1, viewTick - MAX_WINDOW_TICKS, tick - KEPT_TICKS + 1, 0)
    for (let at = from; at <= tick; at++) {
      if (at > this.#newestTick) {
        this.#played.clear(at)
        this.#newestTick = at
      }
      for (let n = 0; n < log.count(at); n++) {
        if (this.#played.has(at, n)) continue
        const start = log.at(at, n)
        const isOwn = seatOfKey(log.ints[start + EVENT_KEY] ?? 0) === this.#seat
        if (at > viewTick && at > frame.shownTickOf(emitterOf(this.#game, log.ints, start), isOwn)) continue
        // The watched screen has played such an event before the kill cam begins.
        const isOver = isFirstFrame && at < tick
        // The next frame gets the events that do not fit.
        if (!isOver && !frame.addEvent(at, n, isOwn)) return
        this.#played.add(at, n)
      }
    }
    this.#doneTick = Math.max(this.#doneTick, viewTick)
  }
}
