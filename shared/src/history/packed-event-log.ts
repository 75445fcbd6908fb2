/** An `EventLog` whose memory follows the events that it has, also when they become fewer. */
import type { CompiledGame } from '../game/compiled-game.ts'
import { EventLog } from '../world/event-log.ts'

const MIN_EVENTS = 256

export class PackedEventLog extends EventLog {
  /** For each tick's slot: the position of its first event. The others follow without gaps. Positions count events. */
  readonly #starts: Int32Array
  /** For each position: the tick that has written it. */
  #writers = new Int32Array(0)
  #end = 0
  #begunTicks = 0

  constructor(game: CompiledGame, historyTicks = 128) {
    super(game, historyTicks, 0)
    this.#starts = new Int32Array(historyTicks)
  }

  override begin(tick: number, kept = 0): void {
    super.begin(tick, kept)
    this.#begunTicks = (this.#begunTicks + 1) % this.historyTicks
    // After a burst, it could take very long until the log is full again.
    if (this.#begunTicks === 0 && this.#writers.length > MIN_EVENTS) this.#compact(0)
  }

  protected override makeRoom(tick: number, count: number): void {
    if (this.#end + count >= this.#writers.length) this.#compact(count + 1)
    if (this.#startOf(tick) + count !== this.#end) this.#moveToEnd(tick)
    this.#writers[this.#end++] = tick
  }

  override at(tick: number, n: number): number {
    return (this.#startOf(tick) + n) * this.stride
  }

  #startOf(tick: number): number {
    return this.#starts[tick % this.historyTicks] ?? 0
  }

  #moveToEnd(tick: number): void {
    const count = this.count(tick)
    if (count > 0) this.ints.copyWithin(this.#end * this.stride, this.at(tick, 0), this.at(tick, count))
    this.#starts[tick % this.historyTicks] = this.#end
    for (let n = 0; n < count; n++) this.#writers[this.#end++] = tick
  }

  /** Closes the gaps that old ticks have left. Resizes the log if it would then be nearly full, or mostly empty. */
  #compact(events: number): void {
    const { ints, stride } = this
    const writers = this.#writers
    const end = this.#end
    this.#end = 0
    for (let position = 0; position < end; position++) {
      const tick = writers[position] as number
      if (this.count(tick) > 0 && this.#startOf(tick) === position) this.#moveToEnd(tick)
    }
    const needed = this.#end + events
    const length = Math.max(MIN_EVENTS, 2 * needed)
    if (4 * needed <= 3 * writers.length && writers.length <= 4 * length) return
    this.ints = new Int32Array(length * stride)
    this.ints.set(ints.subarray(0, this.#end * stride))
    this.#writers = new Int32Array(length)
    this.#writers.set(writers.subarray(0, this.#end))
  }
}
