/**
 * Replaces the prediction for spectators. It simulates nothing, so everything is drawn from the server's snapshots.
 * `spectate` passes it in, so that pages of players do not load it.
 */
import type { CompiledGame, SnapshotSource } from '@tickmesh/shared/internal'
import type { InputLatch } from '../input/input-latch.ts'
import { Prediction, type PredictionOptions } from './prediction.ts'

export class Watching extends Prediction {
  readonly #nothing: Int32Array
  #receivedTick = -1

  constructor(game: CompiledGame, seat: number, frames: SnapshotSource, options: PredictionOptions) {
    super(game, seat, frames, { ...options, inputDelayTicks: 0, syncTestTicks: 0 })
    this.#nothing = new Int32Array(game.worldInts)
  }

  override get present(): Int32Array {
    return this.#nothing
  }

  override get blocked(): boolean {
    return this.#receivedTick < 0 || this.tick - this.#receivedTick >= this.maxAheadTicks
  }

  override predicts(): boolean {
    return false
  }

  /** A spectator has no input, but each message to the server must contain one. So each tick gets a neutral input. */
  override advance(latch: InputLatch): void {
    this.skipTo(this.tick + 1)
    this.inputs.rows.set(latch.levels, this.inputs.rowOffset(this.inputs.slotFor(this.tick)))
    latch.clearPresses()
  }

  override tentative(): Int32Array {
    return this.#nothing
  }

  override onSnapshot(tick: number): void {
    this.#receivedTick = tick
    if (tick > this.tick) this.skipTo(tick)
  }

  override skipTo(tick: number): void {
    this.tick = tick
    this.inputTick = tick
    this.firstInputTick = tick + 1
  }
}
