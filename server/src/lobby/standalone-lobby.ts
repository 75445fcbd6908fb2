/**
 * The lobby of a server that runs alone: `serve({ lobby: true })`. It works like the lobby of a cluster with one shard,
 * but needs no network and is there at once.
 */

import { NetError } from '@tickmesh/shared'
import { describeThrown } from '@tickmesh/shared/internal'
import { shardVersion, versionIn } from '../core/game-versions.ts'
import { drawRoomId } from '../core/invite-code.ts'
import type { Membership } from '../core/membership.ts'
import type { CreateRequest, LocateAnswer } from '../core/room-location.ts'
import { drawShardId } from '../core/shard-id.ts'
import type { HostOptions } from '../host/host-options.ts'
import type { LobbyGateway } from '../host/lobby-gateway.ts'
import type { RoomHost } from '../host/room-host.ts'
import { LobbyServer, type LobbyServerOptions } from './lobby-server.ts'
import { type LobbyRuntime, LobbyService, type ReserveSeats } from './lobby-service.ts'
import type { MatchHost } from './matchmaking/matchmaker.ts'
import { MatchmakingService } from './matchmaking/matchmaking-service.ts'
import { LOBBY_LIMITS, LOBBY_RULES } from './state/convergence-rules.ts'
import type { TextHash } from './state/crdt/merkle-tree.ts'
import { type ListingContext, ListingPublisher } from './state/listing-publisher.ts'
import { Lobby, type LobbyOptions } from './state/lobby.ts'

export interface StandaloneLobbyOptions
  extends Omit<LobbyServerOptions, 'backend' | 'hidesUrls'>,
    Pick<LobbyOptions, 'durableBans'> {
  readonly wallMs: () => number
  readonly hash: TextHash
  readonly maxPlayers: number
}

type Host = Pick<RoomHost, 'games' | 'runner' | 'reserveAll' | 'sleeping'>

const LIST_EVERY_MS = 250
/** How long a seat is reserved for a player who has found the room in the lobby. */
const SEAT_MS = 30_000
/** A cluster needs epochs to tell apart the owners of a room. Here there is only one. */
const EPOCH = { generation: 1, view: 1, k: 1 }
const NO_STANDBYS: readonly string[] = []

export class StandaloneLobby implements LobbyRuntime {
  readonly node: NonNullable<LobbyRuntime['node']>
  readonly #options: StandaloneLobbyOptions
  readonly lobby: Lobby
  readonly #server: LobbyServer
  readonly #lister: ListingPublisher
  #host: Host | undefined
  #cancelListing: (() => void) | undefined

  constructor(options: StandaloneLobbyOptions) {
    const { timer, entropy: random, hash, wallMs, maxPlayers, log, durableBans } = options
    const shardId = drawShardId(random)
    const nobody = { send: () => {} }
    const rules = { limits: LOBBY_LIMITS, rules: LOBBY_RULES }
    const lobby = new Lobby({ life: shardId, hash, random, clusterNowMs: wallMs, durableBans, ...rules }, nobody)
    const create: MatchHost['create'] = (request, _nowMs, done) =>
      void this.create(request).then(done, (error: unknown) => done({ kind: 'unknown', why: describeThrown(error) }))
    const services = new MatchmakingService(
      { shardId, random, maxPlayers, lobby, isSingleton: () => true, create },
      nobody,
    )
    const view = aloneIn(shardId)
    lobby.viewInstalled(view, undefined, timer.nowMs())
    services.viewInstalled(view, undefined)
    const versions = { of: () => this.#host && shardVersion(this.#host.games.all) }
    this.node = { life: shardId, view, lobby, services, versions }
    this.#options = options
    this.lobby = lobby
    this.#lister = new ListingPublisher(
      () => lobby,
      (event, message) => log({ level: 'info', event, message }),
    )
    const reserve: ReserveSeats = (room, identities, ...more) =>
      this.#needHost().reserveAll(room, identities, SEAT_MS, ...more)
    const service = new LobbyService(() => this, reserve, true)
    this.#server = new LobbyServer({ ...options, backend: service })
    service.attach(this.#server.parties)
  }

  /** Options for the server's `RoomHost`. Tickets are signed with a random key, so only this process accepts them. */
  get hostOptions(): Pick<HostOptions, 'banned' | 'lobby' | 'onRoomEnded' | 'tickets'> {
    const { entropy } = this.#options
    const secret = new Uint8Array(Uint32Array.from({ length: 8 }, () => entropy()).buffer)
    const door: LobbyGateway = {
      enter: (...client) => {
        this.#list()
        return this.#server.enter(...client)
      },
    }
    return {
      lobby: door,
      banned: () => this.lobby.unstoredBans(),
      onRoomEnded: (room) => this.#lister.unlist(room),
      tickets: { audience: `tickmesh ${this.node.life}`, keys: [{ id: 'own', secret }] },
    }
  }

  start(host: Host): void {
    this.#host = host
  }

  close(): void {
    this.#cancelListing?.()
    this.#server.close()
  }

  nowMs(): number {
    return this.#options.timer.nowMs()
  }

  wake(): void {}

  sleeps(id: string, version: string | undefined): Promise<boolean> {
    return this.#needHost().sleeping.has(id, version)
  }

  async locate(id: string): Promise<LocateAnswer> {
    return this.#needHost().runner.roomNamed(id) === undefined ? { kind: 'none' } : { kind: 'here', id, epoch: EPOCH }
  }

  async create({
    id = drawRoomId(this.#options.entropy),
    attributes = {},
    ...wanted
  }: CreateRequest): Promise<LocateAnswer> {
    const { runner } = this.#needHost()
    if (runner.roomNamed(id) === undefined) runner.openRoom(id, { created: attributes, version: versionIn(wanted) })
    if (this.#cancelListing === undefined) this.#list()
    else this.#lister.list(id, EPOCH, runner.roomNamed(id), this.#about)
    return { kind: 'here', id, epoch: EPOCH }
  }

  get #about(): ListingContext {
    return { draining: false, standbys: NO_STANDBYS, namesGame: this.#needHost().games.all.length > 1 }
  }

  /** Updates the list of rooms now, and again and again while there are clients in the lobby. */
  #list(): void {
    const { timer } = this.#options
    const about = this.#about
    for (const [id, room] of this.#needHost().runner.rooms) this.#lister.list(id, EPOCH, room, about)
    this.lobby.tick(timer.nowMs())
    this.node.services.tick(timer.nowMs())
    this.#cancelListing ??= timer.wakeAt(timer.nowMs() + LIST_EVERY_MS, () => {
      this.#cancelListing = undefined
      if (this.#server.size > 0) this.#list()
    })
  }

  #needHost(): Host {
    if (this.#host !== undefined) return this.#host
    throw new NetError('NOT_READY', 'the server is starting.', 'Try again in a second.')
  }
}

/**
 * The URL is empty, because the server does not know at which address clients reach it. Clients know that address
 * themselves.
 */
function aloneIn(shardId: string): Membership {
  const member = { life: shardId, name: '', address: '', url: '', zone: '', weight: 1, draining: false, since: 1 }
  return { cluster: '', generation: 1, number: 1, members: [member], voters: [shardId] }
}
