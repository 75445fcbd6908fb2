/**
 * The events of the newest ticks, stored as integers. `add` may move all events and replace `ints`, so read `ints` and `at`
 * again after it.
 */
import type { CompiledGame } from '../game/compiled-game.ts'

/**
 * Where the parts of an event are: the index of its kind, the key by which a client recognises an event that it
 * predicted (0 for none), and the raw values of its fields.
 */
export const EVENT_INDEX = 0
export const EVENT_KEY = 1
export const EVENT_FIELDS = 2

/** A snapshot cannot have more. */
export const MAX_EVENTS_PER_TICK = 1024
/**
 * A journal lists this many events of a tick. A tick with more is recorded as its result, so the steps of a replay never
 * add more: in older recordings, the rest were dropped.
 */
export const LISTED_EVENTS = 128

export class EventLog {
  readonly stride: number
  ints: Int32Array
  readonly historyTicks: number
  /** For how many events of each tick `ints` has room. */
  #capacity: number
  readonly #ticks: Int32Array
  readonly #counts: Int32Array

  /** Only a subclass that allocates its own memory passes `capacity`. */
  constructor(game: CompiledGame, historyTicks: number, capacity = 32) {
    let fields = 0
    for (const event of game.events) fields = Math.max(fields, event.fields.length)
    this.stride = EVENT_FIELDS + fields
    this.historyTicks = historyTicks
    this.#capacity = game.events.length === 0 ? 0 : capacity
    this.ints = new Int32Array(historyTicks * this.#capacity * this.stride)
    this.#ticks = new Int32Array(historyTicks).fill(-1)
    this.#counts = new Int32Array(historyTicks)
  }

  /** Starts a new tick, which replaces the oldest tick in the log. If it has begun before, its first `kept` events stay. */
  begin(tick: number, kept = 0): void {
    const slot = tick % this.historyTicks
    this.#ticks[slot] = tick
    this.#counts[slot] = kept
  }

  /**
   * Adds an event to a tick for which `begin` was called. Returns where the event starts in `ints`, or -1 if the tick
   * is full.
   */
  add(tick: number, eventIndex: number, key: number): number {
    const slot = tick % this.historyTicks
    const count = this.#counts[slot] ?? 0
    if (this.#ticks[slot] !== tick || count >= MAX_EVENTS_PER_TICK) return -1
    this.makeRoom(tick, count)
    this.#counts[slot] = count + 1
    const at = this.at(tick, count)
    this.ints.fill(0, at, at + this.stride)
    this.ints[at + EVENT_INDEX] = eventIndex
    this.ints[at + EVENT_KEY] = key
    return at
  }

  /** @internal Makes room for one more event after the first `count` of a tick. */
  protected makeRoom(_tick: number, count: number): void {
    if (count < this.#capacity) return
    const { ints } = this
    const length = this.#capacity * this.stride
    this.#capacity *= 2
    this.ints = new Int32Array(2 * ints.length)
    for (let at = 0; at < ints.length; at += length) this.ints.set(ints.subarray(at, at + length), 2 * at)
  }

  clear(): void {
    this.#ticks.fill(-1)
  }

  /** Number of events in a tick, or 0 if the tick is not kept any more. */
  count(tick: number): number {
    const slot = tick % this.historyTicks
    return this.#ticks[slot] === tick ? (this.#counts[slot] ?? 0) : 0
  }

  /** Returns the index in `ints` at which event `n` of a tick starts. */
  at(tick: number, n: number): number {
    return ((tick % this.historyTicks) * this.#capacity + n) * this.stride
  }
}
