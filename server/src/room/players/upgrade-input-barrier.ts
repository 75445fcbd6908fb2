/** Before an upgrade, clients are paused. This says when their last inputs have arrived, because reloaded clients cannot send them again. */
import type { ServerPlayer } from './player.ts'

/** The longest wait. A client whose network is gone never confirms the pause. */
const MAX_WAIT_MS = 1_000
/** Over WebRTC, an input can be lost or come after the confirmation. The client repeats it within a round trip and this time. */
const REPEAT_MS = 100

export class UpgradeInputBarrier {
  readonly #pausedMs: number

  /** Create this object when the pause is announced. */
  constructor(players: readonly ServerPlayer[], nowMs: number) {
    this.#pausedMs = nowMs
    for (const { input } of players) input.hasStopped = false
  }

  haveArrived(players: readonly ServerPlayer[], nowMs: number): boolean {
    const waitedMs = nowMs - this.#pausedMs
    const isDone = ({ seated, connection, input }: ServerPlayer) =>
      !seated ||
      !connection.isOpen ||
      input.direct !== undefined ||
      (input.hasStopped && (connection.link.ordered || waitedMs >= input.timing.rttMs + REPEAT_MS))
    return waitedMs >= MAX_WAIT_MS || players.every(isDone)
  }
}
