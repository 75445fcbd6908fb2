/**
 * The simulated players that load one server. Each sends one input per tick. They take turns, so that their inputs are
 * spread evenly over the tick. Keep this code fast: players that use one core must be able to keep one core of the
 * server busy.
 */
import { setTimeout as wait } from 'node:timers/promises'
import type { LoadPlayer } from './player.ts'

const JOIN_TIMEOUT_MS = 30_000

export class Swarm<Player extends LoadPlayer> {
  readonly players: Player[] = []
  /** How often a player had its turn. */
  protected inputs = 0
  private readonly tickMs: number
  private turn = 0
  private pacedMs = performance.now()
  private timer: NodeJS.Timeout | undefined

  constructor(tickRate: number) {
    this.tickMs = 1000 / tickRate
    this.pump()
  }

  /**
   * Lets players join, `atOnce` at a time, until there are `count`. Resolves when all of them receive the game's state.
   * Throws if one cannot join.
   */
  async join(count: number, atOnce: number, make: (index: number) => Player): Promise<void> {
    while (this.players.length < count) {
      for (let n = Math.min(atOnce, count - this.players.length); n > 0; n--)
        this.players.push(make(this.players.length))
      const untilMs = performance.now() + JOIN_TIMEOUT_MS
      while (!this.players.every(({ playing }) => playing)) {
        this.throwFailure()
        if (performance.now() > untilMs)
          throw new Error(
            `not all players joined within ${JOIN_TIMEOUT_MS / 1000} s. Try fewer players, or a less busy machine.`,
          )
        await wait(2)
      }
    }
  }

  /** Throws if a player's connection ended, because then the figures are wrong. */
  throwFailure(): void {
    const failed = this.players.find(({ failure }) => failure !== undefined)
    if (failed !== undefined)
      throw new Error(
        `the connection of a player ended. If the machine is busy, try fewer players. The reason was: ${failed.failure}`,
      )
  }

  /** Sends the inputs that became due since the last call. The players take turns. */
  private pump(): void {
    const nowMs = performance.now()
    const count = this.players.length
    // If this process is too slow, it skips inputs instead of sending many at once later.
    const elapsedMs = Math.min(this.tickMs, nowMs - this.pacedMs)
    const due = Math.floor((elapsedMs * count) / this.tickMs)
    for (let n = 0; n < due; n++) {
      this.turn = this.turn + 1 < count ? this.turn + 1 : 0
      this.players[this.turn]?.sendInput(nowMs)
    }
    this.inputs += due
    this.pacedMs =
      count === 0 || nowMs - this.pacedMs > this.tickMs ? nowMs : this.pacedMs + (due * this.tickMs) / count
    this.timer = setTimeout(() => this.pump(), 1)
  }

  end(): void {
    clearTimeout(this.timer)
    for (const player of this.players) player.leave()
    this.players.length = 0
  }
}
