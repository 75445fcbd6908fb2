/**
 * Records the server's whole state at the end of each tick, to compare it with what clients show. The memory is
 * allocated in advance and copying a tick is fast, so the recording hardly slows the measured server down.
 */
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { Truth } from './messages.ts'

export class TruthLog {
  private readonly worlds: Int32Array
  private readonly ticks: number[] = []
  private readonly game: CompiledGame
  private readonly max: number
  private keeping = false

  constructor(game: CompiledGame, seconds: number) {
    this.game = game
    this.max = Math.ceil(seconds * game.tickRate)
    // Writing to the memory in advance makes the operating system assign it now, and not during the measurement.
    this.worlds = new Int32Array(this.max * game.worldInts).fill(-1)
  }

  start(): void {
    this.keeping = true
    this.ticks.length = 0
  }

  /** Call this when `tick` starts. It records `ints`, which is then still the state at the end of the previous tick. */
  beforeTick(tick: number, ints: Int32Array): void {
    const ended = tick - 1
    if (!this.keeping || this.ticks.length === this.max) return
    this.worlds.set(ints, this.ticks.length * this.game.worldInts)
    this.ticks.push(ended)
  }

  get truth(): Truth {
    return { ticks: this.ticks, worlds: this.worlds.subarray(0, this.ticks.length * this.game.worldInts) }
  }
}
