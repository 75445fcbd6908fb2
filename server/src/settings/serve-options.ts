/** The options of `serve`. All but functions and `attachTo` are also flags and variables: see settings-table.ts. */

import type { Server as NetServer } from 'node:net'
import type { Link } from '@tickmesh/shared/internal'
import type { AllowedOrigins } from '../connections/allowed-origins.ts'
import type { Authenticate } from '../connections/authentication.ts'
import type { LoginProvider } from '../connections/login-options.ts'
import type { DatabaseOptions } from '../database/server-database.ts'
import type { DevMatches } from '../dev/dev-matches.ts'
import type { HostOptions, TicketSettings } from '../host/host-options.ts'
import type { LobbyOptions } from '../lobby/lobby-options.ts'
import type { Log } from '../log/log-line.ts'
import type { AgonesOptions } from '../operations/agones/agones.ts'
import type { ConsoleOptions } from '../operations/dashboard/console-tokens.ts'
import type { OpsOptions } from '../operations/health-and-metrics.ts'
import type { LogLevel } from '../operations/pino-log.ts'
import type { GameWithRules } from '../room/api/game-with-rules.ts'
import type { ServeClusterOptions } from '../shard/options.ts'
import type { RetentionOptions } from '../store/retention-options.ts'
import type { FrontName, PageHandler, TlsFiles } from '../transport/listener.ts'
import type { WebRtcOptions } from '../transport/rtc-options.ts'
import type { SharedPort } from '../transport/shared-port.ts'

/** What the commands of `tickmesh` may pass to `serve` besides. */
export interface InnerOptions
  extends ServeOptions,
    Pick<DatabaseOptions, 'shareDatabase' | 'supervisorFolder'>,
    Pick<HostOptions, 'keepsPlayers' | 'roomOptions'> {
  /** Further games beside the first one. */
  readonly games?: readonly GameWithRules[]
  readonly sharedPort?: SharedPort
  /** For the doctor: `cluster` is that of `--shards`. Players and the database meet its shards as one server. */
  readonly isOneMachine?: boolean
  /** For the doctor: the server opens a database, also if none is named. */
  readonly needsDatabase?: boolean
  /** `tickmesh dev` runs the server, on a loopback port. The author may use the console on that port without a token. */
  readonly isUnderDev?: boolean
  /** Under `tickmesh dev`: takes the matches to the server of the next edit. */
  readonly devMatches?: DevMatches | undefined
  /** Replaces `host` for WebRTC. Under `tickmesh dev --host`, Vite forwards only TCP to the loopback port. */
  readonly udpHost?: string
  /** The game has `webrtc: 'auto'`, which flags for ports or addresses may have replaced by an object. */
  readonly isRtcOptional?: boolean
  /** `keepMatches` is only a default. The server may be a laptop on the production database, so it takes no matches from there. */
  readonly keepsOnDiskOnly?: boolean
  /** Only in a built game: identifies all of the server's code, so that a restart is not taken for a deploy. */
  readonly codeHash?: string | undefined
  /** Runs as the last step of `close` and `drain`. */
  readonly onClosed?: () => Promise<void>
}

/** Takes the inner options out before the names are checked. */
export const NOT_THE_AUTHORS: Record<Exclude<keyof InnerOptions, keyof ServeOptions>, undefined> = {
  games: undefined,
  sharedPort: undefined,
  isOneMachine: undefined,
  needsDatabase: undefined,
  isUnderDev: undefined,
  devMatches: undefined,
  udpHost: undefined,
  isRtcOptional: undefined,
  keepsOnDiskOnly: undefined,
  codeHash: undefined,
  onClosed: undefined,
  shareDatabase: undefined,
  supervisorFolder: undefined,
  keepsPlayers: undefined,
  roomOptions: undefined,
}

type RoomSetting = 'maxRooms' | 'maxRewindMs' | 'maxInputWaitMs' | 'roomIdleMs' | 'graceMs' | 'spectators' | 'limits'

export interface ServeOptions extends Pick<HostOptions, RoomSetting> {
  /**
   * When no client has done anything for this long, in ms, all are disconnected until their next input. 0 means never.
   * The default is three times `ops.sleepAfterMs`.
   *
   * Inputs and messages that your client makes by itself count as activity, and so keep the server awake.
   */
  readonly parkAfterMs?: number
  /**
   * The share of the container's or machine's memory above which new rooms are refused; 0.85 by default.
   * At most 512 MB are kept free. 1 disables this. Error: TOO_MANY_CONNECTIONS.
   */
  readonly maxMemoryShare?: number
  /** The TCP port to listen on. 0, the default, takes any free port. */
  readonly port?: number
  /** The address to listen on. By default the server listens on all addresses of the machine. */
  readonly host?: string
  /**
   * The `http.Server` or `https.Server` of your app, which may listen already or later. The game then opens no port, and
   * takes only its own `path`: health checks and metrics are below it, such as `/tickmesh/metrics`. The app keeps all
   * other requests and WebSockets, and passes requests for the client's files to `server.answerPage`. The options
   * `port`, `tls` and `transport` have no effect.
   *
   * The game also takes a WebSocket at its `path` under any prefix, such as `/play/tickmesh`, and `rtc`, `origin` and
   * `visit` below that. Several games can share a port if each has its own `path`. Then call `stopOnSignals` once, with
   * an object whose `drain` drains them all.
   */
  readonly attachTo?: NetServer
  /** The URL path at which clients connect; `/tickmesh` by default. */
  readonly path?: string
  /**
   * Answers all HTTP requests that the server does not handle itself, such as for the client's files. What it passes
   * to `next` gets a built game's page, or else 404. If it throws or its promise rejects, that one request gets 500. So
   * return or await the promises that you start: an unhandled error ends the process, and with it all matches.
   */
  readonly handleRequest?: PageHandler
  /**
   * The WebSocket implementation. `auto`, the default, is `ws`. `'uWebSockets.js'` needs less CPU time, but you must
   * install it, and it does not answer HTTP/1.0, which proxies use for health checks by default. If it does not work on
   * this machine, the server uses `ws`, and the log says why.
   */
  readonly transport?: 'auto' | FrontName
  /**
   * Accepts WebRTC data channels as well as WebSockets, for clients with `link: 'auto'` or `'webrtc'`. `true` uses the
   * default settings. Needs the package `node-datachannel`, and UDP ports that players can reach. Off by default.
   *
   * `'auto'` is like `true`, but the server also starts without the package. It warns once, and players use WebSockets.
   */
  readonly webrtc?: true | 'auto' | WebRtcOptions
  /**
   * Certificate and key files for HTTPS and `wss:`. Without them the server speaks plain HTTP and `ws:`, so a public
   * server needs a proxy with a certificate in front of it.
   */
  readonly tls?: TlsFiles
  /**
   * Proxies whose `X-Forwarded-For` header the server trusts: addresses, ranges such as `10.0.0.0/8`, or `loopback`,
   * `linklocal`, `private`. None by default.
   *
   * A client's address is the rightmost one in that header that is not a trusted proxy. A proxy must allow 30 s of idle
   * time. These defaults do: 60 s in AWS's Application Load Balancer, 350 s in its Network Load Balancer, and 4 minutes
   * in Azure Load Balancer. Azure Application Gateway needs an HTTP health probe. After a reload, nginx keeps its old
   * workers until their last WebSocket closes, unless you set `worker_shutdown_timeout`.
   */
  readonly trustedProxies?: readonly string[]
  /**
   * Reads the client's address from the `X-Real-IP` header of `trustedProxies`, and ignores `X-Forwarded-For`. The proxy
   * must overwrite that header. False by default.
   */
  readonly trustRealIp?: boolean
  /**
   * The origins that may connect. By default, only the server's own host and localhost may. With `development`, other
   * ports of its host may connect, too.
   *
   * A client that was served by one shard of a cluster may connect to all shards. Its origin stays allowed for two days
   * after its shard has left, but not on shards that joined later, or that restarted without `--data-dir`.
   */
  readonly origins?: AllowedOrigins
  /**
   * The only other sites that may show the game's page in an iframe. `tickmesh start` sends the header. With a
   * `handleRequest` of your own, pass this list on to `servePage` or `pageHeaders`.
   */
  readonly frameAncestors?: readonly string[]
  /**
   * Where the game saves: the path of an SQLite file, a `postgres://` URL, `'env://DATABASE_URL'` for the value of that
   * variable, or `'memory'`, which loses all data when the server stops. A game that saves uses `data/tickmesh.db` by
   * default. Other games have a database only if this is set.
   *
   * For a Unix socket, use `postgres:///name`, or name its folder: `postgres://user@/name?host=/cloudsql/instance`. If
   * you cannot add `sslrootcert` to a URL, name the CA's file in NODE_EXTRA_CA_CERTS. Supabase's direct URL needs IPv6,
   * and its poolers do not.
   *
   * Bans are kept in the database, too:
   *
   * - While the database is unreachable, the last list stays in force, and its bans still expire. `ban` and `unban`
   *   reject with `NOT_READY`: call them again.
   * - A starting server admits no new client until it has read the list. Players may return to a running match, and are
   *   removed when the list arrives.
   */
  readonly database?: string
  /** The most connections that this server or shard opens to PostgreSQL, from 2 to 100. The default is 4. */
  readonly databaseConnections?: number
  /**
   * Lets matches survive a deploy or a crash. The server writes journals, stops without a drain, and the next server
   * resumes the matches: from the same folder, or through a shared PostgreSQL. Off by default, except under
   * `tickmesh start`. That default uses only the folder, unless `deployment` is set.
   */
  readonly keepMatches?: boolean
  /**
   * The folder for the journals of `keepMatches`; `data/journals` by default.
   *
   * Crash files go into its `crashes`. A server that calls `serve` itself writes them only if it has journals or this
   * option.
   */
  readonly matchesDir?: string
  /**
   * With `keepMatches`, a new server takes over the matches of an older one with the same PostgreSQL and game. Give
   * servers that are meant to run side by side different names here.
   */
  readonly deployment?: string
  /**
   * The region that this server or cluster serves, such as `'eu'` or `'us-east'`: 2 to 16 lower-case letters, digits and
   * hyphens. Use the same name in the client's list of regions. None by default.
   */
  readonly region?: string
  /**
   * Runs extra checks that find mistakes in the game's code, such as values out of range and forbidden functions. They
   * cost time. On by default, unless NODE_ENV is `production`.
   */
  readonly development?: boolean
  /**
   * Simulates each tick twice, to check determinism. A difference closes the room, and the log names the field. By
   * default the same as `development`.
   */
  readonly syncTest?: boolean
  /**
   * For development: wraps the connection of each client. `tickmesh dev --rtt` uses it to simulate a bad network. Bots
   * have no such connection.
   */
  readonly wrapLink?: (link: Link) => Link
  /**
   * Receives the server's log lines. By default they go to stderr, as JSON or, on a terminal, as coloured text. Lines
   * contain no secrets, and at most five of a kind are logged per second.
   */
  readonly log?: Log
  /** The lowest level that the default log writes. By default the variable LOG_LEVEL, or else `info`. */
  readonly logLevel?: LogLevel
  /** Health checks (`/healthz`, `/readyz`) and Prometheus metrics (`/metrics`) on the players' port. On by default. */
  readonly ops?: OpsOptions
  /**
   * The tokens of the console at `/dashboard`, which shows rooms and manages players. Without a token the console is
   * off, except under `tickmesh dev`. Give all shards the same.
   */
  readonly console?: ConsoleOptions
  /**
   * For a server in a fleet of Agones: tells the sidecar when the server is ready, healthy, allocated (it has players)
   * and done. `true` uses the default settings. Off by default.
   */
  readonly agones?: boolean | AgonesOptions
  /**
   * Authenticates each player or spectator who enters a room or the lobby, or refuses it. Not called for players who
   * reconnect, or whose ticket your own code has issued for that room. By default everyone may join, as a guest.
   *
   * It may take as long as `limits.handshakeMs`, and `limits.pendingAuthentications` calls may run at once. Its
   * `signal` aborts when the client disconnects.
   */
  readonly authenticate?: Authenticate
  /**
   * Accepts the tokens of one or several providers, which clients pass as `auth`. A guest keeps its account at its
   * first login. The server then has a database.
   *
   *     logins: { issuer: 'https://accounts.google.com', audience: CLIENT_ID }
   *     logins: [google, { issuer: 'mine', verify: async (token) => ({ subject: await userIdOf(token) }) }]
   */
  readonly logins?: LoginProvider | readonly LoginProvider[]
  /**
   * Accepts join tickets: signed tokens that let a player into one room. With `required`, only players with a ticket
   * may join. `server.reserve` needs this option. Off by default, except on shards of an encrypted cluster, which sign
   * tickets with the cluster's keys.
   */
  readonly tickets?: TicketSettings
  /**
   * Records the journal of each room into a file in this folder, from which the match can be replayed. Journals contain
   * secrets, such as hidden fields and random seeds, so only the owner may read the files. Off by default.
   */
  readonly record?: { readonly dir: string }
  /** Crash files keep the `id` of `player.identity`. List further properties here, such as `['role', 'claims.name']`. */
  readonly crashIdentity?: readonly string[]
  /** Deletes absent guests, old recordings and old crash files. Off by default. */
  readonly retention?: RetentionOptions
  /**
   * Opens the lobby: a list of all rooms, quick match, parties and chat, for `lobby(game, url)`. Everyone who may connect
   * may use it, and gets tickets for rooms from it. Off by default. A cluster always has a lobby.
   */
  readonly lobby?: boolean | LobbyOptions
  /**
   * Makes this server a shard of a cluster: clients may connect to any shard, and each room runs on one of them. By
   * default the server runs alone.
   */
  readonly cluster?: ServeClusterOptions
}
