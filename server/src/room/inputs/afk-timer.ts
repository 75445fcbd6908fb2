/** Measures for how long a player has not changed what it holds, and has not pressed anything. */
import type { CompiledGame, Simulation } from '@tickmesh/shared/internal'
import { seatInput } from '../match/seat-presence.ts'

export class AfkTimer {
  /** True if the player has changed or pressed something in the newest tick. Private inputs do not count. */
  hasChanged = false
  /** True if the player has joined, changed any input or sent a message since `ClientParking` last looked. */
  hasActed = true
  /** Counts ticks, not clock time, so it does not grow while the room is paused. */
  ticks = 0
  private readonly tickRate: number
  /** What the player held at its last change, then how often it had pressed each button. */
  private readonly known: Int32Array

  constructor({ inputWidth, levels, tickRate }: CompiledGame) {
    this.tickRate = tickRate
    this.known = Int32Array.from({ length: inputWidth }, (_, column) => levels[column]?.field.initial ?? 0)
  }

  get ms(): number {
    return (this.ticks * 1000) / this.tickRate
  }

  skip(ticks: number): void {
    this.ticks += ticks
  }

  /**
   * Call this once a tick, after the simulation got the player's inputs. `isReleased`: inputs are missing, so the server
   * has released the player's efforts. That is no change by the player.
   */
  update({ game, world }: Simulation, seat: number, isReleased: boolean): void {
    const { known } = this
    this.ticks++
    this.hasChanged = false
    for (let column = 0; column < known.length; column++) {
      if (isReleased && game.levels[column]?.isSetting === false) continue
      const value = seatInput(game, world.ints, seat, column)
      if (value === known[column]) continue
      known[column] = value
      this.ticks = 0
      this.hasActed = true
      if (column >= game.levels.length || game.levels[column]?.private === false) this.hasChanged = true
    }
  }
}
