/** Keeps one host in a waiting room. While no human is connected, it may have none. */
import type { Timer } from '../../room/api/rules-api.ts'
import type { Match } from '../../room/match/match.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { HookRunner } from '../../room/rules/hook-runner.ts'
import type { TickTimers } from '../../room/rules/tick-timers.ts'

export interface HostSuccessionParts {
  readonly match: Match
  readonly players: readonly ServerPlayer[]
  readonly hooks: HookRunner
  readonly timers: Pick<TickTimers, 'setAlarm'>
}

/** A host who switches apps to send the invitation is disconnected meanwhile, and should still be the host afterwards. */
const HOST_AWAY_MS = 30_000

export class HostSuccession {
  readonly #parts: HostSuccessionParts
  /** Set while the host is away. It wakes an idle room when the host's time is over. */
  #alarm: { readonly sinceTick: number; readonly timer: Timer } | undefined

  constructor(parts: HostSuccessionParts) {
    this.#parts = parts
  }

  beforeJoin(newcomer: ServerPlayer): void {
    this.update()
    if (newcomer.who.isBot !== true && this.#host() === undefined) this.#set(newcomer, true)
  }

  /** A host who leaves keeps its `isHost`, for `onLeave`. */
  beforeLeave(leaver: ServerPlayer): void {
    if (this.#host() === leaver) this.#appoint()
  }

  update(): void {
    const { match } = this.#parts
    let host = this.#host()
    if (host?.away === true && host.awayTicks * 1000 >= HOST_AWAY_MS * match.game.tickRate) {
      this.#set(host, false)
      host = this.#host()
    }
    if (host === undefined) this.#appoint()
    const sinceTick = host?.away === true ? match.tick - host.awayTicks : undefined
    if (sinceTick !== this.#alarm?.sinceTick) this.#setAlarm(sinceTick)
  }

  #host(): ServerPlayer | undefined {
    const { players } = this.#parts
    for (let i = 0; i < players.length; i++) {
      const player = players[i] as ServerPlayer
      if (player.attributes.now.isHost === true && player.presence.state !== 'gone') return player
    }
    return undefined
  }

  #appoint(): void {
    const successor = this.#parts.players.find(mayHost)
    if (successor !== undefined) this.#set(successor, true)
  }

  #set(player: ServerPlayer, isHost: boolean): void {
    this.#parts.hooks.call('waitingRoom.host', player, () => player.attributes.merge({ isHost }))
  }

  #setAlarm(sinceTick: number | undefined): void {
    this.#alarm?.timer.cancel()
    this.#alarm = undefined
    if (sinceTick !== undefined)
      this.#alarm = { sinceTick, timer: this.#parts.timers.setAlarm(sinceTick, HOST_AWAY_MS, () => {}) }
  }
}

function mayHost({ seated, who, presence, connection }: ServerPlayer): boolean {
  return seated && who.isBot !== true && presence.state === 'here' && !connection.isEnding
}
