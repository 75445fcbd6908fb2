/**
 * Decides whether a team has won a ranked match because all others have left. Without this, a loser could escape by
 * leaving, because the winner would then leave, too.
 *
 * A team wins only once one of its players has outstayed the others. So if all leave together, or one outage cuts all
 * off, the order in which the server removes them decides nothing.
 */
import type { CloseReason } from '@tickmesh/shared'
import { MAX_SILENCE_MS, RECONNECTABLE_CODES } from '../../room/connection/player-connection.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { TickTimers } from '../../room/rules/tick-timers.ts'

interface ForfeitParts {
  readonly match: { readonly tick: number; readonly game: { readonly tickRate: number } }
  readonly timers: TickTimers
  readonly closePolicy: { readonly reason: CloseReason | undefined }
}

export class ForfeitTracker {
  /** The last team. It has not won yet. */
  readonly team: number
  readonly #players: readonly ServerPlayer[]
  readonly #closePolicy: ForfeitParts['closePolicy']
  readonly #sinceTick: number
  /** From this tick on, the server would know if the team had gone together with its last rival. */
  readonly #sureTick: number

  /** `players` are those of the team. `why` is the reason of the last player who has left. */
  constructor(team: number, players: readonly ServerPlayer[], why: CloseReason | undefined, parts: ForfeitParts) {
    const { tick, game } = parts.match
    // A farewell takes half a round trip. A dead connection looks open until it has been silent for long.
    const farewellMs = Math.max(0, ...players.map(({ snapshots: { rtt } }) => rtt.meanMs / 2 + 2 * rtt.jitterMs || 0))
    const waitMs = why !== undefined && RECONNECTABLE_CODES.has(why.code) ? MAX_SILENCE_MS : farewellMs
    this.team = team
    this.#players = players
    this.#closePolicy = parts.closePolicy
    this.#sinceTick = tick
    this.#sureTick = tick + Math.round((waitMs * game.tickRate) / 1000)
    // This ends an idle period of the room.
    parts.timers.setAlarm(tick, waitMs, () => {})
  }

  isWon(tick: number): boolean {
    for (let i = 0; i < this.#players.length; i++) {
      const player = this.#players[i]
      if (player?.seated !== true || !player.connection.isOpen) continue
      // Rules may answer the rival's leaving by sending the winner away, or by closing the room.
      if (player.connection.isEnding || this.#closePolicy.reason !== undefined) return true
      if (tick >= this.#sureTick || player.snapshots.ackTick >= this.#sinceTick) return true
    }
    return false
  }
}
