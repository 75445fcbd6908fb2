/**
 * The events of the newest ticks, stored as integers in memory that is allocated at the start. If a tick has too many
 * events, the rest are dropped and counted.
 */
import type { CompiledGame } from '../game/compiled-game.ts'

/**
 * Where the parts of an event are: the index of its kind, the key by which a client recognises an event that it
 * predicted (0 for none), and the raw values of its fields.
 */
export const EVENT_INDEX = 0
export const EVENT_KEY = 1
export const EVENT_FIELDS = 2

export class EventLog {
  readonly stride: number
  readonly maxPerTick: number
  readonly ints: Int32Array
  /** Number of events that were dropped because their tick was full. */
  dropped = 0
  /** The kind of the event that was dropped last. */
  droppedIndex = 0
  readonly historyTicks: number
  readonly #ticks: Int32Array
  readonly #counts: Int32Array

  /** Only a subclass that allocates its own memory passes `allocatedTicks`. */
  constructor(game: CompiledGame, historyTicks: number, maxPerTick = 128, allocatedTicks = historyTicks) {
    let fields = 0
    for (const event of game.events) fields = Math.max(fields, event.fields.length)
    this.stride = EVENT_FIELDS + fields
    this.historyTicks = historyTicks
    this.maxPerTick = game.events.length === 0 ? 0 : maxPerTick
    this.ints = new Int32Array(allocatedTicks * this.maxPerTick * this.stride)
    this.#ticks = new Int32Array(historyTicks).fill(-1)
    this.#counts = new Int32Array(historyTicks)
  }

  /** Starts a new tick, which replaces the oldest tick in the log. If it has begun before, its first `kept` events stay. */
  begin(tick: number, kept = 0): void {
    if (this.maxPerTick === 0) return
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
    if (this.#ticks[slot] !== tick || count >= this.maxPerTick) {
      this.dropped++
      this.droppedIndex = eventIndex
      return -1
    }
    this.#counts[slot] = count + 1
    const at = this.at(tick, count)
    this.ints.fill(0, at, at + this.stride)
    this.ints[at + EVENT_INDEX] = eventIndex
    this.ints[at + EVENT_KEY] = key
    return at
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
    return ((tick % this.historyTicks) * this.maxPerTick + n) * this.stride
  }
}
