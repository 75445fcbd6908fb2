/** Tracks the accounts that may join a locked room: those that have a seat, or have just left. */
import { hashText } from '@tickmesh/shared/internal'
import { accountOf } from '../../store/account.ts'
import { joinerOf } from '../players/joiner.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Newcomer } from '../players/resume-token.ts'

/** For how long a player may join again. A page that reloads without `resumeAfterReload` leaves first. */
export const REJOIN_MS = 15_000
const REJOIN_PREFIX = 'rejoin:'

/** The id of the reservation for an interrupted `onJoin`. Undefined if that client cannot be told from others. */
export function rejoinIdOf(who: Newcomer): string | undefined {
  const joiner = joinerOf(who)
  return joiner === undefined ? undefined : REJOIN_PREFIX + hashText(joiner)
}

export function isRejoinId(id: string): boolean {
  return id.startsWith(REJOIN_PREFIX)
}

export class ReturningPlayers {
  /** Newcomers whose account could return when they arrived. Their character may load for longer than that lasts. */
  readonly #admitted = new WeakSet<Newcomer>()
  /** Maps an account that has left to its deadline for joining again. Entries are in order of deadline. */
  readonly #untilMs = new Map<string, number>()
  readonly #players: readonly ServerPlayer[]
  readonly #clock: { nowMs(): number }

  constructor(players: readonly ServerPlayer[], clock: { nowMs(): number }) {
    this.#players = players
    this.#clock = clock
  }

  hasAccountOf(identity: unknown): boolean {
    const account = accountOf(identity)
    if (account === undefined) return false
    if ((this.#untilMs.get(account) ?? Number.NEGATIVE_INFINITY) > this.#clock.nowMs()) return true
    return this.#players.some((player) => this.#accountInRoom(player) === account)
  }

  /** Returns whether this newcomer is a returning player, and remembers a yes until its `onJoin`. */
  recognize(who: Newcomer): boolean {
    if (this.hasAccountOf(who.identity)) this.#admitted.add(who)
    return this.#admitted.has(who)
  }

  leftBy(player: ServerPlayer): void {
    if (isKicked(player)) this.#untilMs.delete(accountOf(player.who.identity) ?? '')
    const account = this.#accountInRoom(player)
    if (account === undefined) return
    const nowMs = this.#clock.nowMs()
    for (const [other, untilMs] of this.#untilMs) {
      if (untilMs > nowMs) break
      this.#untilMs.delete(other)
    }
    this.#untilMs.delete(account)
    this.#untilMs.set(account, nowMs + REJOIN_MS)
  }

  /** Undefined for a player who was never let in, or was kicked. */
  #accountInRoom(player: ServerPlayer): string | undefined {
    const { who, hasSat, presence } = player
    if (who.isBot === true || isKicked(player)) return undefined
    return hasSat || presence.isJoining || this.#admitted.has(who) ? accountOf(who.identity) : undefined
  }
}

function isKicked({ leaveReason, connection }: ServerPlayer): boolean {
  return (leaveReason ?? connection.endReason)?.code === 'KICKED'
}
