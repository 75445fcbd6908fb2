/** Serves the clients that opened the lobby on this shard: lists of rooms and people, chat, parties and matchmaking. */

import { NetError } from '@tickmesh/shared'
import type { Link, LobbyHello } from '@tickmesh/shared/internal'
import { LOBBY_LISTS, safeLine, versionText } from '@tickmesh/shared/internal'
import type { LobbyConnection } from '../host/lobby-gateway.ts'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import type { LeaderboardCache } from '../store/leaderboard-cache.ts'
import { noLeaderboards } from '../store/leaderboards-unavailable.ts'
import { randomId } from '../store/random-id.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { ChatFeeds } from './chat-feeds.ts'
import { ChatModeration } from './chat-moderation.ts'
import { ChatPublisher, type SaidLine } from './chat-publisher.ts'
import { LobbyClient, type LobbyClientHost, type LobbyRequest } from './lobby-client.ts'
import { lobbyClientIdOf } from './lobby-client-id.ts'
import type { LobbyOptions } from './lobby-options.ts'
import { LobbyParties } from './lobby-parties.ts'
import { LobbyRequests } from './lobby-requests.ts'
import { type LobbyBackend, lobbyOf } from './lobby-service.ts'
import { PresenceList } from './presence-list.ts'
import type { OpenQueues, QueuedClients } from './ranked/queued-clients.ts'
import { RoomListSubscriptions } from './room-list-subscriptions.ts'
import type { LobbyApi } from './state/lobby-api.ts'

/** What a lobby has only on a server with a database. */
export interface LobbyRanks {
  readonly boards: LeaderboardCache
  readonly openQueues?: OpenQueues
}

export interface LobbyServerOptions {
  readonly chat?: LobbyOptions['chat']
  readonly ranks?: LobbyRanks | undefined
  /** Begins the codes of rooms and parties. */
  readonly region?: string | undefined
  readonly backend: LobbyBackend
  readonly timer: TickTimer
  /** Returns 32 unpredictable random bits. */
  readonly entropy: () => number
  /**
   * True if clients can reach only one address, and shards pass them on. Places then have no URL: the room is where the
   * client reached the lobby.
   */
  readonly hidesUrls?: boolean
  readonly log: Log
}

const UPDATE_MS = 200

export class LobbyServer implements LobbyClientHost {
  private readonly options: LobbyServerOptions
  private readonly lists = new RoomListSubscriptions()
  private readonly feeds = new ChatFeeds()
  private readonly publisher = new ChatPublisher()
  private readonly people = new PresenceList()
  private readonly clients = new Map<string, LobbyClient>()
  readonly parties: LobbyParties
  private readonly chat: ChatModeration
  private readonly requests: LobbyRequests
  private readonly queued: QueuedClients | undefined
  /** The lobby that knows of the clients here. A shard that joins the cluster again gets a new one. */
  private known: LobbyApi | undefined
  private cancelUpdate: (() => void) | undefined
  private isClosed = false

  constructor(options: LobbyServerOptions) {
    this.options = options
    const { backend, timer, entropy } = options
    const onFailure = (error: unknown): void => this.failed(error)
    const publish = (client: LobbyClient, line: SaidLine, shown: string): void => {
      this.publisher.add(client, line, shown, backend.lobby)
      this.feeds.update(backend.lobby)
    }
    this.chat = new ChatModeration({ hook: options.chat, timer, log: options.log, publish, onFailure })
    this.parties = new LobbyParties({ backend, timer, clients: this.clients, onFailure, region: options.region })
    this.queued = options.ranks?.openQueues?.(options)
    this.requests = new LobbyRequests(backend, this.parties, entropy, options.region)
  }

  nowMs(): number {
    return this.options.timer.nowMs()
  }

  urlsBeside(url: string): readonly string[] {
    return this.options.backend.urlsBeside(url)
  }

  get size(): number {
    return this.clients.size
  }

  /**
   * Adds a client to the lobby. A client that was here before, or on another shard, keeps its id and its party. Throws
   * NOT_READY while this shard is not in the cluster.
   */
  enter(hello: LobbyHello, link: Link, identity: unknown, connection: LobbyConnection): LobbyClient {
    const lobby = lobbyOf(this.options.backend)
    const isBack = Boolean(hello.resume)
    const resume = hello.resume || randomId(this.options.entropy)
    const id = lobbyClientIdOf(resume)
    const name = safeLine(hello.name ?? '') || `guest-${id.slice(-4)}`
    const version = versionText(hello.schema, hello.build)
    const { hidesUrls = false } = this.options
    const { lists = LOBBY_LISTS } = hello
    const about = { ...connection, id, name, identity, gameId: hello.game, version, hidesUrls, lists }
    const client = new LobbyClient(this, link, about, this.nowMs(), isBack)
    this.introduce(lobby)
    // Throws if this shard already lists too many people.
    lobby.setPresent({ id, name, where: 'lobby', version })
    const before = this.clients.get(id)
    this.clients.set(id, client)
    before?.about.replaced()
    client.sendMessage({ t: 'lobby-welcome', you: id, resume })
    this.parties.show(lobby, client)
    this.lists.show(client, hello.filter ?? {}, this.options.backend)
    if (lists.includes('present')) this.people.show(client, lobby)
    this.parties.connected(client, before)
    // A client can be dropped while it gets its first messages, before it is added to a list.
    if (this.clients.get(id) !== client) this.left(client, false)
    this.plan()
    return client
  }

  left(client: LobbyClient, isOver: boolean): void {
    const { id } = client.about
    this.lists.drop(client)
    this.people.drop(client)
    this.feeds.drop(client)
    this.queued?.cancel(client)
    // A client that has come back over another connection has not left.
    if (this.clients.get(id) !== client) return
    this.clients.delete(id)
    const { lobby } = this.options.backend
    if (lobby !== undefined) this.parties.disconnected(lobby, client, isOver)
    this.plan()
  }

  receive(client: LobbyClient, request: LobbyRequest): void {
    const { lobby } = this.options.backend
    switch (request.t) {
      case 'filter':
        return this.lists.show(client, request.filter, this.options.backend)
      case 'listen':
        return this.feeds.listen(client, request.channel, lobby)
      case 'say': {
        const { t: _t, ...line } = request
        return this.chat.say(client, line)
      }
      case 'board':
        return client.answer(request.q, async () => {
          if (this.options.ranks === undefined) throw noLeaderboards()
          return { board: await this.options.ranks.boards.read(request.name, client.about.identity, request.limit) }
        })
      case 'queue':
        return client.answer(request.q, async () => {
          if (this.queued === undefined)
            throw new NetError('BAD_STATE', 'this server has no queues.', 'Set its option `lobby.queues`.')
          return { place: await this.queued.wait(client, request.q, request.name) }
        })
      case 'unqueue':
        return this.queued?.cancel(client, request.q)
      default:
        client.answer(request.q, () => this.requests.carryOut(client, request))
    }
  }

  failed(error: unknown): void {
    const problem =
      'an internal error stopped the lobby from answering a request. Please report it with this stack. The cause'
    this.options.log(failureLine('lobby-failed', problem, error, {}))
  }

  /** Stops the updates. Clients may still disconnect after that. */
  close(): void {
    this.isClosed = true
    this.cancelUpdate?.()
    this.cancelUpdate = undefined
  }

  private plan(): void {
    if (this.isClosed) return
    const { timer } = this.options
    this.cancelUpdate ??= timer.wakeAt(timer.nowMs() + UPDATE_MS, () => {
      this.cancelUpdate = undefined
      this.update()
      if (this.clients.size > 0 || this.parties.isWaiting) this.plan()
    })
  }

  /** Publishes again who is here, if this shard has left the cluster and joined it again. */
  private introduce(lobby: LobbyApi): void {
    if (this.known === lobby) return
    this.known = lobby
    for (const { about } of this.clients.values())
      lobby.setPresent({ id: about.id, name: about.name, where: 'lobby', version: about.version })
    this.parties.introduce(lobby)
  }

  private update(): void {
    const { lobby } = this.options.backend
    this.publisher.update(lobby)
    if (lobby === undefined) return
    this.introduce(lobby)
    this.lists.update(this.options.backend, this.nowMs())
    this.people.update(lobby, this.nowMs())
    this.feeds.update(lobby)
    this.parties.update(lobby)
    this.queued?.update()
  }
}
