/**
 * Makes a server a shard of a cluster. Connects the server's rooms, journals and lobby with the cluster, and passes
 * clients on to other shards. Until the shard has joined, and whenever it has no lease, no player can join a room here
 * and no room runs.
 */

import { NetError } from '@tickmesh/shared'
import { versionText } from '@tickmesh/shared/internal'
import { limitRepeats } from '../cluster/core/log-rate-limit.ts'
import { NO_HOSTING } from '../cluster/hosting/api.ts'
import { HostedRooms } from '../cluster/hosting/hosted-rooms.ts'
import { RoomGate } from '../cluster/hosting/room-directory.ts'
import { PreviousGenerationShards } from '../cluster/membership/previous-generation-shards.ts'
import { ClientIpSigner } from '../cluster/net/client-ip-signer.ts'
import { advertisedHost, type CheckedClusterOptions, checkClusterOptions } from '../cluster/net/cluster-options.ts'
import { Keyring } from '../cluster/net/keyring.ts'
import { CONSOLE_STREAM, ProxyDialer } from '../cluster/net/proxy-dialer.ts'
import { ProxyListener } from '../cluster/net/proxy-listener.ts'
import { LEFT } from '../cluster/node/cluster-node-api.ts'
import { CrashNotices } from '../cluster/standby/crash-notices.ts'
import type { ConnectionAttempt, ConnectionGuardOptions, RequestSource } from '../connections/connection-guard.ts'
import type { Limits } from '../connections/limits.ts'
import { directUrl, type Listening } from '../connections/listen-url.ts'
import { CLUSTER_EVENTS, type NoteEvent } from '../core/cluster-events.ts'
import { shardVersion } from '../core/game-versions.ts'
import { memberOf } from '../core/membership.ts'
import type { HostOptions } from '../host/host-options.ts'
import { RESTART_MS } from '../host/restart-persistence-api.ts'
import type { RoomHost } from '../host/room-host.ts'
import type { ReservedSeats } from '../host/seat-reservations.ts'
import type { JournalStore } from '../journal/journal-store.ts'
import { type ShardJournalOptions, ShardJournals } from '../journal/shard-journals.ts'
import type { LobbyOptions } from '../lobby/lobby-options.ts'
import { type LobbyRanks, LobbyServer } from '../lobby/lobby-server.ts'
import { LobbyService, type ReserveSeats } from '../lobby/lobby-service.ts'
import type { DurableBans } from '../lobby/state/bans.ts'
import { callGuarded } from '../log/catch-game-errors.ts'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import { executingRoomTracker } from '../platform/executing-room-tracker.ts'
import { announceHangLimit } from '../platform/hang-limit.ts'
import type { Store } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { guardedHandler } from '../transport/catch-http-errors.ts'
import type { PageHandler } from '../transport/listener.ts'
import { ClusterAdmin, releaseReportOf } from './cluster-admin.ts'
import { clusterMetricsOf, hasCalmOthers } from './cluster-metrics.ts'
import { ClusterRuntime } from './cluster-runtime.ts'
import { ConsoleRpc } from './console-rpc.ts'
import { Ingress } from './ingress.ts'
import type { ClusterFigures, ServeClusterOptions, ServerCluster } from './options.ts'
import { publicUrl } from './public-url.ts'
import { returnMsOf } from './return-deadline.ts'
import { RoomFinder } from './room-finder.ts'
import { WebPageServer } from './web-page-server.ts'

export interface ClusterServerParts extends Omit<ShardJournalOptions, 'returnMs'> {
  readonly hangMs?: number | undefined
  readonly chat?: LobbyOptions['chat']
  readonly ranks?: LobbyRanks | undefined
  readonly region?: string | undefined
  readonly durableBans?: DurableBans | undefined
  readonly handshakeMs: number
  /** Fetches the rooms that a single server has left in the database. */
  readonly collect?: ((store: JournalStore) => Promise<void>) | undefined
  readonly database?: Store | undefined
  /** On a port that shards share: the query that leads to this shard. It stands in place of the shard's URL. */
  readonly query?: string | undefined
  /** The same query in a cluster of several machines, where it follows the machine's URL. */
  readonly queryAfterUrl?: string | undefined
  /** Whether a supervisor knows that no shard with a match is missing. */
  readonly areAllHere?: () => boolean
  /** Whether clients may use the lobby; true by default. */
  readonly hasLobby?: boolean
  /** Schedules the messages that the lobby sends to clients. */
  readonly timer: TickTimer
  /** Returns 32 random bits that cannot be guessed. */
  readonly entropy: () => number
  readonly wallMs: () => number
}

/** Where this server listens, and how it lets players in. */
export interface PlayersPort extends Listening {
  readonly limits: Pick<Limits, 'maxMessageBytes' | 'maxBufferedBytes'>
  knock(visit: RequestSource): ConnectionAttempt
  /** Receives errors that ended a player's connection. */
  onDefect(error: unknown): void
  /** Answers requests for the game's page. Other shards may ask for its files, too. */
  readonly handleRequest: PageHandler
}

/** A client that reconnects dials up to six addresses in turn, at most 800 ms apart. */
const REDIAL_ROUND_MS = 5_000
const LIST_EVERY_MS = 250
const POLL_EVERY_MS = 20
/** Gossip has little space for tags. */
const CODE_DIGITS = 12
/** How long a seat is reserved for a player who has found the room in the lobby. */
const SEAT_MS = 30_000
/** The search for a client's room may take this share of the handshake's time limit. The rest is for the answer. */
const PATIENCE_SHARE = 0.7

export class ClusterServer {
  /** `server.cluster` */
  readonly operator: ServerCluster
  readonly pages: WebPageServer
  /** Carries the console's actions between shards. */
  readonly calls: ConsoleRpc
  readonly #options: ServeClusterOptions
  readonly #checked: CheckedClusterOptions
  readonly #parts: ClusterServerParts
  readonly #keyring: Keyring
  readonly #clientIpSigner: ClientIpSigner
  readonly #ingress: Ingress
  readonly #earlier = new PreviousGenerationShards()
  readonly #finder: RoomFinder
  readonly #gate: RoomGate
  readonly #lobby: LobbyServer
  readonly #lobbyService: LobbyService
  /** The players of a held room are not connected. They learn its new address only if this shard stays to redirect them. */
  readonly #heldInDrain = new Set<string>()
  #host: RoomHost | undefined
  #rooms: HostedRooms | undefined
  #journals: ShardJournals | undefined
  #runtime: ClusterRuntime | undefined
  #listing: NodeJS.Timeout | undefined
  /** What happens to the rooms. Undefined unless this shard drains. */
  #drains: 'moving' | 'playing on' | undefined

  /** Throws BAD_ARGUMENT for invalid options. */
  constructor(options: ServeClusterOptions, parts: ClusterServerParts) {
    const checked = checkClusterOptions(options)
    const { cluster, keys, dataDir } = checked
    // Checked now, so that a mistake ends the start before the server listens. The path is added in `start`.
    if (options.url !== undefined) publicUrl(options.url, '/')
    const keyring = new Keyring(cluster, keys)
    const streams = new ProxyDialer(keyring)
    const isProxy = options.ingress === 'proxy'
    this.#options = options
    this.#checked = checked
    this.#parts = parts
    this.#keyring = keyring
    this.#clientIpSigner = new ClientIpSigner(keyring, parts.wallMs)
    const runtime = () => this.#runtime
    const ingress = new Ingress({
      isProxy,
      streams,
      signedAddresses: this.#clientIpSigner,
      member: (shard) => {
        const membership = this.#runtime?.node?.view
        return membership && memberOf(membership, shard)
      },
    })
    this.#ingress = ingress
    this.calls = new ConsoleRpc(streams, () => ingress.others)
    this.pages = new WebPageServer({
      cluster,
      dataDir,
      others: () => ingress.others,
      open: (address) => streams.open(address),
      newerShard: () => this.#runtime?.node?.versions.later,
      isOutdated: () => this.#drains !== undefined && this.isLastOfVersion,
    })
    const returnMs = parts.journalDir === undefined ? 0 : returnMsOf(parts.hangMs)
    const finder = new RoomFinder(runtime, this.#earlier, { returnMs, areAllHere: parts.areAllHere })
    this.#finder = finder
    const hosting = () => this.#rooms?.counts ?? NO_HOSTING
    const release = () => this.#host && releaseReportOf(this.#host)
    this.operator = new ClusterAdmin({ runtime, finder, keyring, hosting, release })
    this.#lobbyService = new LobbyService(
      () =>
        this.#runtime && {
          node: this.#runtime.node,
          nowMs: () => performance.now(),
          wake: () => this.#runtime?.wake(),
          locate: (id) => finder.locate(id),
          create: (request) => finder.create(request),
          sleeps: (id, version) => this.#host?.sleeping.has(id, version),
        },
      (...asked) => this.#keepSeats(...asked),
      keyring.encrypts,
    )
    const { timer, entropy, log, ranks, chat, region } = parts
    const hidesUrls = isProxy || parts.query !== undefined
    this.#lobby = new LobbyServer({ timer, entropy, log, backend: this.#lobbyService, ranks, chat, hidesUrls, region })
    this.#gate = new RoomGate(() => this.#runtime && finder, {
      owned: (room) => this.#rooms?.epochOf(room),
      standsBy: (room) => this.#rooms?.standsBy(room) === true,
      answers: (place) => ingress.answers(place),
      nowMs: () => performance.now(),
      after: (ms, run) => {
        const timer = setTimeout(run, ms)
        return () => clearTimeout(timer)
      },
      patienceMs: parts.handshakeMs * PATIENCE_SHARE,
      carry: (hello, link, place, address) => ingress.proxy(hello, link, place, address),
      otherShard: () => ingress.otherShard(),
      shardCount: () => ingress.others.length + 1,
      hasCalmOthers: () => hasCalmOthers(this.#runtime?.node),
      isUpgrading: () => this.#drains === 'moving' && this.isLastOfVersion && this.#hasOthers,
    })
  }

  /**
   * Options for the server's `RoomHost`. If the cluster has keys, join tickets are signed with one of them, so they are
   * valid on all shards.
   */
  get hostOptions(): Pick<
    HostOptions,
    | 'banned'
    | 'clusterMs'
    | 'crashes'
    | 'directory'
    | 'holdSeats'
    | 'lobby'
    | 'mayAct'
    | 'onEffectsDone'
    | 'onRoomEnded'
    | 'restartMs'
    | 'tickets'
  > {
    const keyring = this.#keyring
    const tickets = {
      audience: `tickmesh ${this.#options.cluster}`,
      get keys() {
        return keyring.ticketKeys()
      },
    }
    return {
      directory: this.#gate,
      restartMs: RESTART_MS,
      crashes: {
        running: (id) => this.#journals?.crashes?.running(id),
        isBlamed: (id) => this.#journals?.crashes?.isBlamed(id) === true,
        // A second crash would hit another shard, and could cost the quorum.
        follow: (id, call) => executingRoomTracker.follow(id, call),
      },
      holdSeats: (...asked) => this.#lobbyService.holdSeats(...asked),
      ...(this.#parts.hasLobby !== false && { lobby: this.#lobby }),
      banned: () => this.operator.lobby?.unstoredBans(),
      mayAct: () => this.#finder.mayAct(),
      clusterMs: () => this.#runtime?.node?.clusterMs(performance.now()) ?? Date.now(),
      onRoomEnded: (room) => this.#rooms?.ended(room),
      onEffectsDone: (room) => {
        if (this.#rooms?.over(room) === true) this.#runtime?.call((node, nowMs) => node.roomEnded(room, nowMs))
      },
      ...(keyring.encrypts ? { tickets } : {}),
    }
  }

  /** Tells the game that a room is lost. */
  #reportLostRoom(room: string, onRoomLost: (room: string) => unknown): void {
    callGuarded(
      () => onRoomLost(room),
      (error) =>
        this.#parts.log(failureLine('hook-failed', 'the option onRoomLost failed. The cause', error, { room })),
    )
  }

  /** Starts to join the cluster. The server must be listening already; `players` says where. */
  async start(host: RoomHost, players: PlayersPort): Promise<void> {
    const { url } = this.#options
    const ingress = this.#ingress
    const own = url === undefined ? directUrl(advertisedHost(this.#checked), players) : publicUrl(url, players.path)
    const { query, queryAfterUrl = '' } = this.#parts
    // A supervisor cannot read the query of an encrypted connection. Shards with the same URL proxy to each other.
    const added = players.tls || this.#options.ingress === 'proxy' ? '' : queryAfterUrl
    ingress.url = query ?? own + (own.includes('?') ? added.replace('?', '&') : added)
    const passed = new ProxyListener({
      limits: players.limits,
      addresses: this.#clientIpSigner,
      knock: (visit) => players.knock(visit),
      accept: (link, entry) => host.accept(link, { ...entry, transport: 'ws' }),
      onDefect: (error) => players.onDefect(error),
      sendFile: guardedHandler([], players.handleRequest, this.#parts.log),
    })
    const { log } = this.#parts
    const note = clusterLog(log)
    const { standby = {}, rebalance = true } = this.#options
    const { hangMs } = this.#parts
    const returnMs = returnMsOf(hangMs)
    const journals = new ShardJournals({ ...this.#parts, returnMs }, host, note, standby.holders !== 0)
    const crashNotices = this.#crashNoticesOf(journals, returnMs)
    const { store } = journals
    this.#journals = journals
    host.runner.recovery?.blameRows(journals.crashes)
    if (store !== undefined) await this.#parts.collect?.(store)
    const games = host.games.all
    const rooms = this.#hostRooms(host, journals, note, crashNotices)
    const { game } = host
    this.#host = host
    this.#rooms = rooms
    this.#runtime = await ClusterRuntime.open(this.#checked, {
      url: ingress.url,
      player: (socket) => (socket.alpnProtocol === CONSOLE_STREAM ? this.calls.take(socket) : passed.take(socket)),
      callbacks: {
        ...rooms.callbacks,
        reservedMs: () => this.#finder.reservedMs,
        isWatched: () => this.#heldInDrain.size > 0 || rooms.callbacks.isWatched(),
        holds: () => {
          const node = this.#runtime?.node
          journals.membersChanged(node?.view?.members ?? [])
          if (node?.view !== undefined) crashNotices?.membersChanged(node.life, node.view.members)
          return rooms.callbacks.holds().filter(({ id }) => !journals.isBlamed(id))
        },
      },
      noticed: (notice) => crashNotices?.receive(notice),
      keyring: this.#keyring,
      earlier: this.#earlier,
      node: {
        maxPlayers: Math.max(...games.map(({ game }) => game.maxPlayers)),
        schema: versionText(game.schemaHash),
        version: shardVersion(games),
        buildName: [...new Set(games.flatMap(({ game }) => game.build ?? []))].join('+'),
        code: this.#parts.codeHash?.slice(0, CODE_DIGITS),
        durableBans: this.#parts.durableBans,
        upgrades: host.games.upgrader.isAllowed,
        holders: standby.holders ?? 1,
        rebalance,
        samplePresence: this.#options.samplePresence,
        region: this.#parts.region,
        returnMs: store === undefined ? 0 : returnMs,
      },
      events: {
        leaseChanged: (hasLease) => {
          const { lease, rooms: running } = host.runner
          if (hasLease) lease.thaw()
          else if (running.size > 0) lease.freeze()
        },
        viewInstalled: ({ members }, before) => {
          this.#attachLobby(host)
          if (before === undefined) this.#finder.joined()
          // A shard that has died or left may have had effects in the outbox.
          host.runner.recovery?.effectKeys.lookAgain()
          host.sleeping.lookAgain()
          this.pages.membersChanged(members)
          ingress.membersChanged(members, this.operator.address)
        },
        lifeEnded: (reason, isReplaced) => {
          // The shard was asked to leave, so there is nothing to look at.
          if (reason === LEFT) log({ level: 'info', event: 'cluster-life-ended', message: reason })
          else note('life-ended', reason)
          this.#finder.left()
          rooms.closeAll(isReplaced)
        },
        note,
      },
    })
    this.#attachLobby(host)
    this.#listing = setInterval(() => {
      rooms.list()
      this.#finder.expire()
      this.#runtime?.wake()
    }, LIST_EVERY_MS)
  }

  /** Shards with a common disk read each other's notes there. */
  #crashNoticesOf({ crashes, isShared }: ShardJournals, returnMs: number): CrashNotices | undefined {
    if (crashes === undefined || isShared) return undefined
    return new CrashNotices({
      guard: crashes,
      timer: this.#parts.timer,
      returnMs,
      send: (to, notice) => this.#runtime?.sendNotice(to, notice),
      isStandby: (room, shardId) => this.#runtime?.node?.standby.isHolding(room, shardId) === true,
    })
  }

  #hostRooms(host: RoomHost, journals: ShardJournals, note: NoteEvent, crashNotices?: CrashNotices): HostedRooms {
    const { store, crashes, history } = journals
    const { onRoomLost } = this.#options
    const { log } = this.#parts
    const ingress = this.#ingress
    const release = host.runner.recovery?.release
    if (release !== undefined) release.isRollingOut = () => (this.#runtime?.node?.versions.ofOtherCode.length ?? 0) > 0
    return new HostedRooms({
      hasSeveralGames: host.games.all.length > 1,
      hasTarget: (version) => {
        const versions = this.#runtime?.node?.versions
        return versions?.moveTargets(true).some((to) => versions.kindOfMove(to, version)) === true
      },
      headroom: host.runner.loop.headroom,
      host: host.runner,
      upgrader: host.games.upgrader,
      life: () => this.#runtime?.node,
      nowMs: () => performance.now(),
      get carries() {
        return ingress.sharesUrl
      },
      wake: () => this.#runtime?.wake(),
      onOpened: (room) => {
        this.#gate.opened(room)
        // An empty shard has a longer limit, and a room that it has taken over may hang before any client connects.
        announceHangLimit()
      },
      note,
      log,
      crashNotices,
      history,
      keeping: { crashes, database: this.#parts.database },
      ...(store && { store }),
      ...(onRoomLost === undefined ? {} : { onLost: (room: string) => this.#reportLostRoom(room, onRoomLost) }),
    })
  }

  /** A shard that rejoins has a new node. It can get rooms, and requests for their seats, once it is a member. */
  #attachLobby(host: RoomHost): void {
    this.#lobbyService.attach(this.#lobby.parties, (...asked) => host.holdSeats(...asked))
  }

  async #keepSeats(...[room, identities, ...more]: Parameters<ReserveSeats>): Promise<ReservedSeats> {
    const host = this.#host
    if (host === undefined || this.#rooms?.epochOf(room) === undefined)
      throw new NetError(
        'NOT_READY',
        `the room "${room}" does not run on this shard at the moment.`,
        'Try again in a second.',
      )
    return host.reserveAll(room, identities, SEAT_MS, ...more)
  }

  /**
   * Functions with which the server checks new connections.
   * - `vouched`: returns the real IP address of a client that another shard proxies
   * - `isOurs`: whether a web page comes from a shard of this cluster, or a former shard. The page may connect to any shard
   */
  get doors(): Pick<ConnectionGuardOptions, 'vouched' | 'isOurs'> {
    return {
      vouched: (signedAddress, visit) => this.#clientIpSigner.addressOf(signedAddress, visit),
      isOurs: (host) => this.pages.isOwnHost(host),
    }
  }

  get figures(): ClusterFigures {
    const { unsavedMs = 0, undecryptable = 0 } = this.#runtime?.counts ?? {}
    const { frozen = false, pauses = 0 } = this.#host?.runner.lease ?? {}
    const figures = clusterMetricsOf(this.#runtime?.node, performance.now())
    const { unsaved = 0, syncsAll } = this.#journals?.store ?? {}
    return {
      ...figures,
      ...(syncsAll && { unsafeRooms: unsaved }),
      frozenRooms: frozen ? (this.#host?.runner.rooms.size ?? 0) : 0,
      pauses,
      takenOver: this.#rooms?.counts.takenOver ?? 0,
      unsavedRooms: unsaved,
      unsavedMs,
      undecryptable,
    }
  }

  /** Whether other shards could take over this shard's rooms. */
  get #hasOthers(): boolean {
    return (this.#runtime?.node?.versions.moveTargets(true).length ?? 0) > 0
  }

  /** Whether all other shards that take new rooms run another version of the game. */
  get isLastOfVersion(): boolean {
    return this.#runtime?.node?.versions.isLast === true
  }

  /** Whether the rooms have to stay here when this shard drains, because only shards of other versions remain. */
  get keepsRooms(): boolean {
    return this.isLastOfVersion && !this.#hasOthers
  }

  /**
   * Moves all rooms to other shards, while they are played. Resolves when none is left, when no shard can take them,
   * or after `withinMs`.
   */
  async moveAway(withinMs: number): Promise<void> {
    const untilMs = performance.now() + withinMs
    this.drain(false, withinMs)
    const rooms = this.#host?.runner.rooms
    const hasOwnUrl = !this.#ingress.sharesUrl && this.#parts.query === undefined
    const held = this.#heldInDrain
    while (performance.now() < untilMs && rooms !== undefined && rooms.size > 0 && this.#hasOthers) {
      if (this.#rooms?.areAllDeclined === true) break
      for (const { id, lifecycle } of rooms.values()) if (hasOwnUrl && lifecycle.isHeld) held.add(id)
      await wait(POLL_EVERY_MS)
    }
    if ([...held].some((id) => !rooms?.has(id))) await wait(Math.min(REDIAL_ROUND_MS, untilMs - performance.now()))
    held.clear()
  }

  /** Takes no new rooms from now on, and moves all rooms to other shards. `playsOn`: the lobby still fills the rooms. */
  drain(playsOn = false, withinMs?: number): void {
    this.#drains = playsOn ? 'playing on' : 'moving'
    this.#rooms?.drain(playsOn, withinMs)
    this.#rooms?.list()
    this.#runtime?.call((node, nowMs) => node.drain(nowMs, withinMs))
  }

  /** Whether other shards would resume all rooms that are still here. */
  get areAllInherited(): boolean {
    return [...(this.#host?.runner.rooms.keys() ?? [])].every(this.#hasSuccessor)
  }

  readonly #hasSuccessor = (id: string): boolean => this.#rooms?.hasHeir(id, this.#journals?.isShared === true) === true

  /** Call this at the end of a drain. The rooms that other shards can resume then do not end with this one. */
  async release(): Promise<void> {
    this.#rooms?.closing()
    await this.#journals?.release(this.#hasSuccessor)
  }

  /** Call this before the server ends its rooms. Rooms with a journal on disk then resume after a restart. */
  stopping(leftMs?: number): Promise<void> | undefined {
    if (this.#journals?.store === undefined) return undefined
    this.#finder.isStopping = true
    this.#rooms?.closing()
    return this.#journals.stopping(leftMs)
  }

  /** Leaves the cluster. Call this when all rooms have ended. Returns whether all kept matches are stored. */
  async close(diskMs?: number): Promise<boolean> {
    clearInterval(this.#listing)
    this.#lobby.close()

    const isStored = await this.#journals?.close(diskMs)
    await this.#runtime?.close()

    this.#finder.left()
    return isStored !== false
  }
}

function wait(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.max(0, ms)))
}

function clusterLog(log: Log): NoteEvent {
  return limitRepeats(
    (event, message) => log({ level: CLUSTER_EVENTS[event], event: `cluster-${event}`, message }),
    () => performance.now(),
  )
}
