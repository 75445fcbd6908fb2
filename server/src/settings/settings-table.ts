/**
 * All options of `serve` as flags and environment variables. The help texts and the programs that start servers go by
 * this table. An option that is missing here does not compile.
 */

import { REGION_NAME, REGION_NAMES } from '@tickmesh/shared/internal'
import type { Authority } from '../cluster/net/tie-breakers/store-api.ts'
import { DEFAULT_LIMITS, type Limits } from '../connections/limits.ts'
import { DEFAULT_SPECTATORS } from '../features/spectators/spectator-limits.ts'
import { AGONES_IDLE_MS } from '../operations/agones/agones.ts'
import { DEFAULT_HANG_MS, MAX_HANG_MS } from '../platform/hang-limit.ts'
import type { ServeOptions } from './serve-options.ts'
import {
  choice,
  decimal,
  keys,
  list,
  logLevel,
  namedKeys,
  namedTokens,
  onOrOff,
  origins,
  path,
  portRange,
  proxies,
  seeds,
  text,
  textLike,
  type ValueParser,
  wholeNumber,
} from './value-parsers.ts'

/** Options with these values are set by one flag, although some are objects. */
type Whole =
  string | number | boolean | readonly unknown[] | Authority | { readonly begin: number; readonly end: number }

type PathBelow<Name extends string, Value> = Value extends (...given: never[]) => unknown
  ? never
  : Value extends Whole
    ? Name
    : `${Name}.${PathsOf<Value>}`

type PathsOf<Options> = {
  [Name in keyof Options & string]-?: PathBelow<Name, NonNullable<Options[Name]>>
}[keyof Options & string]

/** Every option of `serve` that is no function, such as `port` or `cluster.standby.holders`. Queues and lists of logins belong to the game's code. */
type OptionPath = Exclude<PathsOf<Omit<ServeOptions, 'attachTo'>>, `lobby.queues${string}` | 'logins'>

export interface Setting {
  /** Without the dashes. The variable has the same name: `--public-url` is `TICKMESH_PUBLIC_URL`. */
  readonly flag: string
  readonly kind: ValueParser
  /** What the option does, in one line. */
  readonly about: string
  /** The value if nothing is given; undefined if `about` says it, or if the option is off then. */
  readonly usual?: string | number
  /** Another variable with the same meaning, which many platforms set. */
  readonly variable?: string
  /** For secrets: the flag that names a file with the value. */
  readonly file?: string
  /** Another option without which this option has no effect. */
  readonly needs?: OptionPath
}

/** `spectators` is on as soon as it has an object. */
type SettingPath = OptionPath | 'spectators'
type Settings = { readonly [Path in SettingPath]?: Setting }

type More = Omit<Setting, 'flag' | 'kind' | 'about'>

function setting(flag: string, kind: ValueParser, about: string, more: More = {}): Setting {
  return { flag, kind, about, ...more }
}

const port = wholeNumber(0, 65_535, 'PORT')
const ms = (max: number, min = 0): ValueParser => wholeNumber(min, max, 'MS')
const days = wholeNumber(1, 36_500, 'DAYS')
const file = path('FILE')
const folder = path('DIR')
const token = textLike('TOKEN', /^[^\0\r\n]+$/, 'one line of text')

const listening = {
  port: setting('port', port, 'the port for HTTP, WebSockets, health checks and metrics; 0 picks a free port', {
    variable: 'PORT',
  }),
  host: setting('host', text('ADDRESS'), 'the address to listen on; by default all interfaces'),
  path: setting(
    'path',
    textLike('/PATH', /^\/[^\s?#]*$/, 'a path that begins with a slash, such as /tickmesh'),
    'the URL path that clients connect to',
    { usual: '/tickmesh' },
  ),
  transport: setting(
    'transport',
    choice('auto', 'ws', 'uWebSockets.js'),
    'the WebSocket library; auto is ws. uWebSockets.js saves CPU, but must be installed, and does not support HTTP/1.0',
    { usual: 'auto' },
  ),
  'tls.certFile': setting('tls-cert-file', file, 'the certificate, for a server that terminates TLS itself', {
    needs: 'tls.keyFile',
  }),
  'tls.keyFile': setting('tls-key-file', file, "the certificate's private key", { needs: 'tls.certFile' }),
  trustedProxies: setting(
    'trusted-proxies',
    proxies,
    'proxies whose X-Forwarded-For is trusted: addresses, ranges, loopback, linklocal, private',
  ),
  trustRealIp: setting(
    'trust-real-ip',
    onOrOff,
    'reads X-Real-IP from the trusted proxies, instead of X-Forwarded-For',
  ),
  origins: setting('origins', origins, "origins that may connect, besides the server's own host; * for all"),
  frameAncestors: setting(
    'frame-ancestors',
    list('URL,...'),
    'the only other sites that may embed the page in an iframe; * for all, none for none',
  ),
} satisfies Settings

const rooms = {
  maxMemoryShare: setting(
    'max-memory-share',
    decimal(0.1, 1),
    'memory threshold for new rooms, 0.85 by default; 1 disables it',
  ),
  maxRooms: setting('max-rooms', wholeNumber(1, 1_000_000), 'maximum concurrent rooms', { usual: 1_000 }),
  roomIdleMs: setting('room-idle-ms', ms(86_400_000), 'how long a room without players is kept', { usual: 5_000 }),
  parkAfterMs: setting(
    'park-after-ms',
    ms(86_400_000),
    'disconnects all clients until their next input, if none is active for this long; 0 is never',
  ),
  graceMs: setting('grace-ms', ms(600_000), 'grace period in which a disconnected player can reconnect', {
    usual: 15_000,
  }),
  maxRewindMs: setting('max-rewind-ms', ms(1_000), 'maximum rewind for lag compensation', { usual: 500 }),
  maxInputWaitMs: setting('max-input-wait-ms', ms(2_000), 'how late an input may be, and still run in its own tick', {
    usual: 2_000,
  }),
  lobby: setting('lobby', onOrOff, 'a list of rooms, quick match, parties and chat; always on in a cluster'),
  spectators: setting('spectators', onOrOff, 'lets clients watch without playing'),
  'spectators.max': setting('spectators-max', wholeNumber(1, 1_000), 'maximum spectators per room', {
    usual: DEFAULT_SPECTATORS.max,
  }),
  'spectators.minDelayMs': setting('spectators-min-delay-ms', ms(120_000), 'minimum spectator delay', {
    usual: DEFAULT_SPECTATORS.minDelayMs,
  }),
  'spectators.maxDelayMs': setting('spectators-max-delay-ms', ms(120_000), 'maximum delay; longer uses more memory', {
    usual: DEFAULT_SPECTATORS.maxDelayMs,
  }),
  keepMatches: setting('keep-matches', onOrOff, 'matches resume in the next process after a deploy or a crash'),
  matchesDir: setting('matches-dir', folder, 'where --keep-matches writes its journals; by default data/journals'),
  deployment: setting('deployment', text('NAME'), 'with --keep-matches: keeps servers apart that share a PostgreSQL'),
  region: setting(
    'region',
    textLike('NAME', REGION_NAME, REGION_NAMES),
    "this server's or cluster's name in the client's list of regions, such as eu",
  ),
  database: setting(
    'database',
    text('FILE|URL'),
    'where the game saves: an SQLite file, a postgres:// URL, env://VARIABLE, or memory; by default data/tickmesh.db, if it saves',
    { file: 'database-url-file' },
  ),
  databaseConnections: setting(
    'database-connections',
    wholeNumber(2, 100),
    'connections to PostgreSQL for each shard',
    {
      usual: 4,
    },
  ),
  'record.dir': setting('record', folder, 'records each match to a file in this directory, for replays'),
  crashIdentity: setting(
    'crash-identity',
    list('NAME,...'),
    'properties of player.identity that crash files keep, besides id',
  ),
  'retention.guestDays': setting(
    'retention-guest-days',
    days,
    'deletes guests who stay away this long; by default never',
  ),
  'retention.recordingDays': setting('retention-recording-days', days, 'deletes older recordings; by default never'),
  'retention.recordingMegabytes': setting(
    'retention-recording-megabytes',
    wholeNumber(1, 1_000_000_000),
    'deletes the oldest recordings above this total; by default never',
  ),
  'retention.crashDays': setting(
    'retention-crash-days',
    days,
    'deletes older crash files; by default the newest 20 stay',
  ),
  'retention.dryRun': setting('retention-dry-run', onOrOff, 'only logs what the retention would delete'),
  development: setting(
    'development',
    onOrOff,
    "checks that find mistakes in the game's code; on unless NODE_ENV is production",
  ),
  syncTest: setting('sync-test', onOrOff, 'runs each tick twice to check determinism; on with --development'),
} satisfies Settings

const webrtc = {
  webrtc: setting('webrtc', onOrOff, 'enables WebRTC alongside WebSockets; needs the package node-datachannel'),
  'webrtc.portRange': setting(
    'webrtc-port-range',
    portRange,
    'UDP ports that players can reach; with one port, all share it. By default the system chooses',
  ),
  'webrtc.publicAddress': setting(
    'webrtc-public-address',
    list('IP,...'),
    "this machine's public address, if it is behind NAT",
  ),
  'webrtc.publicPort': setting(
    'webrtc-public-port',
    wholeNumber(1, 65_535, 'PORT'),
    'the public UDP port, if a container or router remaps the port in --webrtc-port-range',
    { needs: 'webrtc.publicAddress' },
  ),
  'webrtc.bindAddress': setting(
    'webrtc-bind-address',
    text('ADDRESS'),
    'the local address or host name to bind for UDP; by default --host',
  ),
  'webrtc.iceServers': setting(
    'webrtc-ice-servers',
    list('URL,...'),
    'stun:host:port or turn:user:password@host:port',
    { file: 'webrtc-ice-servers-file' },
  ),
  'webrtc.maxPeers': setting(
    'webrtc-max-peers',
    wholeNumber(1, 100_000),
    'maximum concurrent WebRTC connections; further clients use a WebSocket',
    { usual: 1_000 },
  ),
} satisfies Settings

/** A setting for servers that accept logins. */
function login(flag: string, kind: ValueParser, about: string, more: More = {}): Setting {
  return setting(`logins-${flag}`, kind, about, { needs: 'logins.issuer', ...more })
}

const tickets = {
  'logins.issuer': login('issuer', text('URL'), 'accepts logins from this issuer; finds keys by OIDC discovery', {
    needs: 'logins.audience',
  }),
  'logins.audience': login('audience', text('NAME'), 'the required audience of login tokens'),
  'logins.audienceClaim': login('audience-claim', text('NAME'), 'the claim that has the audience; by default aud'),
  'logins.jwksUrl': login('jwks-url', text('URL'), 'the JWKS endpoint, for an issuer without discovery'),
  'logins.secret': login('secret', token, 'a shared signing secret instead of JWKS, at least 32 bytes', {
    file: 'logins-secret-file',
  }),
  'logins.publicKey': login('public-key', text('PEM'), "the issuer's public key instead of JWKS", {
    file: 'logins-public-key-file',
  }),
  'logins.algorithms': login('algorithms', list('NAME,...'), 'the allowed algorithms; by default all that fit the key'),
  'logins.claims': login('claims', list('NAME,...'), 'the claims passed to the rules; by default sub and name'),
  'logins.guests': login('guests', onOrOff, 'admits players without a login; on by default'),
  'logins.anonymousAsGuests': login('anonymous-as-guests', onOrOff, 'counts anonymous users as guests; on by default'),
  'logins.storedAs': login('stored-as', text('URL'), 'the former issuer, whose accounts the users keep'),
  'logins.ignoredIssuers': login('ignored-issuers', list('URL,...'), 'former issuers whose users cannot log in'),
  'tickets.audience': setting('tickets-audience', text('NAME'), 'accepts tickets for servers of this name', {
    needs: 'tickets.keys',
  }),
  'tickets.keys': setting(
    'tickets-keys',
    namedKeys,
    'keys that sign tickets, at least 32 bytes each; the first signs new ones',
    { file: 'tickets-keys-file', needs: 'tickets.audience' },
  ),
  'tickets.required': setting('tickets-required', onOrOff, 'admits only players with a ticket', {
    needs: 'tickets.keys',
  }),
} satisfies Settings

const operations = {
  logLevel: setting(
    'log-level',
    logLevel,
    'the lowest level that is logged; by default the variable LOG_LEVEL, or else info',
  ),
  'ops.health': setting('health', onOrOff, '/healthz and /readyz; on by default'),
  'ops.metrics': setting('metrics', onOrOff, '/metrics for Prometheus; on by default, for requests with the token'),
  'ops.metrics.token': setting(
    'metrics-token',
    token,
    'opens /metrics to requests with this token of at least 16 characters',
    { file: 'metrics-token-file' },
  ),
  'ops.trustLoopback': setting(
    'trust-loopback',
    onOrOff,
    'no proxy or tunnel runs on this machine, so its programs need no token for /metrics; on in development',
  ),
  'console.readTokens': setting(
    'console-read-tokens',
    namedTokens,
    'tokens for read-only access to the console at /dashboard; at least 16 characters each',
    { file: 'console-read-tokens-file' },
  ),
  'console.changeTokens': setting(
    'console-change-tokens',
    namedTokens,
    'console tokens that may also kick, ban and edit saves',
    {
      file: 'console-change-tokens-file',
    },
  ),
  'console.past': setting('console-past', onOrOff, 'records a 30 s replay buffer in every room, inspected or not'),
  'ops.drainMs': setting('drain-ms', ms(86_400_000), 'how long matches may run during a graceful shutdown', {
    usual: 30_000,
  }),
  'ops.sleepAfterMs': setting(
    'sleep-after-ms',
    ms(86_400_000),
    'exits after this long without clients, for a host that wakes the server; 0 is never',
  ),
  'ops.hangMs': setting(
    'hang-ms',
    ms(MAX_HANG_MS),
    `kills a process that is blocked for this long; 0 is never; ${DEFAULT_HANG_MS} by default`,
  ),
  agones: setting('agones', onOrOff, 'tells the Agones sidecar when the server is ready, healthy, allocated and done'),
  'agones.port': setting(
    'agones-port',
    wholeNumber(1, 65_535, 'PORT'),
    "the sidecar's HTTP port; by default the variable AGONES_SDK_HTTP_PORT",
  ),
  'agones.idleMs': setting(
    'agones-idle-ms',
    ms(86_400_000),
    'how long an allocated server may be empty before it is ready again',
    { usual: AGONES_IDLE_MS },
  ),
} satisfies Settings

/** A setting for shards of a cluster. */
function shard(flag: string, kind: ValueParser, about: string, more: More = {}): Setting {
  return setting(flag, kind, about, { ...more, needs: 'cluster.cluster' })
}

const cluster = {
  'cluster.cluster': setting(
    'cluster',
    text('NAME'),
    'makes this server a shard of the cluster with this name; shards of other clusters are refused',
  ),
  'cluster.name': shard(
    'name',
    text('NAME'),
    "the shard's name, stable across restarts; by default its address and port",
  ),
  'cluster.url': shard(
    'public-url',
    text('URL'),
    'where clients reach this shard, such as wss://game-1.example; by default the address it listens on',
  ),
  'cluster.port': shard('cluster-port', port, 'the UDP and TCP port between shards', { usual: 7946 }),
  'cluster.host': shard(
    'cluster-host',
    text('IP'),
    'the address to listen on for other shards; by default that of --host. Without a key, it must be 127.0.0.1',
  ),
  'cluster.advertise': shard(
    'advertise',
    text('IP[:PORT]'),
    'where other shards reach this one, if that is not the address it listens on',
  ),
  'cluster.join': shard('join', seeds, 'addresses or DNS names of seed shards; tried until one answers'),
  'cluster.found': shard(
    'found',
    list('alone|join|NAME,...', 'alone', 'join'),
    'how to bootstrap a cluster: alone (default without --join), only join one (default with --join), or with a majority of the named shards',
  ),
  'cluster.authority': shard(
    'authority',
    textLike(
      'URL',
      /^[a-z][a-z+]*:\/\/\S+$/,
      'a URL that begins with etcd://, consul://, kubernetes:// or postgres://',
    ),
    'a tie-breaker store that casts one extra vote, so that two shards can fail over; replaces --found and --join',
    { file: 'authority-file' },
  ),
  'cluster.keys': shard(
    'cluster-key',
    keys,
    'keys of the cluster, base64 of 32 bytes each, one per line; the first encrypts',
    { file: 'key-file' },
  ),
  'cluster.dataDir': shard('data-dir', folder, 'the directory for shard state that must survive a restart'),
  'cluster.standby.holders': shard(
    'standby',
    wholeNumber(0, 2),
    'how many other shards keep a live replica of each match',
    { usual: 1 },
  ),
  'cluster.standby.journalDir': shard('journal-dir', folder, 'the same as --keep-matches --matches-dir'),
  'cluster.ingress': shard(
    'ingress',
    choice('redirect', 'proxy'),
    'whether to redirect or proxy a client whose room is on another shard',
    { usual: 'redirect' },
  ),
  'cluster.zone': shard('zone', text('NAME'), 'the machine, rack or availability zone; the host name by default'),
  'cluster.weight': shard('weight', wholeNumber(1, 100), 'how many rooms this shard gets, compared with others', {
    usual: 10,
  }),
  'cluster.capacity': shard(
    'capacity',
    wholeNumber(0, 1_000_000_000),
    'the player capacity reported to tools; not enforced',
  ),
  'cluster.samplePresence': shard(
    'sample-presence',
    onOrOff,
    'above 17 shards, replicates only a sample of lobby clients',
  ),
  'cluster.rebalance': shard('rebalance', onOrOff, 'live-migrates rooms to less busy shards; on by default'),
  'cluster.dashboard': shard(
    'dashboard',
    onOrOff,
    "the cluster's tables at /dashboard, with a token or --trust-loopback; on by default",
  ),
  'cluster.dashboard.token': shard(
    'dashboard-token',
    token,
    'opens these tables with this token of at least 16 characters',
    { file: 'dashboard-token-file' },
  ),
} satisfies Settings

const count = wholeNumber(0, 1_000_000_000)
const rate = decimal(0, 1_000_000_000)
const share = decimal(0, 1)

function limit(name: keyof Limits, kind: ValueParser, about: string): Setting {
  const flag = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
  return setting(flag, kind, about, { usual: DEFAULT_LIMITS[name] })
}

const limits = {
  'limits.maxConnections': limit('maxConnections', count, 'total client connections'),
  'limits.connectionsPerAddress': limit('connectionsPerAddress', count, 'connections from one address'),
  'limits.handshakesPerSecond': limit('handshakesPerSecond', rate, 'new connections per second from one address'),
  'limits.roomsPerMinute': limit('roomsPerMinute', rate, 'rooms per minute that one address may create'),
  'limits.wrongCodesPerMinute': limit(
    'wrongCodesPerMinute',
    rate,
    'wrong room or party codes per minute from one address',
  ),
  'limits.httpRequestsPerSecond': limit('httpRequestsPerSecond', rate, 'HTTP requests per second from one address'),
  'limits.pendingShare': limit('pendingShare', share, "share of an address's connections that may still be joining"),
  'limits.addressShare': limit('addressShare', share, "share of its clients' rates that one address may use"),
  'limits.maxPending': limit('maxPending', count, 'connections that are still joining'),
  'limits.maxAddresses': limit('maxAddresses', count, 'addresses that the rate limiter tracks'),
  'limits.pendingAuthentications': limit('pendingAuthentications', count, 'new players whose ticket is being checked'),
  'limits.maxBusyShare': limit('maxBusyShare', share, 'load threshold for admission control; 1 disables it'),
  'limits.handshakeMs': limit('handshakeMs', ms(600_000, 1), 'handshake timeout'),
  'limits.idleMs': limit('idleMs', ms(600_000, 1), 'timeout for a client that sends nothing'),
  'limits.stuckMs': limit('stuckMs', ms(600_000, 1), 'timeout for a client that acknowledges nothing'),
  'limits.messagesPerSecond': limit('messagesPerSecond', rate, 'messages per second from one client'),
  'limits.messageBurst': limit('messageBurst', count, 'burst size in messages'),
  'limits.bytesPerSecond': limit('bytesPerSecond', rate, 'bytes per second from one client'),
  'limits.byteBurst': limit('byteBurst', count, 'burst size in bytes'),
  'limits.maxMessageBytes': limit('maxMessageBytes', wholeNumber(1, 65_536), 'maximum message size in bytes'),
  'limits.maxBufferedBytes': limit('maxBufferedBytes', count, 'bytes buffered for a slow client'),
  'limits.maxWaitingMessages': limit('maxWaitingMessages', count, 'queued game messages per player'),
  'limits.maxWaitingBytes': limit('maxWaitingBytes', count, 'bytes of queued game messages per player'),
  'limits.fullFramesPerSecond': limit('fullFramesPerSecond', rate, 'full snapshot requests per client per second'),
} satisfies Settings

export interface SettingsGroup {
  readonly title: string
  readonly settings: Settings
}

export const SETTINGS_GROUPS: readonly SettingsGroup[] = [
  { title: 'Where players connect', settings: listening },
  { title: 'Rooms', settings: rooms },
  { title: 'Health, metrics, logs', settings: operations },
  { title: 'Cluster', settings: cluster },
  { title: 'WebRTC', settings: webrtc },
  { title: 'Logins and tickets', settings: tickets },
  { title: 'Limits for clients', settings: limits },
]

/** Does not compile if an option of `serve` is missing. Then add it to one of the groups above. */
const complete: { readonly [Path in SettingPath]: Setting } = {
  ...listening,
  ...rooms,
  ...operations,
  ...cluster,
  ...webrtc,
  ...tickets,
  ...limits,
}

/** Each setting with the path of its option, in the order of the groups. */
export const SETTINGS: ReadonlyMap<string, Setting> = new Map(Object.entries(complete))
