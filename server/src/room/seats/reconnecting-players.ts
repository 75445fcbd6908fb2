/**
 * Players who were connected when the room moved or was taken over, or when its migration failed. Their clients connect again
 * at once, so the room waits a short time for them and for their inputs. Without these inputs, the next ticks would
 * differ from what the players already see.
 */
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { ServerPlayer } from '../players/player.ts'

const WAIT_MS = 300
/** After an upgrade, clients must load the new version before they connect. */
export const RELOAD_WAIT_MS = 4_000
/** After a restart, clients dial less than a second apart. A newcomer to the room waits this long at most. */
export const RESTART_WAIT_MS = 1_500
/** When all players are back, the room waits at most this long for their inputs. */
const INPUTS_MS = 150

interface Wait {
  readonly timer: TickTimer
  readonly untilMs: number
  readonly end: () => void
  cancel: () => void
  /** True once all players are back, and the room waits only for their inputs. */
  isForInputs: boolean
}

export class ReconnectingPlayers {
  /** The players who have not connected yet. */
  readonly missing = new Set<ServerPlayer>()
  /** The players who have connected, but have not sent inputs yet. */
  private readonly silent = new Set<ServerPlayer>()
  private current: Wait | undefined

  /** Calls `end` when all players are back, or after `waitMs`. Without a timer, or if all are back, calls it at once. */
  wait(timer: TickTimer | undefined, end: () => void, waitMs = WAIT_MS): void {
    this.cancel()
    if (this.missing.size === 0 || timer === undefined) return end()
    const untilMs = timer.nowMs() + waitMs
    this.current = { timer, untilMs, end, cancel: timer.wakeAt(untilMs, () => this.end()), isForInputs: false }
  }

  /** Call this when one of the missing players has connected and got its welcome. */
  connected(player: ServerPlayer): void {
    if (player.who.isBot !== true) this.silent.add(player)
    this.check()
  }

  /** Call this when inputs of a player have arrived. */
  inputReceived(player: ServerPlayer): void {
    if (this.silent.size > 0 && this.silent.delete(player)) this.check()
  }

  cancel(): void {
    this.current?.cancel()
    this.current = undefined
  }

  /** Stops waiting, and returns the players who are not back. */
  takeMissing(): readonly ServerPlayer[] {
    const missing = [...this.missing]
    this.missing.clear()
    this.silent.clear()
    return missing
  }

  private end(): void {
    const { current } = this
    this.cancel()
    current?.end()
  }

  private check(): void {
    const { current } = this
    if (current === undefined || this.missing.size > 0) return
    if (this.silent.size === 0) return this.end()
    if (current.isForInputs) return
    current.isForInputs = true
    current.cancel()
    const { timer, untilMs } = current
    current.cancel = timer.wakeAt(Math.min(untilMs, timer.nowMs() + INPUTS_MS), () => this.end())
  }
}
