/**
 * Counts a server's ticks and measures how late they start. It allocates nothing, so that it does not disturb the
 * server.
 */
import { percentile } from '../figures.ts'

const MAX_SAMPLES = 1 << 19

/** Tells when each tick of a room is due. The room's most punctual tick counts as on time. */
export class RoomPhase {
  earliestMs = Number.POSITIVE_INFINITY
  epoch = -1
}

export class TickMeter {
  roomTicks = 0
  clientTicks = 0
  private readonly tickMs: number
  private readonly samples = new Float64Array(MAX_SAMPLES)
  private readonly ticksPerState: number
  private sampled = 0
  private epoch = 0

  /** Lateness is measured only for ticks whose state is sent. A server may run the others later on purpose. */
  constructor(tickMs: number, ticksPerState = 1) {
    this.ticksPerState = ticksPerState
    this.tickMs = tickMs
  }

  start(): void {
    this.roomTicks = 0
    this.clientTicks = 0
    this.sampled = 0
    this.epoch++
  }

  /** Call this at the start of each tick. */
  tick(room: RoomPhase, tick: number, players: number, nowMs: number): void {
    this.roomTicks++
    this.clientTicks += players
    if (tick % this.ticksPerState !== 0) return
    const phase = nowMs - tick * this.tickMs
    if (room.epoch !== this.epoch) {
      room.epoch = this.epoch
      room.earliestMs = phase
    } else if (phase < room.earliestMs) {
      room.earliestMs = phase
    }
    this.samples[this.sampled++ % MAX_SAMPLES] = phase - room.earliestMs
  }

  /**
   * Returns how late the ticks started, as a percentile. `share` is the percentile, from 0 to 1. Returns 0 if there
   * were no ticks.
   */
  lateness(share: number): number {
    const kept = Math.min(this.sampled, MAX_SAMPLES)
    return kept === 0 ? 0 : percentile(this.samples.subarray(0, kept), share)
  }
}
