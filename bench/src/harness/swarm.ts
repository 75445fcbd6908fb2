/**
 * The simulated players that load one server. Each sends one input per tick. They take turns, so that their inputs are
 * spread evenly over the tick. Keep this code fast: players that use one core must be able to keep one core of the
 * server busy.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { busyMeter } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { stopwatch } from '../cpu-time.ts'
import { grown, sum } from '../figures.ts'
import type { LoadPlayer } from './raw-player.ts'

const JOIN_TIMEOUT_MS = 30_000

/** CPU time and `clientsBusyShare` are those of this whole process. */
export type Swarmed = ReturnType<ReturnType<Swarm<LoadPlayer>['count']>>

export class Swarm<Player extends LoadPlayer> {
  readonly players: Player[] = []
  /** How often a player had its turn. */
  private inputs = 0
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
  async fill(count: number, atOnce: number, make: (index: number) => Player): Promise<void> {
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

  get counts() {
    const total = (name: 'states' | 'bytesIn') => sum(this.players.map((player) => player[name]))
    return { states: total('states'), bytesIn: total('bytesIn'), inputs: this.inputs }
  }

  count() {
    const [before, spent, busyShare] = [this.counts, stopwatch(), busyMeter()]
    return () => {
      this.throwFailure()
      return { ...spent(), clientsBusyShare: busyShare(), ...grown(before, this.counts), players: this.players.length }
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

  leave(): void {
    clearTimeout(this.timer)
    for (const player of this.players) player.leave()
    this.players.length = 0
  }
}
