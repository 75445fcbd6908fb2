/**
 * What the server keeps for one player: who it is, its seat, its inputs and its connection. Spectators have such an
 * object, too, with seat 0. The game's server code gets only `forRules`.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { CompiledGame, Link } from '@tickmesh/shared/internal'
import type { DepartedPlayerGuard, Presence } from '../api/departed-player-guard.ts'
import type { Player } from '../api/rules-api.ts'
import { type ConnectionOptions, PlayerConnection } from '../connection/player-connection.ts'
import { ReceivedMessageCounter } from '../connection/received-message-counter.ts'
import { SnapshotAckTracker } from '../connection/snapshot-ack-tracker.ts'
import { PlayerInput, type PlayerInputOptions } from '../inputs/player-input.ts'
import { AttributeSet } from '../match/attribute-set.ts'
import type { Transaction } from '../match/transaction.ts'
import { PlayerFacade, type PlayerWatches } from './player-facade.ts'
import type { PlayerTeams } from './player-team.ts'
import type { Newcomer, Reservation } from './resume-token.ts'
import type { ReplicatedSession } from './session-state.ts'

export interface PlayerOptions extends PlayerInputOptions, ConnectionOptions {
  readonly transaction: Transaction
  /** Undefined for spectators. */
  readonly lateCalls?: DepartedPlayerGuard
  /** Undefined for spectators. */
  readonly teams?: PlayerTeams
  /** Undefined for spectators, and unless the game is `watchable`. */
  readonly watches?: PlayerWatches | undefined
  /** Undefined for spectators. */
  readonly wakeRoom?: () => void
  /** Undefined for spectators. */
  readonly setGrace?: (player: ServerPlayer, ms: number | undefined) => void
}

export class ServerPlayer {
  readonly id: string
  readonly seat: number
  readonly who: Newcomer
  readonly attributes: AttributeSet
  readonly connection: PlayerConnection
  readonly input: PlayerInput
  readonly snapshots: SnapshotAckTracker
  /** The game's messages from this player. */
  readonly messages = new ReceivedMessageCounter()
  /**
   * What clients know. `isListed`: the others know of this player. `isAway`: they know that its connection is lost.
   * `changes`: how many changes of attributes and players this client has got. `hasWelcome`: it has confirmed a welcome.
   */
  readonly known = { isListed: false, isAway: false, changes: 0, hasWelcome: false }
  readonly forRules: Player
  readonly presence: Presence
  reservation: Reservation | undefined
  /** True from the moment that `onJoin` runs until the player leaves. */
  seated = false
  /** True once `onJoin` has accepted the player. */
  hasSat = false
  /**
   * True from the loss of the connection until the player is back. It stays true if the grace time runs out. It is false
   * while the room waits for the player after a migration or a takeover, although the player has no connection then.
   */
  away = false
  /** For how many ticks the player has been away. `DisconnectedPlayers` sets it. */
  awayTicks = 0
  /** The first tick that may carry out the player's pending join or leave. See `RoomTickClock.tickOfArrival`. */
  changeTick = 0
  /** Why the player has to give up its seat. Undefined while it may keep the seat. */
  leaveReason: CloseReason | undefined

  constructor(game: CompiledGame, seat: number, who: Newcomer, link: Link, options: PlayerOptions) {
    const nowMs = options.clock.nowMs()
    this.id = who.id
    this.seat = seat
    this.who = who
    this.presence = {
      lateCalls: options.lateCalls,
      wakeRoom: options.wakeRoom,
      state: 'here',
      isJoining: false,
    }
    this.attributes = new AttributeSet(game.playerAttributes, 'player', options.transaction)
    this.connection = new PlayerConnection(link, options)
    this.snapshots = new SnapshotAckTracker(options.tick, nowMs)
    this.input = new PlayerInput(game, this.snapshots, options, nowMs)
    const { setGrace: setFor } = options
    const setGrace = setFor && ((ms: number | undefined) => setFor(this, ms))
    this.forRules = new PlayerFacade(this, options.clock, game.tickRate, options.teams, options.watches, setGrace)
  }

  /** Restores what another shard knew about this player. The client connects later. */
  restore({ played, heard, said, saidCount }: ReplicatedSession, nowMs: number): void {
    this.seated = true
    this.hasSat = true
    this.known.isListed = true
    this.connection.detach()
    this.connection.messages.restore(saidCount, said, nowMs)
    this.input.hasPlayed = played
    // A copy does not say whether the join has paid, so it may have.
    this.connection.isJoinPaid = !played
    this.messages.applied = heard
  }

  /**
   * Gives the player a new connection, after the old one was closed. `goesOn`: the client was connected to this shard
   * before the room moved here, so its measured round trip and its inputs stay valid.
   */
  reconnect(link: Link, tick: number, nowMs: number, goesOn = false): void {
    this.away = false
    this.messages.areDropped = false
    // The welcome says how many of the client's messages were handled. But if this shard died now, a standby might not
    // know the last of them. So let the number be sent once more, when all standbys know it.
    this.messages.reported = 0
    this.connection.attach(link)
    this.snapshots.newLink(tick, nowMs, goesOn)
    this.input.newLink(nowMs, goesOn)
  }
}
