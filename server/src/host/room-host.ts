/**
 * A game server without sockets: it accepts the connections of any transport, lets their clients into rooms, and runs
 * these rooms. Clock, timers and randomness are passed in, so that tests can run it in virtual time.
 */

import { type CloseReason, type Game, NetError, type NetErrorCode, SeededRandom, type Shape } from '@tickmesh/shared'
import { checkNamesOf, FULL_TEXTS, type Link } from '@tickmesh/shared/internal'
import { checkMessageSizes } from '../connections/check-message-sizes.ts'
import { DEFAULT_LIMITS, type Limits } from '../connections/limits.ts'
import type { LobbyCredentials } from '../connections/lobby-credentials.ts'
import { spectatorLimits } from '../features/spectators/spectator-limits.ts'
import { zeroGameplayCounters } from '../log/gameplay-counters.ts'
import { logAdvice } from '../log/log-usage-warning.ts'
import { needsDatabase } from '../room/api/check-rules.ts'
import type { Room, Rules } from '../room/api/rules-api.ts'
import { TimeSlicedJobs } from '../tick/time-sliced-jobs.ts'
import { Admission } from './admission.ts'
import { Bans } from './bans.ts'
import { Bots } from './bot-seats.ts'
import { ClockDriftLog } from './clock-drift-log.ts'
import { MIN_WAIT_MS } from './closing-rooms.ts'
import { CrossRoomTravel } from './cross-room-travel.ts'
import { Erasures } from './erasures.ts'
import { HibernatedRooms } from './hibernated-rooms.ts'
import type { HostCounts, HostOptions } from './host-options.ts'
import { countsOfHost, statsOf } from './host-stats.ts'
import { HostedGames } from './hosted-games.ts'
import { JoinQueue } from './join-queue.ts'
import type { PeerInfo } from './peer-info.ts'
import { PreMigrationConnections } from './pre-migration-connections.ts'
import { RoomRunner } from './room-runner.ts'
import type { Reserve, ReservedSeats } from './seat-reservations.ts'
import type { ServerStats } from './server-stats.ts'
import { Session } from './session.ts'
import type { SessionHost } from './session-state.ts'
import { Sessions } from './sessions.ts'
import { TravelSeatReservations } from './travel-seat-reservations.ts'

const STOPPING: CloseReason = {
  code: 'SERVER_STOPPING',
  message: 'The server is stopping. Connect again in a minute.',
}

export class RoomHost<S extends Shape = Shape> {
  readonly game: Game<S>
  readonly limits: Limits
  /** The rooms of this process, for the cluster and the lobby. */
  readonly runner: RoomRunner
  readonly bots: Bots
  readonly sleeping: HibernatedRooms
  readonly bans: Bans
  /** All games of this server, for the cluster and the lobby. */
  readonly games: HostedGames
  /** The operators' notice to all rooms. Rooms that open or arrive before `untilMs` get it, too. */
  readonly announcement = { message: '', untilMs: Number.NEGATIVE_INFINITY }
  private readonly door: SessionHost
  private readonly admission: Admission
  private readonly sessions: Sessions
  private readonly timeSlicedJobs: TimeSlicedJobs
  private readonly options: HostOptions
  private readonly forRules = new Map<string, Room>()
  private readonly totals = { rooms: 0, play: zeroGameplayCounters() }
  private readonly dropped = new Map<NetErrorCode, number>()

  constructor(game: Game<S>, rules: Rules<S>, options: HostOptions) {
    const { timer, log = () => {}, directory, lobby } = options
    const sequence = new SeededRandom(options.seed ?? 0)
    const entropy = options.entropy ?? (() => sequence.uint32())
    if (FULL_TEXTS)
      for (const one of [{ game, rules }, ...(options.games ?? [])])
        checkNamesOf(one, options.development, logAdvice(log))
    const games = new HostedGames({ game, rules }, options.games, options.saves?.ArrivingCharacters)
    this.game = game
    this.options = options
    this.limits = { ...DEFAULT_LIMITS, ...options.limits }
    checkGames(games, options, this.limits)
    // A shard also works without clients, as a standby, and both placement and autoscalers read its busy time.
    const measuresAlways = directory !== undefined && (timer.idleMs ?? options.memory) !== undefined
    this.sessions = new Sessions(timer, () => {
      this.bans.check()
      options.parking?.check(this.sessions, timer.nowMs())
      this.door.clockDrift?.check()
      // The lobby's bans also free seats that are kept without a session.
      return (
        joinQueue.look() || measuresAlways || (options.banned !== undefined && !this.admission.resumeTokens.isEmpty)
      )
    })
    const tokensOf: Admission['tokensOf'] = (room) => {
      this.bans.roomArrives()
      return this.admission.tokensOf(room)
    }
    const connectionLoad = () => this.sessions.clients / this.limits.maxConnections
    const noMemory = () => joinQueue.refusal('room')
    const { forRules, totals } = this
    this.games = games
    const seats = new TravelSeatReservations(games, options, () => this.admission.reservations)
    const travels = new CrossRoomTravel(games, seats, options, entropy)
    const preMigration = new PreMigrationConnections()
    this.timeSlicedJobs = new TimeSlicedJobs(timer)
    const parts = { games, preMigration, travels, forRules, totals, log, entropy, tokensOf, connectionLoad, noMemory }
    this.runner = new RoomRunner(
      { ...parts, slicedJobs: this.timeSlicedJobs, announcement: this.announcement },
      options,
    )
    this.bots = new Bots(this.runner, (link, botIndex) =>
      this.accept(link, { isBot: true, botIndex, transport: 'memory' }),
    )
    const spectators = spectatorLimits(options.spectators)
    const wallMs = options.wallMs ?? (() => timer.nowMs())
    this.sleeping = new HibernatedRooms(games, this.runner, options)
    this.bans = new Bans(options, this.sessions, this.runner.rooms)
    const joinQueue: JoinQueue = new JoinQueue({
      loop: this.runner.loop,
      headroom: this.runner.loop.headroom,
      cpuMsPerCore: options.cpuMsPerCore,
      sessions: this.sessions,
      timer,
      limit: this.limits.maxBusyShare,
      log,
      hasCalmOthers: () => directory?.hasCalmOthers?.() === true,
    })
    if (measuresAlways) this.sessions.checkSoon()
    this.admission = new Admission(this.runner, this.limits, {
      ...options,
      log,
      spectators,
      entropy,
      wallMs,
      sleeping: this.sleeping,
      bans: this.bans,
      preMigration,
      joinQueue,
    })
    if (options.saves !== undefined) this.followDatabase(options.saves)
    options.keeper?.attach((reason) => this.vacate(reason))
    this.door = {
      games,
      travels,
      limits: this.limits,
      log,
      clock: timer,
      admission: this.admission,
      directory,
      lobby,
      keeper: options.keeper,
      region: options.region,
      clockDrift: new ClockDriftLog(this.sessions, log),
      serverMs: () => options.clusterMs?.() ?? timer.nowMs(),
      sessionEnded: (session: Session) => this.sessions.delete(session),
      joinFailed: (identity, address) => this.runner.recovery?.joinFailed(identity, address),
      peerDropped: (code) => void this.dropped.set(code, (this.dropped.get(code) ?? 0) + 1),
    }
  }

  /** Puts its bans and erasures in force. */
  private followDatabase(saves: NonNullable<HostOptions['saves']>): void {
    const people = { clients: this.sessions, rooms: this.runner.rooms }
    const erasures = new Erasures({ ...people, database: saves.database, clock: this.options.timer })
    const stored = saves.readBans()
    stored.onRead = (hasChanged) => erasures.check(hasChanged)
    this.bans.follow(stored)
  }

  /** The rooms of the first game, as its server code has them. */
  get rooms(): ReadonlyMap<string, Room<S>> {
    return this.forRules as ReadonlyMap<string, unknown> as ReadonlyMap<string, Room<S>>
  }

  /** Whether a client may be a player who returns to its seat, here or on another shard. */
  get expectsReturns(): boolean {
    return (this.options.directory ?? this.options.keeper) !== undefined || !this.admission.resumeTokens.isEmpty
  }

  /** How many `async` functions of the game run at the moment, and for how many of them players wait. */
  get hooks(): { readonly running: number; readonly awaited: number } {
    const { pending } = this.admission.checks
    let [running, awaited] = [pending, pending]
    for (const { lifecycle } of this.runner.rooms.values()) {
      running += lifecycle.calls.running
      awaited += lifecycle.calls.awaited
    }
    return { running, awaited }
  }

  get stats(): ServerStats {
    return statsOf(this.runner, this.sessions, this.admission, this.dropped, this.totals)
  }

  /** Figures for the metrics, in addition to those in `stats`. Totals never decrease, not even when rooms end. */
  get counts(): HostCounts {
    return countsOfHost(this.runner, this.sessions, this.admission, this.dropped, this.totals)
  }

  /** Accepts a new connection. The session receives the messages of `link` as soon as this returns. */
  accept(link: Link, info: PeerInfo = {}): void {
    const session = new Session(this.door, link, info)
    this.sessions.add(session)
    this.options.timer.clientCame?.()
    const { maxConnections } = this.limits
    if (info.isBot !== true && this.sessions.clients > maxConnections)
      session.drop(
        'TOO_MANY_CONNECTIONS',
        `The server has ${maxConnections} connections, its maximum. Try again later.`,
      )
  }

  /**
   * Reserves a seat, and returns the ticket with which a player can take it. The seat is kept until the ticket expires.
   * Creates the room if needed; on a shard of a cluster the room must already run on that shard. Throws a NetError if that is
   * not possible: ROOM_FULL, for example, TOO_MANY_CONNECTIONS if the server is too busy, or BAD_STATE without the option
   * `tickets`.
   */
  async reserve({ room, identity, ms }: Reserve): Promise<string> {
    if (this.options.keeper !== undefined) await this.options.keeper.ready(room)
    // A backend may reserve many seats long before their players come. In line, most would be refused by an idle server.
    const { tickets } = await this.admission.reservations.reserve(room, [identity], {
      ms,
      skipsLine: true,
      isAdmitted: true,
    })
    return tickets[0] ?? ''
  }

  /**
   * Like `reserve`, for players who stay together: all get a seat, or none. In a rush they wait in line. For the lobby.
   * Players with `credentials` must pass `authenticate` first.
   */
  async reserveAll(
    room: string,
    identities: readonly unknown[],
    ms?: number,
    askers: readonly unknown[] = identities,
    credentials: readonly (LobbyCredentials | undefined)[] = [],
  ): Promise<ReservedSeats> {
    const { checks, reservations } = this.admission
    const previews = credentials.flatMap((one, at) =>
      one === undefined ? [] : checks.who.preview(room, one, askers[at]),
    )
    if (previews.length > 0) await Promise.all(previews)
    return await reservations.reserve(room, identities, { ms, askers })
  }

  /** Reserves seats for travellers whom another shard sends here. Throws NOT_READY unless the room runs here. */
  holdSeats(room: string, version: string, travelIds: readonly string[]): void {
    this.admission.reservations.openAndHold(room, version, travelIds)
  }

  /**
   * Refuses new rooms and new players from now on. Tells players and the game's `onDrain` that the server stops within
   * `ms`. Players who lost their connection may still come back.
   */
  drain(ms: number): void {
    const { runner } = this
    if (runner.state !== 'open') return
    runner.state = 'draining'
    this.bots.sendAway()
    this.options.saves?.worlds.drain()
    for (const { notifier } of [...runner.rooms.values()]) notifier.serverStops(ms)
  }

  /** Drops all rooms and clients without calling the rules, because another process resumes the matches. */
  private vacate(reason: CloseReason): void {
    for (const id of [...this.runner.rooms.keys()]) {
      this.runner.dropRoom(id, reason)
      this.options.onRoomEnded?.(id)
    }
    for (const session of this.sessions) session.drop(reason.code, reason.message)
  }

  /** Ends all rooms and closes all connections. Players get `reason`, and the game's `onLeave` and `onDispose` run. */
  close(reason: CloseReason = STOPPING): void {
    const { runner } = this
    runner.state = 'stopped'
    runner.lease.stop()
    this.bans.stored?.close()
    for (const id of [...runner.rooms.keys()]) runner.closeRoom(id, reason)
    this.timeSlicedJobs.hurry()
    runner.formerFeeds.close(reason)
    this.sessions.close(reason)
    this.admission.joinQueue.close()
  }

  /**
   * Resolves when the effects and the `async` functions of all ended rooms are done, such as those that save scores; at
   * the latest after 4 s. Effects may take `effectsMs`, if that is longer. Call this after `close`, before the process
   * exits.
   */
  async finished(effectsMs = 0): Promise<void> {
    const { saves, outboxFile, timer } = this.options
    const maxMs = Math.max(MIN_WAIT_MS, effectsMs)
    const untilMs = timer.nowMs() + maxMs
    outboxFile?.outbox.beginStop()
    const roomsDone = this.runner.unfinished.finished(effectsMs)
    const fileDone = outboxFile && roomsDone.then(() => outboxFile.outbox.close(untilMs))
    await Promise.all([roomsDone, saves?.close(maxMs, roomsDone), fileDone])
  }
}

function checkGames(games: HostedGames, { saves }: HostOptions, limits: Limits): void {
  for (const one of games.all) {
    if (needsDatabase(one.rules) && saves === undefined)
      throw new NetError(
        'BAD_ARGUMENT',
        'the rules save, but this server has no database.',
        'Start it by serve, testMatch or playLocally.',
      )
    saves?.check(one)
    checkMessageSizes(one.game, limits)
  }
}
