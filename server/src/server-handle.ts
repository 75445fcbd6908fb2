/** The `server` object that `serve` returns. */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Game, Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import type { Accounts } from './database/accounts.ts'
import type { BotGateway } from './host/bot-seats.ts'
import type { ClientParking } from './host/client-parking.ts'
import { roomsOf } from './host/list-rooms.ts'
import type { RoomHost } from './host/room-host.ts'
import type { Reserve } from './host/seat-reservations.ts'
import type { ServerStats } from './host/server-stats.ts'
import type { StandaloneLobby } from './lobby/standalone-lobby.ts'
import type { LobbyApi } from './lobby/state/lobby-api.ts'
import type { DrainOptions, HealthAndMetrics } from './operations/health-and-metrics.ts'
import type { RoomKicks } from './operations/room-kicks.ts'
import type { Kick, Room } from './room/api/rules-api.ts'
import { checkedKickId } from './room/seats/kicks.ts'
import type { ServerBans } from './server-bans.ts'
import type { ServerCluster } from './shard/options.ts'
import type { BanOptions } from './store/stored-bans.ts'
import type { FrontName, Listener, ListenerOptions } from './transport/listener.ts'
import type { RtcSignallingRoute } from './transport/rtc-signalling-route.ts'

export interface Server<S extends Shape = Shape> {
  /** With `attachTo`, this is 0 while the app does not listen on a TCP port. */
  readonly port: number
  /** The WebSocket URL at which clients connect. */
  readonly url: string
  /** The rooms of the first game. */
  readonly rooms: ReadonlyMap<string, Room<S>>
  /** The rooms that one of the server's games has now. */
  roomsOf<Of extends Shape>(game: Game<Of>): ReadonlyMap<string, Room<Of>>
  readonly stats: ServerStats
  /** @internal Lets bots of this process play in the rooms. */
  readonly botDoor: BotGateway
  /** Number of WebRTC peers, including those that are opening or closing. */
  readonly peerConnections: number
  /**
   * Reserves a seat, and returns the ticket with which a player can take it. The seat is kept until the ticket expires.
   * A server that runs alone creates the room if it does not exist. In a cluster, the room must already run on this
   * shard. Throws ROOM_FULL if no seat is free, TOO_MANY_CONNECTIONS if the server is too busy, and BAD_STATE if the
   * option `tickets` is not set.
   */
  reserve(seat: Reserve): Promise<string>
  /**
   * Bans an account, a player's identity or an IP address on all shards, and removes its clients. Resolves when the
   * database has the ban. Rejects with NOT_READY while the database is unreachable.
   *
   *     await server.ban(player.identity, { ms: 86_400_000, reason: 'Cheating' })
   */
  ban(subject: unknown, options?: BanOptions): Promise<void>
  /** Lifts a ban that `ban` has made. */
  unban(subject: unknown): Promise<void>
  /**
   * Deletes the saved world of a persistent room, so that `onCreate` makes a new one. Closes the room if it runs here,
   * and rejects with NOT_READY if another shard runs it. `game` is the id of an additional game.
   */
  deleteWorld(room: string, game?: string): Promise<void>
  /**
   * Lists the kicks of a room that runs or sleeps, the oldest first. Rejects with ROOM_NOT_FOUND if there is no such room,
   * and with NOT_READY if another shard runs it.
   */
  kicks(room: string): Promise<readonly Kick[]>
  /**
   * Lifts one of `kicks`, without waking a room that sleeps. Resolves when a crash cannot undo that, or with false if no
   * kick has this `id`. It rejects as `kicks` does. After NOT_READY, the kick may be lifted or not, so repeat the call.
   */
  liftKick(room: string, id: string): Promise<boolean>
  /** Clears the statistics of how late ticks began, to start a new measurement. */
  resetLateness(): void
  /**
   * For an app with `attachTo`: answers a request for a file of the client with the option `handleRequest`. A shard
   * also gets files of other builds from other shards. Calls `next`, if given, when there is no such file.
   *
   *     app.use('/play', server.answerPage)
   */
  readonly answerPage: (request: IncomingMessage, response: ServerResponse, next?: (error?: unknown) => void) => void
  /** @internal Whether one of the game's `routes` answers this request. */
  readonly hasRoute?: ListenerOptions['hasRoute']
  /** Finds, exports, erases and bans players, and manages leaderboards. Undefined if the server has no database. */
  readonly accounts: Accounts | undefined
  /** The WebSocket implementation in use. */
  readonly transport: FrontName
  /** The cluster that this server belongs to; undefined if it runs alone. */
  readonly cluster: ServerCluster | undefined
  /** The lobby's rooms, chat, settings and bans, for operators. Undefined if there is none. */
  readonly lobby: LobbyApi | undefined
  /**
   * Shuts the server down gracefully. It refuses new rooms and new players, notifies players and the game (`onDrain`),
   * and calls `close` when all players have left or the time is over. A shard of a cluster first migrates its rooms to
   * other shards. Disconnected players may still reconnect. Further calls return the same promise.
   */
  drain(options?: DrainOptions): Promise<void>
  /** How long `drain` lets players continue by default, in ms: the option `ops.drainMs`. */
  readonly drainMs: number
  /** @internal With `ops.sleepAfterMs`: whether the server has been unused for that long. Call it regularly. */
  readonly maySleep?: (() => boolean) | undefined
  /** @internal Whether admission control counts memory. */
  readonly limitsMemory?: boolean
  /** @internal Lets the shards of one machine park their clients together. */
  readonly parking?: { readonly activeChecks: number; postpone(): void }
  /** @internal After the stop: whether it could not store a match that should resume. */
  readonly hasUnstoredMatches?: (() => boolean) | undefined
  /**
   * Stops the server now: players are notified, `onLeave` and `onDispose` run, and all connections are closed. The app
   * of `attachTo` keeps running. Further calls return the same promise.
   */
  close(): Promise<void>
}

export interface ServerParts<S extends Shape>
  extends Pick<Server<S>, 'accounts' | 'answerPage' | 'cluster' | 'hasRoute' | 'hasUnstoredMatches'> {
  readonly url: () => string
  readonly front: Listener
  readonly rtc: RtcSignallingRoute
  readonly host: RoomHost<S>
  readonly bans: ServerBans
  readonly kicks: RoomKicks
  readonly ownLobby: StandaloneLobby | undefined
  readonly parking: ClientParking
  readonly operations: HealthAndMetrics
}

export function serverOf<S extends Shape>(made: ServerParts<S>): Server<S> {
  const { url, answerPage, front, rtc, host, cluster, ownLobby, operations } = made
  return {
    get port() {
      return front.port
    },
    get url() {
      return url()
    },
    answerPage,
    hasRoute: made.hasRoute,
    accounts: made.accounts,
    transport: front.name,
    cluster,
    rooms: host.rooms,
    roomsOf: (game) => roomsOf(host.runner, game),
    botDoor: host.bots,
    get lobby() {
      return cluster?.lobby ?? ownLobby?.lobby
    },
    get stats() {
      return host.stats
    },
    get peerConnections() {
      return rtc.peerCount
    },
    resetLateness: () => host.runner.loop.resetLateness(),
    reserve(seat) {
      checkOptions('server.reserve', seat)
      return host.reserve(seat)
    },
    ban: (subject, options) => made.bans.ban(subject, options),
    unban: (subject) => made.bans.unban(subject),
    deleteWorld: (room, game) => host.sleeping.delete(room, game),
    kicks: async (room) => (await made.kicks.list(room)).kicks,
    liftKick: async (room, id) => (await made.kicks.lift(room, checkedKickId(id))).length > 0,
    drainMs: operations.drainMs,
    limitsMemory: host.runner.loop.headroom.memory !== undefined,
    parking: made.parking,
    maySleep: operations.idle && (() => operations.maySleep()),
    hasUnstoredMatches: made.hasUnstoredMatches,
    drain(options) {
      checkOptions('server.drain', options)
      return operations.drain(options)
    },
    close: () => operations.close(),
  }
}
