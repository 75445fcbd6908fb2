/**
 * One load of the game's page in a browser tab: the SDK with one version of the game. When the page goes, so do its timers
 * and sockets. Only the tab's storage is left for the next page.
 */
import {
  type AutoReload,
  autoReload,
  type ClientHost,
  connectWebSocket,
  type Dial,
  type JoinOptions,
  type Lobby,
  lobbyOver,
  type Room,
} from '@tickmesh/client'
import { type LobbyPlace, NetError } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { connectAndJoin } from '../../../client-sdk/src/join/join.ts'
import { pageHost } from './page-host.ts'
import type { ReleasedCluster } from './released-cluster.ts'
import { gameOf, type ReleaseGame, type ReleaseShape, type VersionName } from './versions.ts'

/** The address of the load balancer. It is never dialled: `open` picks a shard instead. */
const BALANCER = 'ws://balancer.invalid/tickmesh'
const GONE = { code: 'LEFT', message: 'the page is gone.' } as const

const games = new Map<VersionName, ReleaseGame>()

export class Page {
  readonly host: ClientHost
  readonly reloads: AutoReload
  isGone = false
  readonly #game: ReleaseGame
  readonly #cluster: ReleasedCluster
  readonly #links: Link[] = []
  readonly #onHide = new Set<() => void>()

  constructor(version: VersionName, cluster: ReleasedCluster, storage: Map<string, string>, reload: () => void) {
    this.#cluster = cluster
    this.#game = games.get(version) ?? gameOf(version)
    games.set(version, this.#game)
    this.host = pageHost(storage, { isGone: () => this.isGone, onHide: this.#onHide })
    this.reloads = autoReload({ host: this.host, reload })
  }

  lobby(): Promise<Lobby> {
    return this.reloads.lobby(lobbyOver(this.#game, [BALANCER], {}, this.host, this.#open))
  }

  /** Does what `join(game, place)` does, which cannot be given another page. */
  join(place: LobbyPlace, options: JoinOptions<ReleaseShape>): Promise<Room<ReleaseShape>> {
    const { url, room, ticket } = place
    const seat = { ...options, room, urls: [url, BALANCER], ...(ticket !== undefined && { ticket }) }
    return this.reloads.room(connectAndJoin(this.#game, url, seat, this.host, this.#open), place)
  }

  /** Settles as `promise` does. Rejects if the page goes first. */
  whileOpen<T>(promise: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = () => reject(new NetError(GONE.code, GONE.message, ''))
      if (this.isGone) fail()
      this.#onHide.add(fail)
      void promise.then(resolve, reject).finally(() => this.#onHide.delete(fail))
    })
  }

  unload(): void {
    for (const run of [...this.#onHide]) run()
    this.isGone = true
    for (const link of this.#links) link.close(GONE)
  }

  readonly #open: Dial = async (url, options) => {
    const link = await connectWebSocket(url === BALANCER ? this.#cluster.anyUrl() : url, options)
    this.#links.push(link)
    if (!this.isGone) return link
    link.close(GONE)
    throw new NetError(GONE.code, GONE.message, '')
  }
}
