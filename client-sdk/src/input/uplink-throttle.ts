/**
 * Decides how often a client sends datagrams. Each repeats the unacknowledged inputs, so a queue in the uplink makes them
 * larger, and they make the queue longer. Fewer datagrams carry the same inputs in far fewer bytes. Allocates nothing.
 */
import { THROTTLED_TICKS } from '@tickmesh/shared/internal'

/** A rise of the queueing delay by more than this counts as congestion. Shorter delays are rounded up to it. */
const QUEUE_STEP_MS = 30
/** A queue that has grown throttles for at least this many times its delay, so that it drains. */
const DRAIN_FACTOR = 12
/** Growth within this many ticks after a throttled time belongs to the same congestion. */
const RELAPSE_TICKS = 120
const MAX_THROTTLED_TICKS = 1_200
/** Each input is still in two datagrams. */
const MAX_GAP_TICKS = 2 * THROTTLED_TICKS

export class UplinkThrottle {
  /** The client sends the inputs of this many ticks together. */
  gapTicks = 1
  readonly #tickRate: number
  /** The uplink's shortest queue since it last grew. */
  #queueMs = QUEUE_STEP_MS
  #lastWaitedMs = 0
  #untilTick = -1
  #durationTicks = 0

  constructor(tickRate: number) {
    this.#tickRate = tickRate
  }

  /**
   * An input has waited `waitedMs` in the uplink. Each time that the queue grows, datagrams are throttled for twice as long.
   * A steady queue comes from other traffic.
   */
  onQueue(waitedMs: number, serverTick: number): void {
    // Jitter delays single packets, but a queue delays all of them.
    const queueMs = Math.min(waitedMs, this.#lastWaitedMs)
    this.#lastWaitedMs = waitedMs
    if (queueMs > this.#queueMs + QUEUE_STEP_MS) {
      const doubled = serverTick < this.#untilTick + RELAPSE_TICKS ? 2 * this.#durationTicks : 0
      const drainTicks = ((DRAIN_FACTOR * queueMs * this.#tickRate) / 1000) | 0
      this.#durationTicks = Math.min(MAX_THROTTLED_TICKS, Math.max(doubled, drainTicks))
      this.#untilTick = serverTick + this.#durationTicks
    } else if (queueMs > this.#queueMs) return
    this.#queueMs = Math.max(QUEUE_STEP_MS, queueMs)
  }

  /**
   * Chooses the next gap. At `serverTick`, the server had received no message with `unheardTick` or a later input. That
   * shows a queue long before its delay can be measured, which needs packets that have left it.
   */
  update(serverTick: number, unheardTick: number): void {
    // A gap is less than half of the lateness that causes it, so it cannot keep itself up.
    const lateTicks = serverTick - unheardTick
    if (lateTicks > 2 * MAX_GAP_TICKS) this.gapTicks = MAX_GAP_TICKS
    else this.gapTicks = lateTicks > 2 * THROTTLED_TICKS || serverTick < this.#untilTick ? THROTTLED_TICKS : 1
  }
}
