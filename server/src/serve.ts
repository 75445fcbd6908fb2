/**
 * Starts a game server. This file creates everything that does I/O (the HTTP and WebSocket listeners, the real clock,
 * randomness, log files) and passes it to the code that runs the rooms.
 */

import { randomInt } from 'node:crypto'
import type { Server as HttpServer, ServerResponse } from 'node:http'
import { Server as TlsServer } from 'node:tls'
import type { Game, Shape } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { uselessOrigins } from './connections/allowed-origins.ts'
import type { BetweenTickWorkQueue } from './connections/between-tick-work-queue.ts'
import { ConnectionGuard, type ConnectionGuardOptions, type RequestSource } from './connections/connection-guard.ts'
import { DEFAULT_LIMITS, type Limits, limitsAddresses } from './connections/limits.ts'
import { directUrl } from './connections/listen-url.ts'
import { originRoute } from './connections/origin-check-route.ts'
import type { ServerDatabase } from './database/server-database.ts'
import type { ServerOutbox } from './database/server-outbox.ts'
import { RequestEchoRoute } from './doctor/request-echo-route.ts'
import { processVariable } from './env/normalize-setting.ts'
import { betweenTickWorkOf } from './host/between-tick-work.ts'
import { ClientParking } from './host/client-parking.ts'
import { awaitHooks } from './host/quiesce-rooms.ts'
import { checkCrashIdentity } from './host/recovery/crash-identities.ts'
import { RoomHost } from './host/room-host.ts'
import { CrashFolder } from './journal/crash-folder.ts'
import type { KeptMatches } from './keep-matches-across-restarts.ts'
import { chatOf, queuesOf } from './lobby/lobby-options.ts'
import type { LobbyRanks } from './lobby/lobby-server.ts'
import type { QueueGames } from './lobby/ranked/queue-options.ts'
import type { StandaloneLobby, StandaloneLobbyOptions } from './lobby/standalone-lobby.ts'
import { LobbyBanWriter } from './lobby-ban-writer.ts'
import { ignoreRejection, isThenable } from './log/catch-game-errors.ts'
import { failureLine } from './log/game-error-log-line.ts'
import { countedLog } from './log/log-level-counters.ts'
import type { Log } from './log/log-line.ts'
import { measureHeadroom } from './measure-headroom.ts'
import { monitorStalls } from './monitor-process-stalls.ts'
import { Agones } from './operations/agones/agones.ts'
import { Dashboard } from './operations/dashboard/dashboard.ts'
import { keepingGivenUpEffects } from './operations/given-up-effects-file.ts'
import { HealthAndMetrics, metricsAccess, OPERATIONS_PATHS } from './operations/health-and-metrics.ts'
import { MatchRecordingFiles } from './operations/match-recording-files.ts'
import { RefusalLog } from './operations/refusal-log.ts'
import { RoomKicks } from './operations/room-kicks.ts'
import { LOG_CLOCK, serverLog } from './operations/server-log.ts'
import { checkRuntime } from './platform/detect-js-runtime.ts'
import { eventLoopWait } from './platform/event-loop-wait.ts'
import { announceHangLimit, checkHangMs, DEFAULT_HANG_MS } from './platform/hang-limit.ts'
import { VERSION } from './platform/version.ts'
import { limitHangs } from './platform/watchdog.ts'
import { RealTickTimer } from './real-timer.ts'
import type { Rules } from './room/api/rules-api.ts'
import type { WithRoutes } from './routes-api.ts'
import { ServerBans } from './server-bans.ts'
import { type Server, type ServerParts, serverOf } from './server-handle.ts'
import { checkRegion } from './settings/check-region.ts'
import {
  crashDirOf,
  givenUpEffectsFileOf,
  journalDirOf,
  keepsOutboxFile,
  outboxFileOf,
  withJournalDirKept,
} from './settings/journal-dir.ts'
import { serverNeedsDatabase } from './settings/needs-database.ts'
import { refuseUnknownOptions } from './settings/refuse-unknown-options.ts'
import type { InnerOptions, ServeOptions } from './settings/serve-options.ts'
import type { ClusterServer, PlayersPort } from './shard/cluster-server.ts'
import type { ServeClusterOptions } from './shard/options.ts'
import { listenAsShard, type ShardListenerOptions } from './shard/shard-listener.ts'
import { AuditLog } from './store/audit-log.ts'
import { checkRetention } from './store/retention-options.ts'
import { guardedHandler } from './transport/catch-http-errors.ts'
import { CertificateRenewal } from './transport/certificate-renewal.ts'
import { listenOn } from './transport/choose-listener.ts'
import { attachListener, checkAttachTo } from './transport/embedded-listener.ts'
import { attachedPageRoute } from './transport/embedded-page-route.ts'
import { answerPlainly } from './transport/listener.ts'
import { setUpRtc } from './transport/rtc-setup.ts'

/**
 * Starts a server for a game. Resolves when the server accepts connections. Throws PORT_IN_USE if the port is taken.
 * With `attachTo`, it does not wait until the app listens.
 */
export async function serve<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options: ServeOptions & WithRoutes = {},
): Promise<Server<S>> {
  refuseUnknownOptions(game, rules, options)
  checkRuntime(options)
  checkRegion(options.region)
  checkHangMs(options.ops?.hangMs)
  checkRetention(options.retention)
  checkCrashIdentity(options.crashIdentity)
  const opened: Opened = []
  return assemble(game, rules, withJournalDirKept(options), opened).catch(async (error: unknown) => {
    for (const part of opened.reverse()) await part?.close()
    throw error
  })
}

/** What must be closed again if the server does not start. */
type Opened = ({ close(): Promise<unknown> } | undefined)[]

async function assemble<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options: ServeOptions & WithRoutes,
  opened: Opened,
): Promise<Server<S>> {
  const { attachTo, onClosed }: InnerOptions = options
  const { path = '/tickmesh', tls, handleRequest = notFound } = options
  const app = attachTo === undefined ? undefined : checkAttachTo(attachTo)
  const { log, lines, onRefused, flush, dashboard } = monitoredLog(options)
  opened.push(dashboard)
  const gameRoutes = await routesOf(options, path, log)
  const agones = agonesOf(options, log)
  const development = options.development ?? processVariable('NODE_ENV') !== 'production'
  const limits = { ...DEFAULT_LIMITS, ...options.limits }
  const certificate = tls && app === undefined ? await CertificateRenewal.open(tls, log) : undefined
  const rooms = await openRooms(game, rules, options, {
    log,
    limits,
    development,
    opened,
    keepPast: dashboard.keepPast,
  })
  const { host, cluster, ownLobby, database, bans, accounts, accept, parking } = rooms
  const doors = { ...cluster?.doors, onRefused, expectsReturns: () => host.expectsReturns }
  const guard = guardOf(options, limits, development, log, doors)
  let isClosed = false
  let isStored = true
  const end = async (effectsMs = 0, storeMs = 0): Promise<void> => {
    isClosed = true
    certificate?.stop()
    isStored = (await Promise.all([gameRoutes?.close(), closeRooms(rooms, effectsMs, storeMs)]))[1]
    await Promise.all([front.close(), rtc.close()])
  }
  const closeStores = () => bans.close().finally(database?.close)
  const watched = {
    ...watchedOf(rooms, options, log),
    guard,
    maxConnections: limits.maxConnections,
    lines,
    agones,
    files: { database, recordings: rooms.files, certificate },
    close: (effectsMs?: number, storeMs?: number) =>
      end(effectsMs, storeMs).finally(onClosed).finally(closeStores).finally(flush),
  }
  ownLobby?.start(host as unknown as RoomHost)
  const operations = new HealthAndMetrics(watched, options.ops ?? {}, log, metricsAccess(options))
  const onDefect = (error: unknown): void => logLinkFailure(log, error)
  const { chores, pages } = betweenTickWorkOf(host.runner, new RealTickTimer({ precisionMs: 0 }))
  const port = { path, limits, onDefect }
  const rtc = await setUpRtc(options, {
    ...port,
    doorkeeper: guard,
    log,
    whenTime: (address, go) => chores.when(address, go),
    accept: (link, entry) => accept(link, { transport: 'webrtc', ...entry }),
  })
  /** These routes are tried in this order, before the game's own request handler. */
  const routes = [...operations.routes, rtc.take, originRoute(path, guard), new RequestEchoRoute(path, options).take]
  routes.push(dashboard.open({ ...shownOf(rooms), log, lines, chores, url: () => url() }))
  if (gameRoutes !== undefined) routes.push(gameRoutes.take)
  const admission = admissionOf(guard, operations, pages, log)
  let carrier = 'other'
  const findFile = cluster?.pages.findFile
  const page = cluster?.pages.currentPage(handleRequest) ?? handleRequest
  const front = await openListener(app, options, log, {
    ...limits,
    port: options.port ?? 0,
    host: options.host,
    path,
    tls,
    ...admission,
    hasRoute: gameRoutes?.has,
    accept: (link, entry, more) => accept(link, { transport: carrier, ...entry, ...more }),
    handleRequest:
      app === undefined ? guardedHandler(routes, page, log, findFile) : guardedHandler(routes, turnedOff, log),
    onDefect,
  }).catch(async (error: unknown) => {
    await rtc.close()
    throw error
  })
  carrier = front.name
  certificate?.start(front)
  rooms.files?.startSweeping()
  rooms.crashFolder?.startSweeping(options.retention)
  const players = { ...port, knock: admission.knock, handleRequest, tls: app ? app instanceof TlsServer : !!tls }
  const url = (): string => directUrl(nameOf(options.host), { ...players, port: front.port })
  const parts = { accounts, bans, url, front, rtc, host, ownLobby, operations, hasUnstoredMatches: () => !isStored }
  await startWith(app, { ...parts, players, cluster, log, isClosed: () => isClosed })
  const http = { answerPage: attachedPageRoute(page, log, findFile), hasRoute: gameRoutes?.has }
  const server = serverOf({ ...parts, ...http, parking, kicks: rooms.kicks, cluster: cluster?.operator })
  gameRoutes?.open(server as unknown as Server)
  return server
}

interface RoomsSetting extends Pick<Dashboard, 'keepPast'> {
  readonly log: Log
  readonly limits: Limits
  readonly development: boolean
  readonly opened: Opened
}

/** Makes the host of the rooms, with the database, cluster and lobby that it needs. Nothing listens yet. */
async function openRooms<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options: InnerOptions,
  { log, limits, development, opened, keepPast }: RoomsSetting,
) {
  const { record: recording, cluster: clusterOptions, lobby, ...rest } = options
  const headroom = measureHeadroom(options, log)
  const record = new AuditLog(log, outsideWorld().entropy)
  const games = [game, ...(rest.games ?? []).map(({ game }) => game)]
  const mayAct = (): boolean => shardMayAct?.() ?? true
  let shardMayAct: (() => boolean) | undefined
  const allRules = [rules, ...(rest.games ?? []).map(({ rules }) => rules)]
  const loginsWith =
    options.logins && (await import('./connections/logins.ts')).setUpLogins(options.logins, log, limits)
  const database = serverNeedsDatabase(allRules, options) ? await databaseOf(options, log, mayAct) : undefined
  opened.push(database)
  const loginCheck = database && (await loginsWith?.(database.issuers))
  const ranks = database && (await ranksOf(options, games, database))
  const durableBans = new LobbyBanWriter(record, log, () => bans)
  const ofLobby = { log, ranks, durableBans, region: options.region }
  const cluster = clusterOptions && (await shardOf(clusterOptions, options, limits, ofLobby, database, game.id))
  shardMayAct = cluster?.hostOptions.mayAct
  const ownLobby = lobby && cluster === undefined ? await lobbyOf(games, ofLobby, options) : undefined
  const files = recording === undefined ? undefined : new MatchRecordingFiles(recording.dir, log, options.retention)
  const kept = await keptOf(options, game, { database, log, host: () => host as unknown as RoomHost })
  opened.push(kept)
  const outbox = await outboxOf(options, allRules, database, log)
  opened.push({ close: async () => outbox?.file?.outbox.close(0) })
  const crashDir = crashDirOf(options)
  const crashFolder = crashDir === undefined ? undefined : new CrashFolder(crashDir, log)
  const parking = new ClientParking(options.parkAfterMs, log)
  const host: RoomHost<S> = new RoomHost<S>(game, rules, {
    ...kept?.hostOptions,
    ...cluster?.hostOptions,
    ...ownLobby?.hostOptions,
    ...rest,
    ...(files === undefined ? {} : { record: (room: string) => files.record(room, new Date()) }),
    ...outsideWorld(),
    ...headroom,
    timer: new RealTickTimer({ loadWait: eventLoopWait }),
    saves: database?.saves,
    outboxFile: outbox?.file,
    rewindsRooms: true,
    crashFolder,
    lacksWebRtc: options.webrtc === undefined,
    loginCheck,
    parking,
    keepPast,
    development,
    syncTest: options.syncTest ?? development,
    log,
  })
  const unlist = (subject: string): void => {
    const shared = cluster?.operator.lobby ?? ownLobby?.lobby
    if (shared?.unstoredBans().has(subject)) shared.unban(subject)
  }
  const bans: ServerBans = await ServerBans.start(host.bans, options, log, record, { writer: durableBans, unlist })
  opened.push(bans)
  const keeper = kept?.hostOptions.keeper
  const accounts = database?.openAccounts(host, record, keeper)
  const kicks = new RoomKicks({ host, keeper, saves: database?.saves, cluster: cluster?.operator, ...outsideWorld() })
  // Only a built game has a code hash. An app that calls `serve` itself keeps control of its process.
  const defaultHangMs = options.codeHash === undefined ? undefined : DEFAULT_HANG_MS
  const hangLimit = limitHangs(
    options.ops?.hangMs ?? defaultHangMs,
    () => !host.bots.hasPeople && host.stats.connections === 0,
  )
  opened.push(hangLimit)
  const accept: RoomHost['accept'] = (link, info) => {
    host.accept(wrappedLink(link, options.wrapLink, log), { ...info, isUnderDev: options.isUnderDev === true })
    // The first client's join may already hang.
    announceHangLimit()
  }
  return {
    host,
    parking,
    cluster,
    kept,
    ownLobby,
    database,
    outbox,
    bans,
    kicks,
    files,
    crashFolder,
    accounts,
    record,
    hangLimit,
    accept,
  }
}

/** If the option `wrapLink` throws or is `async`, the client keeps its own link. */
function wrappedLink(link: Link, wrapLink: InnerOptions['wrapLink'], log: Log): Link {
  try {
    const wrapped = ignoreRejection(wrapLink?.(link)) ?? link
    if (isThenable(wrapped)) throw new Error('it is async, but must return the link at once.')
    return wrapped
  } catch (error) {
    log(failureLine('hook-failed', 'the option wrapLink failed, so a connection is not wrapped. The cause', error, {}))
    return link
  }
}

/** What health checks and metrics read of the rooms. */
function watchedOf<S extends Shape>(
  { host, parking, cluster, kept, database, outbox }: Awaited<ReturnType<typeof openRooms<S>>>,
  options: InnerOptions,
  log: Log,
) {
  return {
    host,
    parking,
    cluster,
    keepsMatches: options.keepMatches === true && (kept ?? cluster) !== undefined,
    unsavedRooms: kept?.unsavedRooms,
    saves: database?.saves,
    outbox: outbox?.gauge,
    outboxFile: outbox?.file?.outbox,
    paths: { journals: journalDirOf(options), database: database?.file, recordings: options.record?.dir },
    sharedPort: options.sharedPort,
    awaitHooks: (leftMs: number) => awaitHooks(host.runner.rooms.values(), outsideWorld().timer, leftMs),
    watch: () => monitorStalls(host.runner, log, cluster !== undefined),
  }
}

/** What the console shows of the rooms. */
function shownOf<S extends Shape>(rooms: Awaited<ReturnType<typeof openRooms<S>>>) {
  const { host, cluster, kept, ownLobby, database, outbox, bans, kicks, accounts, record } = rooms
  const lobby = () => cluster?.operator.lobby ?? ownLobby?.lobby
  const stores = { database, outbox, bans, accounts, record, keeper: kept?.hostOptions.keeper }
  return { ...stores, kicks, lobby, host: host as unknown as RoomHost, shard: cluster }
}

/** Both times count from now. Returns whether all kept matches are stored. */
async function closeRooms<S extends Shape>(
  { host, cluster, kept, ownLobby, files, crashFolder, hangLimit }: Awaited<ReturnType<typeof openRooms<S>>>,
  effectsMs: number,
  storeMs: number,
): Promise<boolean> {
  const startMs = performance.now()
  const leftOf = (ms: number) => Math.max(0, startMs + ms - performance.now())
  const storing = kept?.close(storeMs) ?? cluster?.stopping(storeMs)
  // Await only if there are rooms to store: otherwise `server.close()` must end all rooms synchronously.
  const isStored = storing === undefined || (await storing) !== false
  crashFolder?.stopSweeping()
  ownLobby?.close()
  host.close()
  await host.finished(leftOf(effectsMs))
  const closed = await Promise.all([files?.close(), cluster?.close(leftOf(storeMs))]).finally(hangLimit.close)
  return isStored && !closed.includes(false)
}

interface Starting<S extends Shape> extends Pick<ServerParts<S>, 'url' | 'front' | 'host' | 'operations'> {
  readonly players: Omit<PlayersPort, 'port'>
  readonly cluster: ClusterServer | undefined
  readonly log: Log
  isClosed(): boolean
}

/** A shard tells the others its port, so it waits until the app listens. No caller can get its error by then. */
async function startWith<S extends Shape>(app: HttpServer | undefined, parts: Starting<S>): Promise<void> {
  if (app === undefined || app.listening) return start(parts)
  app.once('listening', () => {
    if (parts.isClosed()) return
    start(parts).catch((error: unknown) => {
      parts.log(failureLine('start-failed', 'the game has stopped, and the app runs without it. The cause', error, {}))
    })
  })
}

/** Joins the cluster, if there is one, and reports that the server is ready. */
async function start<S extends Shape>(parts: Starting<S>): Promise<void> {
  const { url, front, host, operations, players, cluster, log } = parts
  await cluster?.start(host as unknown as RoomHost, { ...players, port: front.port }).catch(async (error: unknown) => {
    await operations.close()
    throw error
  })
  if (parts.isClosed()) return void (await cluster?.close())
  operations.started()
  const build = host.game.build === undefined ? '' : ` The game's build is ${host.game.build}.`
  const about = { transport: front.name, port: front.port, tls: players.tls }
  log({
    level: 'info',
    event: 'listening',
    message: `players connect at ${url()}, by ${front.name}.${build} This is Tickmesh ${VERSION}.`,
    ...about,
  })
}

async function openListener(app: HttpServer | undefined, given: InnerOptions, log: Log, options: ShardListenerOptions) {
  const { transport = 'auto', tls, sharedPort } = given
  const warn = (message: string): void => log({ level: 'warn', event: 'option-unused', message })
  if (sharedPort !== undefined) return listenAsShard(transport, log, options, sharedPort)
  if (app === undefined) return listenOn(transport, log, options)
  if (transport === 'uWebSockets.js')
    warn('uWebSockets.js cannot use the server of attachTo, so players connect by ws.')
  if (tls !== undefined) warn("the option tls has no effect with attachTo. Give the certificate to the app's server.")
  return attachListener(app, options)
}

/** Each connection passes `knock`, and each HTTP request `ask` and `whenTime`. */
function admissionOf(guard: ConnectionGuard, { idle }: HealthAndMetrics, pages: BetweenTickWorkQueue, log: Log) {
  return {
    knock(visit: RequestSource) {
      idle?.visited()
      return guard.knock(visit, performance.now())
    },
    ask(visit: Parameters<ConnectionGuard['ask']>[0], path: string) {
      const isProbe = OPERATIONS_PATHS.has(path)
      if (!isProbe) idle?.visited()
      return guard.ask(visit, isProbe, performance.now())
    },
    whenTime(address: string, go: () => void): boolean {
      if (pages.when(address, go)) return true
      const message = `an HTTP request from ${address} got the status 503, because too many wait for a gap between ticks.`
      log({ level: 'warn', event: 'request-refused', message })
      return false
    },
  }
}

/** Decides who may connect. */
function guardOf(
  options: ServeOptions,
  limits: Limits,
  development: boolean,
  log: Log,
  others: Partial<ConnectionGuardOptions>,
): ConnectionGuard {
  for (const message of uselessOrigins(options.origins ?? []))
    log({ level: 'warn', event: 'origin-never-matches', message })
  return new ConnectionGuard(limits, {
    origins: options.origins ?? [],
    trustedProxies: options.trustedProxies ?? [],
    trustRealIp: options.trustRealIp,
    development,
    onForeignPage: (message) => log({ level: 'warn', event: 'origin-refused', code: 'ORIGIN_REFUSED', message }),
    freesThisMachine: !limitsAddresses(options.limits),
    onHiddenPlayers: (message) => log({ level: 'warn', event: 'proxy-hides-players', message }),
    ...others,
  })
}

function agonesOf({ agones = false }: ServeOptions, log: Log): Agones | undefined {
  return agones === false ? undefined : new Agones(agones === true ? {} : agones, process.env.AGONES_SDK_HTTP_PORT, log)
}

function logLinkFailure(log: Log, error: unknown): void {
  const problem = 'an internal error ended a connection. Please report it with this stack. The cause'
  log(failureLine('link-failed', problem, error, {}))
}

/** The code of routes is loaded only here, because many games have none. */
async function routesOf({ routes }: WithRoutes, path: string, log: Log) {
  if (routes === undefined) return undefined
  const { RouteRunner } = await import('./routes/route-runner.ts')
  return new RouteRunner<Server>(routes, path, log)
}

/** Creates the server's log. The console shows its newest lines. */
function monitoredLog(options: InnerOptions) {
  const { log: write, flush } = serverLog(options)
  const { log: counted, lines } = countedLog(write)
  const dashboard = new Dashboard(options, counted)
  const log = keepingGivenUpEffects(dashboard.log, givenUpEffectsFileOf(options))
  const refusals = new RefusalLog(log, LOG_CLOCK)
  const end = (): void => {
    refusals.flush()
    void dashboard.close()
    flush()
  }
  return { log, lines, onRefused: refusals.take, flush: end, dashboard }
}

/** Clocks, timers and chance, which pure code gets from outside. */
function outsideWorld() {
  return { timer: new RealTickTimer({ precisionMs: 0 }), entropy: () => randomInt(2 ** 32), wallMs: () => Date.now() }
}

/** The code of the database is loaded only here, because many games save nothing. */
async function databaseOf(options: InnerOptions, log: Log, mayAct: () => boolean): Promise<ServerDatabase> {
  const { openDatabase } = await import('./database/server-database.ts')
  return openDatabase(options, { log, mayAct, ...outsideWorld() })
}

/** The code of the outbox is loaded only here and with the database, because many games have no effects. */
async function outboxOf(
  options: InnerOptions,
  allRules: readonly object[],
  database: ServerDatabase | undefined,
  log: Log,
): Promise<ServerOutbox | undefined> {
  if (database === undefined && !allRules.some((rules) => 'effects' in rules)) return undefined
  const { openOutbox } = await import('./database/server-outbox.ts')
  const path = keepsOutboxFile(options) ? outboxFileOf(options) : undefined
  return openOutbox({ database, path, origin: options.cluster?.name ?? '', log, ...outsideWorld() })
}

/** The code that keeps a single server's matches is loaded only here. */
async function keptOf(
  options: InnerOptions,
  { id }: Pick<Game, 'id'>,
  parts: { database: ServerDatabase | undefined; log: Log; host(): RoomHost },
): Promise<KeptMatches | undefined> {
  if (options.devMatches !== undefined) return options.devMatches.keep({ ...parts, timer: outsideWorld().timer })
  const dir = journalDirOf(options)
  if (dir === undefined || options.cluster !== undefined) return undefined
  const { keepMatches } = await import('./keep-matches-across-restarts.ts')
  const database = parts.database && options.keepsOnDiskOnly ? { ...parts.database, shared: undefined } : parts.database
  const [name, { codeHash }] = [deploymentOf(id, options), options]
  return keepMatches({ ...parts, database, dir, name, codeHash, timer: outsideWorld().timer })
}

/** Regions share a database, and must not take over each other's matches. */
function deploymentOf(gameId: string, { deployment = '', region }: ServeOptions): string {
  return `${gameId}/${deployment}${region === undefined ? '' : `@${region}`}`
}

/** The code of queues and ratings is loaded only here. */
async function ranksOf({ lobby }: ServeOptions, games: QueueGames, { saves }: ServerDatabase): Promise<LobbyRanks> {
  const queues = queuesOf(lobby)
  if (queues === undefined) return { boards: saves.boards }
  const { setUpQueues } = await import('./lobby/ranked/queued-clients.ts')
  return { boards: saves.boards, openQueues: setUpQueues(queues, games, saves) }
}

type LobbyParts = Pick<StandaloneLobbyOptions, 'log' | 'ranks' | 'durableBans' | 'region'>

/** Cluster code is loaded only here, because most servers run alone. */
async function shardOf(
  options: ServeClusterOptions,
  server: InnerOptions,
  limits: Limits,
  parts: LobbyParts,
  database: ServerDatabase | undefined,
  gameId: string,
): Promise<ClusterServer> {
  const { ClusterServer: ShardCluster } = await import('./shard/cluster-server.ts')
  const { sharedPort, lobby, keepMatches } = server
  const journalDir = journalDirOf(server)
  const isOneMachine = sharedPort !== undefined && sharedPort.hasOtherMachines !== true
  const query = sharedPort?.own === undefined ? sharedPort?.query : undefined
  // On one machine, the first shard has the folder of the single server before it.
  const collects =
    keepMatches === true &&
    !server.keepsOnDiskOnly &&
    database?.shared !== undefined &&
    (!isOneMachine || options.name === 'shard-1')
  const single = collects ? await import('./keep-matches-across-restarts.ts') : undefined
  const setting = { database, name: deploymentOf(gameId, server), log: parts.log, ...outsideWorld() }
  return new ShardCluster(options, {
    collect: single && ((store) => single.collectMatches(setting, store)),
    isOneMachine,
    journalDir,
    codeHash: server.codeHash,
    hangMs: server.ops?.hangMs,
    database: database?.saves.database,
    chat: chatOf(lobby),
    ...parts,
    handshakeMs: limits.handshakeMs,
    ...(isOneMachine ? { query } : { queryAfterUrl: query }),
    areAllHere: () => isOneMachine && sharedPort.trouble() === '' && journalDir === undefined,
    // The shards of a single machine stand in for a single server, so they open no lobby that it would not have.
    hasLobby: !isOneMachine || Boolean(lobby),
    ...outsideWorld(),
  })
}

/** The code of the lobby is loaded only here, because many servers have none. */
async function lobbyOf(games: readonly Game[], parts: LobbyParts, { lobby }: ServeOptions): Promise<StandaloneLobby> {
  const { StandaloneLobby } = await import('./lobby/standalone-lobby.ts')
  const { default: xxhash } = await import('xxhash-wasm')
  const { h32 } = await xxhash()
  return new StandaloneLobby({
    chat: chatOf(lobby),
    ...parts,
    maxPlayers: Math.max(...games.map(({ maxPlayers }) => maxPlayers)),
    hash: (text) => h32(text),
    ...outsideWorld(),
  })
}

function notFound(_request: unknown, response: ServerResponse): void {
  const text = 'This is a Tickmesh game server without web pages. To serve pages, pass handleRequest to serve().'
  answerPlainly(response, { status: 404, text })
}

/** Answers for the pages below an attached game's path that the options have turned off. */
function turnedOff(_request: unknown, response: ServerResponse): void {
  answerPlainly(response, { status: 404, text: 'This game server does not have this page. Its options turn it off.' })
}

function nameOf(host: string | undefined): string {
  return host === undefined || host === '0.0.0.0' || host === '::' ? 'localhost' : host
}
