/**
 * Replaces the prediction for spectators. It simulates nothing, so everything is drawn from the server's snapshots.
 * `spectate` passes it in, so that clients of players do not load it.
 */
import type { CompiledGame, SnapshotSource } from '@tickmesh/shared/internal'
import type { InputAccumulator } from '../input/input-accumulator.ts'
import { type PredictionOptions, RollbackPrediction } from './rollback-reconciliation.ts'

export class SpectatorPrediction extends RollbackPrediction {
  readonly #nothing: Int32Array
  #receivedTick = -1

  constructor(game: CompiledGame, seat: number, snapshots: SnapshotSource, options: PredictionOptions) {
    super(game, seat, snapshots, { ...options, inputDelayTicks: 0, syncTestTicks: 0 })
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
  override advance(accumulator: InputAccumulator): void {
    this.skipTo(this.tick + 1)
    this.inputs.rows.set(accumulator.held, this.inputs.rowOffset(this.inputs.slotFor(this.tick)))
    accumulator.clearPresses()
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
