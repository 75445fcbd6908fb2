/** The `player` object that the game's server code gets. */
import { NetError } from '@tickmesh/shared'
import { FULL_TEXTS, nameHabits, type PlainObject, printAsPlain } from '@tickmesh/shared/internal'
import type { Presence } from '../api/departed-player-guard.ts'
import { checkedGrace, type Grace } from '../api/grace.ts'
import type { Player, PlayerStats, WatchOptions } from '../api/rules-api.ts'
import type { PlayerConnection } from '../connection/player-connection.ts'
import type { SnapshotAckTracker } from '../connection/snapshot-ack-tracker.ts'
import {
  ACK_IMPOSSIBLE,
  DELAY_TOO_LONG,
  INPUT_CONTRADICTS,
  INPUT_IGNORED,
  PRESS_TOO_FAST,
  STAMP_CLAMPED,
} from '../inputs/cheat-suspicion-counters.ts'
import type { PlayerInput } from '../inputs/player-input.ts'
import type { AttributeSet } from '../match/attribute-set.ts'
import type { PlayerTeams } from './player-team.ts'
import type { Newcomer } from './resume-token.ts'

/** Who watches whom in a room. */
export interface PlayerWatches {
  seatWatchedBy(player: object): number | undefined
  set(player: object, other: object | undefined, options: WatchOptions): void
}

interface PlayerParts {
  readonly seat: number
  readonly who: Newcomer
  readonly presence: Presence
  readonly awayTicks: number
  readonly attributes: AttributeSet
  readonly connection: PlayerConnection
  readonly input: PlayerInput
  readonly snapshots: SnapshotAckTracker
}

export class PlayerFacade implements Player {
  readonly seat: number
  readonly id: string
  readonly options: unknown
  readonly identity: unknown
  readonly isBot: boolean
  readonly #parts: PlayerParts
  readonly #clock: { nowMs(): number }
  readonly #joinedAtMs: number
  readonly #tickRate: number
  readonly #teams: PlayerTeams | undefined
  readonly #setGrace: ((ms: number | undefined) => void) | undefined
  readonly #watches: PlayerWatches | undefined

  constructor(
    parts: PlayerParts,
    clock: { nowMs(): number },
    tickRate: number,
    teams?: PlayerTeams,
    watches?: PlayerWatches,
    setGrace?: (ms: number | undefined) => void,
  ) {
    this.#setGrace = setGrace
    this.#watches = watches
    this.#teams = teams
    this.#parts = parts
    this.#clock = clock
    this.#joinedAtMs = clock.nowMs()
    this.#tickRate = tickRate
    this.seat = parts.seat
    this.id = parts.who.id
    this.options = parts.who.options
    this.identity = parts.who.identity
    this.isBot = parts.who.isBot === true
    parts.attributes.beforeWrite = () => PlayerFacade.checkPresence(this, 'a write to player.attributes')
    parts.attributes.isLeaving = () => this.hasLeft
    Object.defineProperties(this, GETTERS)
  }

  /** Call this when the rules do something for a player. `call` is what they have called, such as `room.send`. */
  static checkPresence(player: object, call: string): void {
    if (!(#parts in player)) return
    const { who, presence } = player.#parts
    presence.wakeRoom?.()
    presence.lateCalls?.check(who.id, presence, call)
  }

  /** Each room has one guard, so it also tells whose player this is, even after the player has left. */
  static guardOf(player: PlayerFacade): Presence['lateCalls'] {
    return player.#parts.presence.lateCalls
  }

  get hasLeft(): boolean {
    return this.#parts.presence.state !== 'here'
  }

  get connected(): boolean {
    return !this.#parts.connection.isEnding
  }

  get team(): number {
    return this.#teams?.of(this.#parts) ?? 0
  }

  set team(team: number) {
    PlayerFacade.checkPresence(this, 'player.team')
    this.#teams?.set(this.#parts, team)
  }

  get watching(): number | undefined {
    return this.#watches?.seatWatchedBy(this)
  }

  watch(other: Player | undefined, options: WatchOptions = {}): void {
    if (this.#watches === undefined)
      throw new NetError(
        'BAD_STATE',
        'player.watch was called, but the game does not declare that players can watch.',
        'Add `watch: watchable()` to defineGame, with `maxMsAgo` for a kill cam.',
      )
    if (other !== undefined && !(other instanceof PlayerFacade))
      throw new NetError(
        'BAD_ARGUMENT',
        `player.watch got ${String(other)}, which is no player.`,
        'Pass `room.players.get(seat)`, or undefined to end the watch.',
      )
    PlayerFacade.checkPresence(this, 'player.watch')
    this.#watches.set(this, other, options)
  }

  setGrace(grace: Grace | undefined): void {
    const ms = checkedGrace('player.setGrace', grace)
    PlayerFacade.checkPresence(this, 'player.setGrace')
    if (!this.hasLeft) this.#setGrace?.(ms)
  }

  get awayMs(): number {
    this.#parts.presence.wakeRoom?.()
    return (this.#parts.awayTicks * 1000) / this.#tickRate
  }

  get idleMs(): number {
    this.#parts.presence.wakeRoom?.()
    return this.#parts.input.idle.ms
  }

  get attributes(): PlainObject {
    return this.#parts.attributes.draft
  }

  setAttributes(patch: Readonly<Record<string, unknown>>): void {
    PlayerFacade.checkPresence(this, 'player.setAttributes')
    if (this.#parts.presence.state !== 'gone') this.#parts.attributes.merge(patch)
  }

  get stats(): PlayerStats {
    const { connection, snapshots, input } = this.#parts
    const { totals } = input.suspicion
    const seconds = Math.max(1, (this.#clock.nowMs() - this.#joinedAtMs) / 1000)
    return {
      rttMs: snapshots.rtt.meanMs,
      jitterMs: snapshots.rtt.jitterMs,
      marginMs: input.buffer.usualMarginMs,
      lateInputs: input.buffer.late.inputs,
      ignoredInputs: totals[INPUT_IGNORED] ?? 0,
      contradictedInputs: totals[INPUT_CONTRADICTS] ?? 0,
      clampedStamps: totals[STAMP_CLAMPED] ?? 0,
      refusedPresses: input.buffer.refusedPresses,
      fastPresses: totals[PRESS_TOO_FAST] ?? 0,
      excessDelays: totals[DELAY_TOO_LONG] ?? 0,
      inventedAcks: totals[ACK_IMPOSSIBLE] ?? 0,
      lostMessages: connection.lostMessages,
      bytesPerSecond: connection.bytesSent / seconds,
      framesSkipped: snapshots.framesSkipped,
    }
  }
}

/** Each player has these as its own properties, so that `{ ...player }` and `JSON.stringify` see them. */
const GETTERS = Object.fromEntries(
  Object.entries(Object.getOwnPropertyDescriptors(PlayerFacade.prototype))
    .filter(([, { get }]) => get !== undefined)
    .map(([name, descriptor]) => [name, { ...descriptor, enumerable: true }]),
)
printAsPlain(PlayerFacade.prototype)
if (FULL_TEXTS) nameHabits(PlayerFacade.prototype, 'the rules', 'player')
