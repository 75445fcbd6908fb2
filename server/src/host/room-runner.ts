/**
 * Runs the rooms of one process: opens them, continues those of other shards from a copy, ticks them, and ends them. If
 * a room's game code throws, the others go on, and the folder `recovery` decides what becomes of it.
 */

import { type CloseReason, NetError, SeededRandom } from '@tickmesh/shared'
import { type EpochTriple, hash32, isRegionalCode } from '@tickmesh/shared/internal'
import { hashOf } from '#secret-hash'
import { HAS_SHARDS } from '#shards'
import { rosterIn } from '../features/ranked/roster.ts'
import { ServerRoom } from '../features/server-room.ts'
import { failureLine } from '../log/game-error-log-line.ts'
import type { GameplayCounters } from '../log/gameplay-counters.ts'
import type { Log } from '../log/log-line.ts'
import type { ThrownCall } from '../log/thrown-call.ts'
import type { Room } from '../room/api/rules-api.ts'
import { roomOffsetMs } from '../room/backup/clock-after-resume.ts'
import { refuseIncompatible } from '../room/backup/resume-room.ts'
import { RoomReplica } from '../room/backup/room-replica.ts'
import { packToClient } from '../room/connection/player-connection.ts'
import { EffectDispatcher } from '../room/effects/effect-dispatcher.ts'
import { restoreToEnd } from '../room/lifecycle/restore-to-end.ts'
import { RoomKey } from '../room/match/room-key.ts'
import type { RoomOptions } from '../room/match/room-options.ts'
import type { Keyframe, StandbyStream } from '../room/match/standby-stream.ts'
import type { TickTimers } from '../room/rules/tick-timers.ts'
import type { TravelService } from '../room/seats/outgoing-player-transfers.ts'
import { RELOAD_WAIT_MS, RESTART_WAIT_MS } from '../room/seats/reconnecting-players.ts'
import type { TokenMaker } from '../room/seats/replicated-player-sessions.ts'
import { addRoom } from '../room/seats/room-stat-totals.ts'
import { hex } from '../room/state/match-id.ts'
import { lossText } from '../tick/dropped-tick-monitor.ts'
import { ProcessStallDetector } from '../tick/process-stall-detector.ts'
import { STRAINED_LOAD, withBusyTime } from '../tick/reported-load.ts'
import { type TickedRoom, type TickHandle, TickLoop } from '../tick/tick-loop.ts'
import type { TimeSlicedJobs } from '../tick/time-sliced-jobs.ts'
import { ClosingRooms } from './closing-rooms.ts'
import { DrainingSpectatorFeeds } from './draining-spectator-feeds.ts'
import { type ClusterRoom, DEFAULT_MAX_ROOMS, type HostOptions, roomSettings } from './host-options.ts'
import type { HostedGame, HostedGames } from './hosted-games.ts'
import { LeaseMonitor } from './lease-monitor.ts'
import type { PreMigrationConnections } from './pre-migration-connections.ts'
import { UPDATING } from './quiesce-rooms.ts'
import { GAME_ERROR, type RecoveryHost, RoomRecovery } from './recovery/room-recovery.ts'
import type { RoomCopies } from './restart-persistence-api.ts'
import { isOverloaded, tickHealthOf } from './tick-health.ts'

/** A standby reads a keyframe of up to this size at once, in a few ms, and so can refuse it before it acknowledges it. */
const SMALL_KEYFRAME_BYTES = 65_536

/** For a room that has neither journal nor standbys, and records its ticks only to know the last good one. */
const UNCOPIED: { readonly standby: StandbyStream; readonly copies: RoomCopies } = {
  standby: {
    heldTick: Number.POSITIVE_INFINITY,
    urls: [],
    mayRest: true,
    isUncopied: true,
    append() {},
    copy: () => true,
  },
  copies: { continueWith() {}, rewrite() {} },
}

type RoomPlace = Partial<ClusterRoom> &
  Pick<RoomOptions, 'isRewound' | 'onEffectsDone'> & { adoptedTimers?: Map<string, TickTimers> }

/** How many rooms were opened or restored, and the counters of those that have ended or moved away. */
export interface RoomTotals {
  rooms: number
  readonly play: GameplayCounters
}

export interface RunnerParts {
  readonly totals: RoomTotals
  readonly games: HostedGames
  /** Players who connect before their room moves here. */
  readonly preMigration: PreMigrationConnections
  readonly travels: TravelService
  readonly slicedJobs: TimeSlicedJobs
  /** The runner keeps this list of the `room` objects that the first game's server code gets. */
  readonly forRules: Map<string, Room>
  readonly announcement: { readonly message: string; readonly untilMs: number }
  readonly log: Log
  /** Returns 32 unpredictable random bits. */
  readonly entropy: () => number
  /** Creates the resume tokens of players whose room another shard has run. */
  readonly tokensOf: (room: ServerRoom) => TokenMaker
  /** Returns how full the server is with connections, 0 to 1. */
  readonly connectionLoad: () => number
  /** Returns the refusal of a room that does not fit. */
  readonly noMemory: () => NetError
}

export class RoomRunner {
  readonly rooms = new Map<string, ServerRoom>()
  readonly unfinished: ClosingRooms
  readonly formerFeeds: DrainingSpectatorFeeds
  /** Undefined in a browser, where an error that the room cannot undo closes it. */
  readonly recovery: RoomRecovery | undefined
  readonly loop: TickLoop
  readonly lease: LeaseMonitor
  /** Knows how often the process stood still. */
  readonly stalls = new ProcessStallDetector()
  /**
   * While it is `draining`, there are no new rooms and players, but those who lost their connection may come back. While it
   * is `outdated`, there are no new rooms either, but new players may join the others.
   */
  state: 'open' | 'draining' | 'outdated' | 'stopped' = 'open'
  /** When an outdated server stops. */
  private stopsAtMs = 0
  private readonly parts: RunnerParts
  private readonly places = new WeakMap<ServerRoom, RoomPlace | undefined>()
  private readonly options: HostOptions
  private readonly maxRooms: number
  private readonly keyEntropy: () => number
  private readonly dispatcher: EffectDispatcher
  private readonly adoptedTimers = new Map<string, TickTimers>()
  private readonly settings: ReturnType<typeof roomSettings>

  constructor(parts: RunnerParts, options: HostOptions) {
    const { timer, mayAct, keeper, crashes = keeper } = options
    this.parts = parts
    this.options = options
    this.maxRooms = options.maxRooms ?? DEFAULT_MAX_ROOMS
    // In a test, keys have a sequence of their own, so that a room which resumes does not shift the ids of later players.
    const testKeys = new SeededRandom(~(options.seed ?? 0))
    this.keyEntropy = options.entropy ?? (() => testKeys.uint32())
    this.dispatcher = keeper?.effectKeys ?? new EffectDispatcher()
    this.dispatcher.calls.crashes = crashes
    this.dispatcher.clock = { wallMs: options.wallMs ?? (() => timer.nowMs()), clusterMs: options.clusterMs }
    // The replay of a crash must deliver nothing.
    if (options.crashReplay === undefined) {
      options.saves?.openOutbox(this.dispatcher)
      options.outboxFile?.open(this.dispatcher, parts.games.all)
    }
    this.settings = roomSettings(options)
    this.unfinished = new ClosingRooms(timer, parts.log)
    this.formerFeeds = new DrainingSpectatorFeeds(timer, this.rooms)
    if (HAS_SHARDS) this.recovery = new RoomRecovery(this.recoveryHost(), options, parts.log)
    this.recovery?.blameRows(keeper?.rowCrashes)
    this.loop = new TickLoop(timer, {
      memory: options.memory,
      onFailure: (room, error) => {
        if (room instanceof ServerRoom) this.fail(room, error)
      },
      onRunning:
        crashes &&
        ((room) => crashes.running(room instanceof ServerRoom ? room.parts.hooks.lateCalls.matchId : undefined)),
      onLongTick: (room, ms) => {
        if (room instanceof ServerRoom) this.stalls.tickRan(room.id, ms)
      },
      onEmptyLosing: (share) => {
        const message = `empty rooms lost ${lossText(share)}, because the process has too little time. Their timers run late, and they end later. Rooms with players run first. If this lasts, let empty rooms end sooner, or let nothing move in them.`
        parts.log({ level: 'warn', event: 'empty-rooms-slow', message })
      },
      playersOf: (room) => (room instanceof ServerRoom ? connectedPlayers(room) : 0),
      mayRun: mayAct,
      onPaused: () => this.lease.freeze(),
    })
    this.lease = new LeaseMonitor(this.loop, timer, mayAct, parts.log)
  }

  private recoveryHost(): RecoveryHost {
    return {
      games: this.parts.games,
      rooms: this.rooms,
      unfinished: this.unfinished,
      effectKeys: this.dispatcher,
      copiesOf: (room) => (this.rooms.get(room.id) === room ? this.places.get(room)?.copies : undefined),
      openReplica: (keyframe) => this.openReplica(keyframe),
      replace: (room, replica) => this.replace(room, replica),
      closeUnregistered: (id, replica) => this.closeUnregistered(id, replica),
    }
  }

  roomNamed(id: string): ServerRoom | undefined {
    return this.rooms.get(id)
  }

  /** How full and how busy the server is, 0 to 1. At least `STRAINED_LOAD` if it is overloaded, or its release fails. */
  get load(): number {
    if (this.loop.headroom.shortage('match') !== undefined) return 1
    let used = 0
    for (const room of this.rooms.values())
      if (!room.closePolicy.isOnlyAwaited(room.seats) && abandonedMs(room) === 0) used++
    const health = tickHealthOf(this)
    const isStrained = isOverloaded(health) || health.stalls > 0 || this.recovery?.release.failure !== undefined
    const full = Math.max(used / this.maxRooms, this.parts.connectionLoad())
    return Math.min(
      1,
      Math.max(full, isStrained ? STRAINED_LOAD : withBusyTime(full, this.loop.headroom.cpu.busyShare)),
    )
  }

  /** Throws NOT_READY if another shard takes the client, or else SERVER_STOPPING. `isNew` is false for returning players. */
  refuseIfStopping(isNew: boolean): void {
    if (this.state === 'stopped' || (this.state === 'draining' && isNew)) this.refuseAsStopping()
  }

  /**
   * Like `RoomHost.drain`, on the last shard of a version: players and rules hear that there is a new version. Until the server stops,
   * new players may still join the rooms that exist, and bots stay.
   */
  playOn(ms: number): void {
    if (this.state !== 'open') return
    this.state = 'outdated'
    this.stopsAtMs = this.options.timer.nowMs() + ms
    for (const { notifier } of this.rooms.values()) notifier.versionEnds(this.stopsAtMs)
  }

  private refuseAsStopping(): never {
    if (this.options.directory?.otherShard?.() !== undefined)
      throw new NetError('NOT_READY', 'this shard is stopping.', 'Try again in a second. Another shard lets you in.')
    throw new NetError('SERVER_STOPPING', 'the server is stopping.', 'Join another server, or try again in a minute.')
  }

  openRoom(id: string, cluster?: Partial<ClusterRoom>, need: 'room' | 'match' = 'room'): ServerRoom {
    if (this.state !== 'open') this.refuseAsStopping()
    const { loop, maxRooms, parts } = this
    const { games, entropy } = parts
    const hosted = games.ofVersion(cluster?.version) ?? games.ownerOf(id) ?? games.first
    const { game } = hosted
    games.refuseName(game.id, id)
    this.unfinished.refuseIfBacklogged()
    if (this.rooms.size >= maxRooms && !this.evictUnjoinedRoom() && !this.evictAbandonedRoom()) {
      const problem = `the server already runs ${maxRooms} rooms, its maximum.`
      throw new NetError('ROOM_FULL', problem, 'Join an existing room, or raise maxRooms of the server.')
    }
    if (this.loop.headroom.shortage(need) !== undefined) throw parts.noMemory()
    this.loop.headroom.memory?.opening()
    const begins = { publicSeed: hash32(entropy(), entropy(), 0, 0) | 0 }
    // Friends may open the link to a room after it has ended, and thereby create it anew. It must be private again.
    const byCode = this.options.region !== undefined &&
      isRegionalCode(id) && { created: { private: true, ...cluster?.created } }
    const isUncopied = this.options.rewindsRooms === true && !cluster?.standby
    const make = (kept?: Partial<ClusterRoom>) =>
      this.register(
        this.makeRoom(id, hosted, begins, { ...cluster, ...byCode, ...kept }, (made, batchTicks) =>
          loop.add(made, game.tickRate, 1, batchTicks),
        ),
      )
    const room = this.options.keeper?.open(id, make) ?? make(isUncopied ? UNCOPIED : undefined)
    // A room counts as played once somebody joins. So a burst of new rooms does not delay the matches.
    room.time.handle.markEmpty(1)
    try {
      room.lifecycle.create()
    } catch (error) {
      this.fail(room, error)
      const problem = `the game has an error, so it could not create the room "${id}".`
      throw new NetError('INTERNAL', problem, 'Try again in a minute.')
    }
    this.loop.headroom.memory?.built()
    return room
  }

  /** Makes place for another room: ends the oldest one that only waits for its first player. */
  private evictUnjoinedRoom(): boolean {
    for (const room of this.rooms.values()) {
      if (!room.closePolicy.isOnlyAwaited(room.seats)) continue
      this.end(room, { code: 'ROOM_CLOSED', message: 'No player has joined this room, and the server is full.' })
      return true
    }
    return false
  }

  /** Makes place for another room: ends the one whose players have all been away for the longest time. */
  private evictAbandonedRoom(): boolean {
    let oldest: ServerRoom | undefined
    for (const room of this.rooms.values()) if (abandonedMs(room) > (oldest ? abandonedMs(oldest) : 0)) oldest = room
    if (oldest === undefined) return false
    const message = 'the room closes, because all its players are away, and the server has reached maxRooms.'
    this.parts.log({ level: 'warn', event: 'room-evicted', message, room: oldest.id })
    this.end(oldest, { code: 'ROOM_CLOSED', message: 'All players of this room were away, and the server is full.' })
    return true
  }

  private makeRoom(
    id: string,
    { game, rules, codecs }: HostedGame,
    begins: Pick<RoomOptions, 'publicSeed' | 'nonce' | 'clusterOffsetMs'>,
    cluster: RoomPlace | undefined,
    schedule: (room: TickedRoom, batchTicks: number) => TickHandle,
  ): ServerRoom {
    const { travels, log } = this.parts
    const { timer, clusterMs, roomOptions } = this.options
    if (rosterIn(cluster?.created) !== undefined && this.options.saves?.ranking === undefined)
      throw new NetError(
        'BAD_STATE',
        `the room "${id}" is ranked, but this shard has no queue.`,
        'Give all shards `lobby.queues`.',
      )
    const ranking = this.options.saves?.ranking?.effects
    const makeToken: TokenMaker = (...given) => this.parts.tokensOf(room)(...given)
    const key = new RoomKey(this.keyEntropy)
    const nonce = key.derive('effect-ids')
    // If the object began with a spread, V8 would give each room's a shape of its own, and read all of them slowly.
    const options = {
      id,
      ...this.settings,
      log,
      hashOf,
      clusterOffsetMs: clusterMs === undefined ? 0 : clusterMs() - timer.nowMs(),
      ...(roomOptions && { created: roomOptions }),
      key,
      // A match that resumes brings its own.
      nonce: hex(nonce.bitsAt(0, 0, 0)) + hex(nonce.bitsAt(0, 0, 1)),
      ...begins,
      ...cluster,
      serverEffects: this.options.crashReplay?.skip(ranking) ?? ranking,
      boards: this.options.saves?.boards,
      onThrow: (call: ThrownCall) => this.recovery?.undid(room, call),
      countInterestError: () => void (this.recovery && this.recovery.interestErrors++),
      onJoinSettled: (hasThrown: boolean) => this.recovery?.joinSettled(room, hasThrown),
      onJoinFailed: (identity: unknown) => this.recovery?.joinFailed(identity),
      release: this.recovery?.deploys.recorded,
      travels,
      slicedJobs: this.parts.slicedJobs,
      effectKeys: this.dispatcher,
      game: game.id,
      adoptedTimers: cluster?.adoptedTimers ?? this.adoptedTimers,
      extras: this.loop.extras,
      makeToken,
      isServerStopping: () => this.state === 'draining' || this.state === 'stopped',
      onEnd: (reason: CloseReason) => this.end(room, reason),
    }
    const room: ServerRoom = new ServerRoom(game, rules, codecs, options, schedule)
    this.places.set(room, cluster)
    return room
  }

  private register(room: ServerRoom): ServerRoom {
    room.start(this.options.record?.(room.id))
    this.options.keepPast?.(room.backup)
    this.rooms.set(room.id, room)
    this.loop.headroom.memory?.opened(room.id)
    if (room.match.game === this.parts.games.first.game) this.parts.forRules.set(room.id, room.forRules)
    if (this.places.get(room)?.isRewound !== true) this.parts.totals.rooms++
    if (this.state === 'outdated') room.notifier.versionEnds(this.stopsAtMs)
    room.notifier.announcement.start(this.parts.announcement)
    return room
  }

  /** Opens a standby's copy of another shard's room, or throws an error that says why it cannot be read. */
  openReplica(keyframe: Keyframe): RoomReplica {
    const { game, rules } = this.parts.games.ofCopy(keyframe)
    const readsLater = keyframe.journal.length + (keyframe.level?.length ?? 0) > SMALL_KEYFRAME_BYTES
    const replica = new RoomReplica(game, keyframe, this.options.timer, { readsLater })
    refuseIncompatible(replica, { game, rules })
    const { buildName } = replica.head
    if (buildName && game.build && buildName !== game.build) {
      const problem = `the room runs the build "${buildName}", but this shard runs "${game.build}".`
      throw new NetError('SCHEMA_MISMATCH', problem, 'Run the same version of the game on both shards.')
    }
    const { saves } = this.options
    if (readsLater) this.parts.slicedJobs.start(replica.reading)
    // This throws if a character cannot be loaded. The room would notice that, too, but only after its players have stopped.
    else if (saves !== undefined) new saves.ArrivingCharacters({ game, rules }, replica)
    return replica
  }

  /**
   * Continues a room that another shard ran, from this shard's copy of it (`replica`).
   * - After a planned migration, pass as `late` the inputs that the old shard had not used yet. The room continues at once if
   *   players have connected here in advance.
   * - If the old shard has died, leave `late` out.
   *
   * Otherwise the room waits up to 300 ms for its players to reconnect, and longer after an upgrade. Players
   * whose messages another shard passes on never connect in advance.
   *
   * The room may exceed `maxRooms`, so that no match is lost. Ask the headroom first. Throws a NetError if the room cannot be restored.
   */
  restoreRoom(id: string, cluster: ClusterRoom, replica: RoomReplica, pendingInputs?: Uint8Array): ServerRoom {
    this.loop.headroom.memory?.opening()
    const room = this.restore(id, cluster, replica, pendingInputs)
    this.loop.headroom.memory?.built()
    const { saves, closePolicy, lifecycle } = room
    // The answer usually comes before the players do. An ended match may have closed its save session itself.
    if (cluster.isStored === true && saves !== undefined && closePolicy.stage === 'due') {
      lifecycle.setBlocked('database', true)
      this.options.saves?.verify(saves.run, replica.stateTables, () => lifecycle.setBlocked('database', false))
    }
    this.recovery?.arrived(room, cluster.crash)
    return room
  }

  private restore(id: string, cluster: RoomPlace, replica: RoomReplica, pendingInputs?: Uint8Array): ServerRoom {
    this.refuseIfStopping(false)
    if (this.rooms.has(id))
      throw new NetError('BAD_STATE', `the room "${id}" already runs on this shard.`, 'Close it first.')
    replica.replay(Number.POSITIVE_INFINITY)
    const { timer, clusterMs } = this.options
    const nowMs = timer.nowMs()
    const time = { clusterMs: clusterMs?.() ?? nowMs, nowMs, isPlanned: pendingInputs !== undefined }
    if (!time.isPlanned) replica.skipRest(time.clusterMs)
    const clusterOffsetMs = roomOffsetMs(replica, time)
    const { publicSeed, nonce } = replica.head
    const { tick, book } = replica.match
    const timeline = { tickZeroMs: book.epochMs - clusterOffsetMs, nextTick: tick + 1 }
    const hosted = this.parts.games.need(replica.match.sim.game.id)
    const room = this.makeRoom(id, hosted, { publicSeed, nonce, clusterOffsetMs }, cluster, (made, batchTicks) =>
      this.loop.addPaused(made, hosted.game.tickRate, timeline, batchTicks),
    )
    room.restore(replica, pendingInputs)
    room.closePolicy.isAwaited ||= replica.head.isVacated === true
    this.register(room)
    const resumesNow =
      pendingInputs !== undefined &&
      (room.seats.reconnecting.missing.size === 0 || this.parts.preMigration.count(id) > 0)
    const waitMs = cluster.isRestarted === true ? RESTART_WAIT_MS : undefined
    if (!resumesNow) room.lifecycle.waitForPlayers(replica.isUpgraded ? RELOAD_WAIT_MS : waitMs)
    // The views of the players who have connected in advance may fail, and that must count against a new release.
    if (cluster.isRewound !== true) this.recovery?.noteDeploy(replica)
    this.parts.preMigration.enter(id)
    if (resumesNow) room.lifecycle.goOn()
    return room
  }

  private closeUnregistered(id: string, replica: RoomReplica) {
    const { publicSeed, nonce, created } = replica.head
    const hosted = this.parts.games.need(replica.game.id)
    const timeline = { tickZeroMs: replica.match.book.epochMs, nextTick: replica.tick + 1 }
    // Nothing may reach a new match with this id.
    const place = { standby: UNCOPIED.standby, created, adoptedTimers: new Map(), onEffectsDone() {} }
    const room = this.makeRoom(id, hosted, { publicSeed, nonce, clusterOffsetMs: 0 }, place, (made) =>
      this.loop.addPaused(made, hosted.game.tickRate, timeline),
    )
    room.restore(replica)
    room.start(undefined)
    const close = () => room.close(room.closePolicy.reason ?? GAME_ERROR)
    const about = { id, timer: this.options.timer, log: this.parts.log }
    const end = () =>
      (room.closePolicy.haveHooksRun ? undefined : restoreToEnd(room.parts, about))?.then(close) ?? close()
    const first = room.saves?.characters?.first
    return first === undefined ? end() : new Promise<void>((resolve) => first.whenLoaded(resolve)).then(end)
  }

  /** Lets players connect before their room moves here. Without a `replica`, the migration is cancelled. */
  expectRoom(id: string, replica: RoomReplica | undefined): void {
    this.parts.preMigration.expect(id, replica)
  }

  /** Returns how many players have connected in advance, and send their inputs here. */
  arrived(id: string): number {
    return this.parts.preMigration.countSending(id)
  }

  /** Removes a room that now runs on another shard, and sends its clients to that shard, without calling the rules. */
  handOver(id: string, place: { readonly url: string; readonly epoch: EpochTriple }): void {
    const told = packToClient({ t: 'moved', room: id, ...place, mayBeSeated: true })
    const { seats, feed } = this.rooms.get(id) ?? {}
    for (const { connection } of seats?.players ?? []) if (connection.isOpen) connection.link.send('reliable', told)
    if (feed !== undefined) feed.movedTo = told
    this.dropRoom(id, { code: 'MOVED', message: `the room "${id}" now runs at ${place.url}. Connect there.` })
  }

  /** Removes a room that another shard runs or takes, without calling the rules. Its clients connect again. */
  dropRoom(id: string, reason: CloseReason): void {
    const room = this.rooms.get(id)
    if (room === undefined) return
    this.unregister(room)
    room.abandon(reason)
    this.formerFeeds.add(room.feed)
  }

  closeRoom(id: string, reason: CloseReason): void {
    const room = this.rooms.get(id)
    if (room !== undefined) this.end(room, reason)
  }

  private unregister(room: ServerRoom): void {
    addRoom(this.parts.totals.play, room.seats, room.stats)
    this.recovery?.forget(room)
    room.notifier.announcement.stop()
    this.rooms.delete(room.id)
    this.loop.headroom.memory?.closed(room.id)
    this.parts.forRules.delete(room.id)
  }

  private fail(room: ServerRoom, error: unknown): void {
    if (this.recovery?.threw(room, error) === true) return
    const problem = `the room "${room.id}" was closed, because its code threw an error at tick ${room.match.tick}. Fix the code that the stack names. The cause`
    this.parts.log(failureLine('room-failed', problem, error, { room: room.id }))
    room.time.hasThrown = true
    this.end(room, GAME_ERROR)
  }

  /** Continues the match of a room that has thrown in a new room, to which its clients reconnect. */
  private replace(room: ServerRoom, replica: RoomReplica): ServerRoom | undefined {
    const { id, backup } = room
    const { epoch } = backup.parts.options
    const place = { ...this.places.get(room), ...(epoch && { epoch }), created: replica.head.created }
    this.dropRoom(id, UPDATING)
    try {
      const next = this.restore(id, { ...place, isRestarted: true, isRewound: true }, replica)
      next.backup.original = backup.original
      next.closePolicy.isAwaited = room.closePolicy.isAwaited
      next.parts.hooks.hasBegun = room.parts.hooks.hasBegun
      place.copies?.continueWith(next)
      return next
    } catch (error) {
      const { log } = this.parts
      log(
        failureLine('match-not-resumed', 'the match ends, because it cannot be restored. The cause', error, {
          room: id,
        }),
      )
      void this.recovery?.finishEnded(id, { source: replica, stateTables: replica.stateTables })
      this.options.onRoomEnded?.(id)
      return void this.settings.onEffectsDone(id)
    }
  }

  private end(room: ServerRoom, reason: CloseReason): void {
    if (this.rooms.get(room.id) === room) {
      this.unregister(room)
      this.options.onRoomEnded?.(room.id)
    }
    this.unfinished.add(room.close(reason, this.state === 'stopped'))
    this.formerFeeds.add(room.feed)
  }
}

function abandonedMs(room: ServerRoom): number {
  return room.closePolicy.abandonedMs(room.seats, room.match.game.tickRate)
}

function connectedPlayers({ seats }: ServerRoom): number {
  let count = 0
  for (let at = 0; at < seats.players.length; at++) if (seats.players[at]?.connection.isOpen === true) count++
  return count
}
