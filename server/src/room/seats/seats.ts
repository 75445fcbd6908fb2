/**
 * Players take a seat, lose their connection, come back, and leave. Connections open and close between ticks. The game's
 * server code learns of this at the beginning of the next tick.
 */

import type { CloseReason } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { turnedAway } from '../../log/game-error-log-line.ts'
import { zeroGameplayCounters } from '../../log/gameplay-counters.ts'
import { accountOf } from '../../store/account.ts'
import type { Player } from '../api/rules-api.ts'
import type { HeldOutput } from '../connection/held-output.ts'
import { NO_LINK, packToClient, RECONNECTABLE_CODES } from '../connection/player-connection.ts'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { Evict } from '../extension/room-feature.ts'
import type { InputPacketQueue } from '../inputs/input-packet-queue.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import { continuePresses, isPresent, releaseEntities, setPresent } from '../match/seat-presence.ts'
import type { MessageInbox } from '../messages/message-inbox.ts'
import type { RoomNotifier } from '../output/room-notifier.ts'
import type { GracePeriods } from '../players/grace-periods.ts'
import { personOf } from '../players/joiner.ts'
import { ServerPlayer } from '../players/player.ts'
import type { PlayerTeams } from '../players/player-team.ts'
import type { Newcomer } from '../players/resume-token.ts'
import type { ReplicatedSession } from '../players/session-state.ts'
import { ViewFailure } from '../players/state-views.ts'
import type { HookRunner } from '../rules/hook-runner.ts'
import { changeGrace } from './change-grace.ts'
import { DisconnectedPlayers, type Disconnection } from './disconnected-players.ts'
import { chargeJoin } from './join-payments.ts'
import type { Kicks } from './kicks.ts'
import { PendingJoins } from './pending-joins.ts'
import { ReconnectingPlayers } from './reconnecting-players.ts'
import { addPlayer } from './room-stat-totals.ts'
import { noSeat, SeatAllocator } from './seat-allocator.ts'

/**
 * If a player who has never sent an input or an acknowledgement loses its connection, its seat is kept only this long, unless the player came
 * with a ticket, or a server was at fault. A room in which nobody has ever played is kept only this long, too. Otherwise
 * strangers could block seats by joining and vanishing.
 */
export const UNPLAYED_MS = 1_000

/** The same, for a client whose retry can find the seat. That is time for five attempts. */
const JOIN_RETRY_MS = 5_000

/** After a restart, a player has at least this long to come back, even without a grace period. */
const AFTER_RESTART_MS = 15_000

/** If a room is postponed by this much, presses have piled up in the clients. */
const STALL_MS = 200

export interface SeatsParts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly hooks: HookRunner
  readonly inputQueue: InputPacketQueue
  readonly inbox: MessageInbox
  readonly notifier: RoomNotifier
  readonly teams: PlayerTeams
  readonly features: FeatureRegistry
  readonly graces: GracePeriods
  readonly kicks: Kicks
  /** Undefined in a room without standbys. */
  readonly held: HeldOutput | undefined
}

export class Seats {
  /** All players with a seat, sorted by seat, including those whose `onJoin` has not run yet. */
  readonly players: ServerPlayer[]
  /** The players that the game's server code can see, by seat. */
  readonly seated = new Map<number, Player>()
  readonly free: SeatAllocator
  readonly disconnected: DisconnectedPlayers
  readonly reconnecting = new ReconnectingPlayers()
  /** Players whose `async` `onJoin` still runs. */
  readonly pendingJoins: PendingJoins
  /** Statistics of all players who have left, added up. */
  readonly past = zeroGameplayCounters()
  /** True once any player has sent a usable input. */
  hasPlayed = false
  private readonly parts: SeatsParts
  private readonly options: RoomOptions
  private readonly joining: ServerPlayer[] = []
  private readonly leaving: ServerPlayer[] = []
  /** For how many of the ticks by which the room was postponed the players are excused. */
  private excusedTicks = 0
  /** Short delays add up, until they explain as much as one stall does. */
  private lateMs = 0

  /** `players` is an empty list, which other parts of the room may already have. */
  constructor(players: ServerPlayer[], parts: SeatsParts, options: RoomOptions) {
    const { hooks, match } = parts
    this.players = players
    this.parts = parts
    this.options = options
    this.pendingJoins = new PendingJoins(hooks, {
      resume: (player, continuation) => this.runJoin(player, continuation),
      refuse: (player, error) => this.refuse(player, error),
    })
    this.disconnected = new DisconnectedPlayers(hooks, options.clock)
    this.free = new SeatAllocator(match, players, options.clock)
  }

  /** Gives a newcomer a seat. `onJoin` runs in the next tick. Returns undefined if the room is full or locked. */
  admit(link: Link, newcomer: Newcomer): ServerPlayer | undefined {
    this.parts.time.handle.markActive()
    const reserved = this.free.reservedFor(newcomer)
    if (reserved === undefined && this.free.locksOut(newcomer)) return undefined
    const seat = reserved?.seat ?? this.free.freeSeat(newcomer.wantedSeat)
    if (seat === 0) return undefined
    const player = this.add(seat, newcomer, link)
    player.reservation = reserved
    // The player who has had the seat leaves first.
    const freeTick = this.leaving.findLast((leaver) => leaver.seat === seat)?.changeTick ?? 0
    // An empty room is behind its schedule on purpose, and catches up at once.
    const arrivalTick = this.players.length === 1 ? 0 : this.parts.time.tickOfArrival(this.parts.match.tick)
    player.changeTick = Math.max(freeTick, arrivalTick)
    this.joining.push(player)
    this.parts.features.emit('admitted', player)
    return player
  }

  private add(seat: number, who: Newcomer, link: Link): ServerPlayer {
    const { match, hooks, held } = this.parts
    const { game, window, tick } = match
    const wakeRoom = () => this.parts.time.handle.wake()
    const options = {
      ...this.options,
      tick,
      window,
      // A bot ends with this process, so it may know what a failover would undo.
      held: who.isBot === true ? undefined : held,
      lateCalls: hooks.lateCalls,
      teams: this.parts.teams,
      watches: this.parts.features.services.watches,
      wakeRoom,
      setGrace: (player: ServerPlayer, ms: number | undefined) => {
        match.transaction.beforeWrite()
        match.transaction.onCommit(() => changeGrace({ ...this.parts, seats: this }, player, ms))
      },
      transaction: match.transaction,
    }
    const player = new ServerPlayer(game, seat, who, link, options)
    this.players.push(player)
    this.players.sort((a, b) => a.seat - b.seat)
    return player
  }

  /**
   * Call this when a player's connection has ended. If the connection was lost by accident, the seat is kept for a
   * while. Otherwise the seat is free after the next tick. Set `isByServer` if a server has ended the connection, and
   * not the player or its network: the seat is then kept for the server's `graceMs`, even if the player never played.
   */
  leave(player: ServerPlayer, reason: CloseReason, isByServer = false): void {
    const { connection, who } = player
    const why = connection.endReason ?? reason
    player.presence.wakeRoom?.()
    player.snapshots.idle.tick = -1
    player.input.buffer.idleEndTick = -1
    connection.detach()
    if (player.leaveReason !== undefined || player.away || this.parts.match.isOver) return
    // The player's client connects to the room's new shard. A client that was still joining has to join again.
    if (this.parts.time.state === 'stopped' && player.seated) return
    const isLate = reason === NOT_BACK && this.options.isRestarted === true
    const graceMs = Math.max(this.parts.graces.of(player.id), isLate ? AFTER_RESTART_MS : 0)
    if (!player.seated || who.isBot === true || graceMs === 0 || !RECONNECTABLE_CODES.has(why.code))
      return this.leaveNextTick(player, why)
    who.pass?.away(true)
    const keptMs = Math.min(graceMs, maxKeptMsOf(player, isByServer, this.options.graceMs))
    connection.endReason = undefined
    this.disconnected.begin(player, why, keptMs, this.parts.match.tick + 1)
  }

  private leaveNextTick(player: ServerPlayer, reason: CloseReason): void {
    const { time, match } = this.parts
    player.leaveReason = reason
    player.changeTick = reason.code === 'LEFT' && !match.inTick ? time.tickOfArrival(match.tick) : 0
    player.presence.state = player.seated ? 'leaving' : 'gone'
    this.leaving.push(player)
    // A failed join does not use up the reservation. Restore it before another player can get the seat.
    const { hasSat, reservation } = player
    if (!hasSat && reservation !== undefined) this.free.reservations.set(reservation.seat, reservation)
  }

  /** Returns whether a client with the right resume token may continue as this player. */
  mayResume(player: ServerPlayer): boolean {
    // Inputs that came over the old connection still count, and a malformed one costs the seat.
    this.parts.inputQueue.drain()
    const { seated, leaveReason } = player
    const { endReason, isOpen } = player.connection
    const isEnding = endReason !== undefined && !RECONNECTABLE_CODES.has(endReason.code)
    // Only the retry of its join has a secret of a player who is still joining.
    return (seated || isOpen) && leaveReason === undefined && !isEnding && !this.parts.match.isOver
  }

  /**
   * Moves a player to a new connection. `heard`: how many of the game's messages the client has. It comes
   * `early` if it was connected to this shard before the room moved here.
   */
  resume(player: ServerPlayer, link: Link, heard?: number, how: 'early' | 'back' | 'retry' = 'back'): void {
    const goesOn = how === 'early'
    const { time, match, notifier } = this.parts
    const { connection, who } = player
    time.handle.markActive()
    const wasMissing = this.reconnecting.missing.delete(player)
    if (wasMissing || player.away) {
      who.pass?.away(false)
      this.disconnected.end(player)
    } else {
      this.disconnected.lostLink(player, connection.endReason ?? REPLACED)
      connection.end(REPLACED)
    }
    connection.messages.continueAfter(heard)
    if (goesOn) connection.messages.assumeSentArrived()
    player.reconnect(link, match.tick, time.nowMs(), goesOn)
    notifier.sendWelcome(player, match.tick + 1, { heard, keepsToken: wasMissing && how !== 'retry' })
    if (wasMissing) this.reconnecting.connected(player)
  }

  /**
   * Adds a player of a room that another shard ran. `absence` says why the player is away. If it is undefined, the
   * player was connected to the other shard, and should soon connect to this shard. Bots ran in the other shard's process
   * and cannot come, so they leave. But after a restart, the bots of this process take their seats.
   */
  restore(seat: number, who: Newcomer, of: ReplicatedSession, absence: Disconnection | undefined): ServerPlayer {
    const player = this.add(seat, who, NO_LINK)
    player.restore(of, this.parts.time.nowMs())
    this.hasPlayed ||= of.played
    this.seated.set(seat, player.forRules)
    const isReplaced = who.botIndex !== undefined && this.options.isRestarted === true
    if (who.isBot === true && !isReplaced) this.leaveNextTick(player, BOT_GONE)
    else if (absence === undefined) this.reconnecting.missing.add(player)
    else this.disconnected.restore(player, absence)
    return player
  }

  /** Calls `onLeave` for a saved player whose seat this version lacks. No client or copy learns of the player. */
  private readonly evict: Evict = (seat, who, reason, prepare) => {
    const player = this.add(seat, who, NO_LINK)
    player.connection.detach()
    prepare(player)
    this.callOnLeave(player, reason)
    player.presence.state = 'gone'
    this.seated.delete(seat)
    this.players.splice(this.players.indexOf(player), 1)
    this.parts.features.emit('left', player)
  }

  /** Lets all players connect again, to `url` if it is given. They keep their seats, and the next ticks wait for them. */
  redial(reason: CloseReason, url = ''): void {
    const bye = packToClient({ t: 'bye', ...reason, ...(url !== '' && { url }) })
    for (const player of this.players) {
      const { connection, who } = player
      if (!player.seated || player.away || player.leaveReason !== undefined) continue
      const { isOpen } = connection
      const link = connection.detach()
      if (who.isBot === true) this.leaveNextTick(player, BOT_GONE)
      else this.reconnecting.missing.add(player)
      if (isOpen) link.send('reliable', bye)
      // A player who was removed may still be connected, because that waited for the standbys.
      link.close(reason)
    }
  }

  refuseJoining(reason: CloseReason): void {
    for (const { connection, who } of [...this.joining, ...this.pendingJoins.players]) {
      if (reason.code === 'JOIN_REFUSED') this.options.onJoinFailed?.(who.identity)
      connection.end(reason)
    }
  }

  /** Players who are not back after a migration or a takeover count as away from now on. */
  endReconnectWait(): void {
    this.excuseLostTime()
    for (const player of this.reconnecting.takeMissing())
      this.leave(player, player.who.isBot === true ? BOT_GONE : NOT_BACK, true)
  }

  /** The time for which the room has stood still, whatever the reason, does not count against its players. */
  private excuseLostTime(): void {
    const { skippedTicks, rate } = this.parts.time.handle
    const lostMs = ((skippedTicks - this.excusedTicks) * 1000) / rate
    this.excusedTicks = skippedTicks
    if (this.disconnected.count > 0) this.disconnected.extendGrace(lostMs)
    this.lateMs += lostMs
    if (this.lateMs < STALL_MS) return
    this.lateMs = 0
    for (const { away, input } of this.players) if (!away) input.suspicion.excuse()
  }

  /** How long the room has run, without the time for which it stood still. */
  private get ranMs(): number {
    return (this.parts.match.tick * 1000) / this.parts.time.handle.rate
  }

  /**
   * Updates how long players have been away, and marks those whose grace time is over: `enterAndLeave` removes them.
   * Then tells the game's server code which players have lost their connection or are back since the last tick.
   */
  reportConnections(): void {
    if (this.parts.time.handle.skippedTicks !== this.excusedTicks) this.excuseLostTime()
    if (this.disconnected.count > 0) {
      this.disconnected.updateAwayTicks(this.parts.match.tick)
      for (const [player, reason] of this.disconnected.takeExpired()) this.leaveNextTick(player, reason)
    }
    this.disconnected.report()
  }

  /** Removes the players who leave, and then lets new ones in. So `onLeave` runs before `onJoin` in a tick. */
  enterAndLeave(): void {
    this.parts.features.services.savedSeats?.evict(this.evict)
    while (this.isDue(this.leaving)) this.remove(this.leaving.shift())
    if (this.pendingJoins.size > 0) this.pendingJoins.refuseLate(this.ranMs)
    for (let at = 0; this.isDue(this.joining, at);) {
      // A player who has to wait, as for its saved character, does not hold up those behind it.
      if (this.isLoading(this.joining[at])) at++
      else this.callOnJoin(this.joining.splice(at, 1)[0])
    }
  }

  private isLoading(player: ServerPlayer | undefined): boolean {
    return player?.connection.isOpen === true && this.parts.features.delaysJoin(player)
  }

  private isDue(queue: readonly ServerPlayer[], at = 0): boolean {
    return queue.length > at && (queue[at]?.changeTick ?? 0) <= this.parts.match.tick
  }

  private callOnJoin(player: ServerPlayer | undefined): void {
    if (player === undefined || !player.connection.isOpen) return
    const { match, hooks } = this.parts
    // A persistent room has not known its kicks while it woke.
    const kick = this.parts.kicks.refusalOf(personOf(player.who))
    if (kick !== undefined || !this.free.mayKeep(player, this.joining)) {
      player.presence.state = 'gone'
      return player.connection.end((kick ?? noSeat(this.options.id, match)).reason)
    }
    setPresent(match.sim, player.seat, true)
    continuePresses(match.sim, player)
    this.parts.teams.enter(player)
    this.parts.features.emit('beforeJoin', player)
    this.runJoin(player, () => hooks.rules.onJoin?.(hooks.room, player.forRules))
  }

  /** Runs `onJoin`, or the rest of an `async` one. */
  private runJoin(player: ServerPlayer, run: () => unknown): void {
    const { match, hooks } = this.parts
    this.showToRules(player)
    let result: unknown
    try {
      result = hooks.transact(player, run, {
        onDurableChange: () => chargeJoin(player, match.transaction),
        finish: () => {
          match.transaction.finish()
          this.parts.notifier.changes.views?.checkNewcomer(player)
        },
      })
    } catch (error) {
      return this.refuse(player, error)
    }
    if (result instanceof Promise) {
      this.hideFromRules(player)
      this.pendingJoins.add(player, result, this.ranMs)
      return this.free.followLock([player])
    }
    this.pendingJoins.remove(player)
    this.welcome(player)
  }

  private refuse(player: ServerPlayer, error: unknown): void {
    const reason = turnedAway(error)
    // Any client can make its own join fail, so the report names no player, and holds no room.
    if (error instanceof ViewFailure) this.parts.hooks.failed('state.view', error.cause, undefined, JOIN_UNDONE)
    else this.parts.hooks.failed('onJoin', error, player)
    this.pendingJoins.remove(player)
    this.undoEntry(player)
    player.presence.state = 'gone'
    if (reason.code === 'INTERNAL' && player.who.isBot !== true) this.options.onJoinSettled?.(true)
    if (reason.code === 'TIMED_OUT') this.options.onJoinFailed?.(player.who.identity)
    // Any other client tries again, so its seat stays reserved.
    if (reason.code === 'JOIN_REFUSED') this.free.releaseFor(player)
    player.connection.end(reason)
  }

  private welcome(player: ServerPlayer): void {
    // A player who is away has lost its connection during `onJoin`, and may come back.
    if (!player.connection.isOpen && !player.away) return
    const { seat, reservation } = player
    player.hasSat = true
    if (reservation !== undefined && this.free.reservations.get(seat) === reservation)
      this.free.reservations.delete(seat)
    this.parts.notifier.changes.joined(player)
    if (!player.away) this.parts.notifier.sendWelcome(player, this.parts.match.tick)
    this.parts.features.emit('joined', player)
    if (player.who.isBot !== true) this.options.onJoinSettled?.(false)
  }

  /** From now on, the game's server code finds the player in `room.players`. */
  private showToRules(player: ServerPlayer): void {
    player.seated = true
    player.snapshots.firstTick = this.parts.match.tick
    player.snapshots.lastSentTick = this.parts.match.tick - 1
    player.snapshots.lastSentAtMs = this.parts.time.nowMs()
    this.seated.set(player.seat, player.forRules)
  }

  private hideFromRules(player: ServerPlayer): void {
    player.seated = false
    this.parts.notifier.changes.left(player)
    this.seated.delete(player.seat)
  }

  private remove(player: ServerPlayer | undefined): void {
    if (player === undefined) return
    const { seated, leaveReason, who } = player
    const owesLeave = seated || this.pendingJoins.owesLeave(player)
    const wasJoining = this.pendingJoins.remove(player)
    const reason = leaveReason ?? { code: 'CONNECTION_LOST', message: 'The connection ended.' }
    this.parts.features.emit('beforeLeave', reason, player)
    this.parts.inbox.finish(player)
    player.seated = false
    if (owesLeave) this.callOnLeave(player, reason)
    player.presence.state = 'gone'
    this.free.returning.leftBy(player)
    addPlayer(this.past, player)
    this.players.splice(this.players.indexOf(player), 1)
    this.disconnected.forget(player)
    this.parts.graces.set(player.id, undefined)
    who.pass?.gone(player.hasSat)
    if (owesLeave) this.emptySeat(player)
    else if (wasJoining) this.undoEntry(player)
    this.parts.features.emit('left', player)
  }

  private callOnLeave(player: ServerPlayer, reason: CloseReason): void {
    const { hooks } = this.parts
    // A player whose `async` `onJoin` has only just finished is not visible yet.
    this.seated.set(player.seat, player.forRules)
    player.presence.state = 'leaving'
    const { id, seat, snapshots, who } = player
    hooks.occasion = { player: id, seat, firstTick: snapshots.firstTick, account: accountOf(who.identity) }
    hooks.call('onLeave', player, (rules, room) => rules.onLeave?.(room, player.forRules, reason))
    hooks.occasion = undefined
  }

  /** For a player whose `onJoin` has changed nothing. The entities of its seat are older than the player, and stay. */
  private undoEntry(player: ServerPlayer): void {
    this.hideFromRules(player)
    setPresent(this.parts.match.sim, player.seat, false)
  }

  private emptySeat(player: ServerPlayer): void {
    const { match, hooks } = this.parts
    this.hideFromRules(player)
    if (!isPresent(match.sim, player.seat)) return
    // What `onJoin` has created for a player who did not get in is of no use.
    releaseEntities(match.sim, player.seat, hooks.rules.keepEntities === true && player.hasSat)
    setPresent(match.sim, player.seat, false)
  }

  /** Closes all connections, because the room is lost or moved. After a migration, clients know where to go. */
  abandon(reason: CloseReason): void {
    const bye = reason.code === 'MOVED' ? undefined : packToClient({ t: 'bye', ...reason })
    for (const player of this.players) {
      // This tells a client that is still joining whether it may join anew.
      if (!player.seated && player.connection.welcome === 'missing') player.connection.end(reason, true)
      player.seated = false
      player.presence.state = 'gone'
      const { isOpen } = player.connection
      const link = player.connection.detach()
      if (isOpen && bye !== undefined) link.send('reliable', bye)
      link.close(reason)
      player.who.pass?.gone(player.hasSat)
    }
    this.forgetAll()
  }

  /** Removes all players because the room ends. Calls `onLeave` for all players whose `onJoin` has run, unless their seats are saved. */
  end(reason: CloseReason, callsRules = true): void {
    const { changes } = this.parts.notifier
    const { savedSeats } = this.parts.features.services
    for (const player of this.players) {
      player.presence.state = 'leaving'
      const owesLeave = player.seated || this.pendingJoins.owesLeave(player)
      if (owesLeave && callsRules && savedSeats?.keeps(player) !== true)
        this.callOnLeave(player, player.leaveReason ?? reason)
      player.presence.state = 'gone'
      changes.tell(player)
      player.seated = false
      player.connection.end(reason)
      player.who.pass?.gone(player.hasSat)
    }
    changes.tellAll()
    this.forgetAll()
  }

  private forgetAll(): void {
    for (const player of this.players) this.disconnected.forget(player)
    for (const player of this.players) this.parts.features.emit('left', player)
    this.players.length = 0
    this.reconnecting.takeMissing()
    this.free.reservations.clear()
    this.seated.clear()
  }
}

/** Whether another hello of this client can find its seat. */
function canRetry({ permit, identity, ticketId }: Newcomer): boolean {
  return permit !== undefined || ticketId !== undefined || accountOf(identity) !== undefined
}

/** For how long the seat of a player who has lost its connection is kept at most, whatever its grace period. */
function maxKeptMsOf({ input, who, connection }: ServerPlayer, isByServer: boolean, serverGraceMs: number): number {
  if (input.hasPlayed) return Number.POSITIVE_INFINITY
  // A long grace period is only for clients that have shown that they play.
  const longestMs = Math.max(serverGraceMs, AFTER_RESTART_MS)
  if (isByServer || who.ticketId !== undefined || (connection.isJoinPaid && canRetry(who))) return longestMs
  if (who.permit === undefined) return UNPLAYED_MS
  // If the server has ended a silent connection, its client may wait for a long time before it retries.
  const isSilent = connection.endReason !== undefined
  return isSilent ? longestMs : JOIN_RETRY_MS
}

const JOIN_UNDONE = { outcome: 'A joining player was refused, and its onJoin was undone.' }
const NOT_BACK: CloseReason = {
  code: 'CONNECTION_LOST',
  message:
    'The player did not connect to the new server in time. It can still come back while its seat is kept (option graceMs).',
}
const BOT_GONE: CloseReason = {
  code: 'LEFT',
  message: 'The bot left, because its server does not run the room any more.',
}
export const REPLACED: CloseReason = {
  code: 'REPLACED',
  message: 'The same player has connected again, perhaps in another tab. Continue there, or join again here.',
}
