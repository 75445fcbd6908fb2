/** Health checks, metrics and a gentle stop for one server. */

import type { HttpRoute } from '../connections/http-route.ts'
import { HOOKS_SHARE } from '../host/quiesce-rooms.ts'
import type { RoomHost } from '../host/room-host.ts'
import { tickHealthOf } from '../host/tick-health.ts'
import type { LineCounts } from '../log/log-level-counters.ts'
import type { Log } from '../log/log-line.ts'
import type { ClusterServer } from '../shard/cluster-server.ts'
import type { SharedPort } from '../transport/shared-port.ts'
import type { Agones } from './agones/agones.ts'
import type { Occupancy } from './agones/allocation.ts'
import type { EffectsSource } from './effect-metrics.ts'
import { healthRoute, notReady, type ReadinessSource } from './health-route.ts'
import { type IdleServer, IdleShutdownMonitor } from './idle-shutdown-monitor.ts'
import { metricsRoute } from './metrics-route.ts'
import { type LoopbackOptions, ProtectedRoute, trustsLoopback } from './protected-route.ts'
import { type MetricsSource, ServerMetrics } from './server-metrics.ts'

export const OPERATIONS_PATHS: ReadonlySet<string> = new Set(['/healthz', '/readyz', '/metrics'])

export interface OpsOptions {
  /** Answers `/healthz` and `/readyz`. On by default. */
  readonly health?: boolean
  /**
   * Answers `/metrics`, for Prometheus. On by default. A request must show the `token`, of at least 16 characters. If
   * there is none, the metrics are closed, except by `trustLoopback`.
   */
  readonly metrics?: boolean | { readonly token?: string }
  /**
   * Declares that no proxy or tunnel runs on this machine. Its programs may then read the details of `/readyz`, and the
   * metrics and the cluster tab if these have no token. By default, it is on only in development.
   */
  readonly trustLoopback?: boolean
  /**
   * The drain timeout: how long matches may continue during a graceful shutdown, in ms; 30,000 by default. In a deploy,
   * the old version's matches have this long to end. The `timeoutMs` of `drain` or `stopOnSignals` overrides it.
   */
  readonly drainMs?: number
  /**
   * Under `tickmesh start` or `stopOnSignals`, the process exits with code 0 after this long without clients, in ms. Set
   * it only on a host that starts the server for the next request. The default, 0, means never.
   */
  readonly sleepAfterMs?: number
  /**
   * The process is killed if its event loop is blocked for this long, in ms: at least 3,000, or 0 for never. An empty
   * server gets at least five minutes, and one with an open inspector is never killed. The default is 17,000 with
   * `keepMatches`, and for any built game or shard. Otherwise it is never.
   */
  readonly hangMs?: number
}

/** Guards the metrics, and the details of `/readyz`. Throws BAD_ARGUMENT if the token is too short. */
export function metricsAccess(options: LoopbackOptions & { readonly ops?: OpsOptions }): ProtectedRoute {
  const metrics = options.ops?.metrics
  const token = typeof metrics === 'object' ? metrics.token : undefined
  return new ProtectedRoute('ops.metrics.token', token, trustsLoopback(options))
}

/** Running `async` functions of the rules may prolong a drain by this much. The watchdog allows 8 s, and closing needs 5. */
const OVERTIME_MS = 2_500

type OperatedShard = Pick<
  ClusterServer,
  'figures' | 'moveAway' | 'drain' | 'isLastOfVersion' | 'keepsRooms' | 'areAllInherited' | 'release'
>

export interface OperatedServer extends IdleServer {
  readonly host: IdleServer['host'] & Pick<RoomHost, 'counts' | 'drain'>
  /** Counts refused connections and requests since the start, by reason. */
  readonly guard: { readonly counts: { readonly refused: Readonly<Record<string, number>> } }
  readonly maxConnections: number
  /** Log lines since the start, by level. */
  readonly lines?: LineCounts
  /** Undefined on a server that is not part of a cluster. */
  readonly cluster?: OperatedShard | undefined
  readonly saves?: MetricsSource['saves']
  readonly outbox?: EffectsSource['outbox']
  readonly files?: MetricsSource['files']
  readonly paths?: MetricsSource['paths']
  /** Only on a single server that keeps its matches. */
  readonly unsavedRooms?: (() => number) | undefined
  /** Undefined unless Agones runs this server. */
  readonly agones?: Pick<Agones, 'start' | 'stop'> | undefined
  /** With a shared port, health and metrics are those of all shards on this port. */
  readonly sharedPort?: SharedPort | undefined
  /** Logs from now on when the process stands still. Returns a function that ends that. */
  watch?(): () => void
  /** Waits for the running `async` functions of the rules, in a stop that has `leftMs`. */
  awaitHooks?(leftMs: number): Promise<void> | undefined
  /** Unfinished effects of the rules, such as saves, get at least `effectsMs` to succeed. A slow disk gets `storeMs`. */
  close(effectsMs?: number, storeMs?: number): Promise<void>
}

export interface DrainOptions {
  /** How long players may continue to play, in ms; by default `ops.drainMs`, or 30,000. */
  readonly timeoutMs?: number
}

const DRAIN_MS = 30_000
/**
 * The share of the timeout that a draining shard spends on moving rooms, before it tells players that the server stops.
 */
const MOVING_SHARE = 0.6
/** How long a single server waits if no player is connected: enough for a reload, and for the tick that runs `onDrain`. */
const RETURN_MS = 1_000
/** How often a draining server checks whether all players have left. */
const POLL_EVERY_MS = 50

export class HealthAndMetrics {
  readonly routes: readonly HttpRoute[]
  readonly drainMs: number
  /** Undefined if the server never sleeps. */
  readonly idle: IdleShutdownMonitor | undefined
  private phase: ReadinessSource['phase'] = 'starting'
  private readonly server: OperatedServer
  private readonly log: Log
  private readonly metrics: ServerMetrics | undefined
  private draining: Promise<void> | undefined
  private drainEndMs: number | undefined
  private closing: Promise<void> | undefined
  private endWatch: (() => void) | undefined

  constructor(server: OperatedServer, options: OpsOptions, log: Log, access = metricsAccess({ ops: options })) {
    const { health = true, metrics = true } = options
    this.drainMs = options.drainMs ?? DRAIN_MS
    this.server = server
    this.log = log
    this.idle = idleMonitorOf(server, options, log)
    const routes: HttpRoute[] = []
    if (health) routes.push(healthRoute(() => this.readiness(), access))
    if (metrics !== false) {
      const own = new ServerMetrics(() => this.measured)
      const render = () => own.render()
      this.metrics = own
      routes.push(metricsRoute(server.sharedPort?.shareMetrics(render) ?? render, access))
    }
    this.routes = routes
  }

  started(): void {
    if (this.phase !== 'starting') return
    this.phase = 'serving'
    this.endWatch = this.server.watch?.()
    this.server.agones?.start(() => this.occupancy)
  }

  maySleep(): boolean {
    return this.phase === 'serving' && this.idle?.maySleep(performance.now()) === true
  }

  /** Stops the server gently. Further calls return the same promise. */
  drain({ timeoutMs = this.drainMs }: DrainOptions = {}): Promise<void> {
    this.draining ??= this.runDrain(timeoutMs)
    return this.draining
  }

  close(effectsMs = 0): Promise<void> {
    this.closing ??= this.runClose(effectsMs)
    return this.closing
  }

  private async runDrain(timeoutMs: number): Promise<void> {
    const { host, cluster } = this.server
    if (this.closing !== undefined) return this.closing
    this.phase = 'draining'
    const endMs = performance.now() + timeoutMs
    this.drainEndMs = endMs
    if (cluster !== undefined && !cluster.keepsRooms) {
      const message = 'this shard is stopping and moves its rooms to other shards.'
      this.log({ level: 'info', event: 'draining', message })
      host.bots.sendAway()
      await cluster.moveAway(timeoutMs * MOVING_SHARE)
      if (this.closing !== undefined) return this.closing
    }
    const leftMs = Math.max(0, Math.round(endMs - performance.now()))
    if (cluster?.isLastOfVersion === true) await this.playOn(cluster, leftMs)
    else if (this.server.keepsMatches === true && (cluster === undefined || host.stats.rooms > 0))
      return this.close(leftMs)
    else if (cluster === undefined || (host.stats.rooms > 0 && !cluster.areAllInherited)) await this.sendAway(leftMs)
    await this.waitWhile(() => host.runner.formerFeeds.areWatched, endMs - performance.now())
    const hooksMs = Math.max(endMs - performance.now(), Math.min(timeoutMs, OVERTIME_MS / HOOKS_SHARE))
    if (this.closing === undefined) await this.server.awaitHooks?.(hooksMs)
    const { rooms } = host.stats
    if (cluster !== undefined && rooms > 0 && this.closing === undefined) await cluster.release()
    // Released rooms stay frozen until this shard has left, so effects get only their usual time.
    return this.close(host.stats.rooms < rooms ? 0 : Math.max(0, endMs - performance.now()))
  }

  /** Tells players that the server stops, and waits until they have left, at most `timeoutMs`. */
  private async sendAway(timeoutMs: number): Promise<void> {
    const { log } = this
    const { host, cluster } = this.server
    const message = `the server stops within ${timeoutMs} ms. New players are refused; ${playersWere(this.connected)} told.`
    log({ level: 'info', event: 'draining', message })
    host.drain(timeoutMs)
    cluster?.drain()
    const endMs = performance.now() + timeoutMs
    // On a shard, absent players may be on their way from another shard.
    const areAllAway = () => cluster === undefined && host.stats.away > 0 && this.connected === 0
    if (areAllAway()) {
      await this.waitWhile(areAllAway, Math.min(RETURN_MS, timeoutMs))
      if (areAllAway())
        return log({ level: 'info', event: 'drained', message: 'the server stops: no player is connected.' })
    }
    await this.waitForPlayers(() => host.stats.players > 0, endMs - performance.now())
  }

  /** How many people have a seat and a connection. */
  private get connected(): number {
    const { bots, stats } = this.server.host
    return Math.max(0, bots.people - stats.away)
  }

  /** Lets the matches on the last shard of a version end, which may take `timeoutMs`. Pages of it may still join them. */
  private async playOn(cluster: OperatedShard, timeoutMs: number): Promise<void> {
    const { host } = this.server
    const isInUse = (): boolean => host.bots.seatsOfPeople > 0
    host.runner.playOn(timeoutMs)
    cluster.drain(true)
    if (!isInUse()) return
    const told = `${playersWere(this.connected)} told that there is a new version`
    const message = `this is the last shard of the version ${cluster.figures.version}, so its matches play on for up to ${timeoutMs} ms; ${told}.`
    this.log({ level: 'info', event: 'draining', message })
    await this.waitForPlayers(isInUse, timeoutMs)
  }

  private async waitWhile(isInUse: () => boolean, timeoutMs: number): Promise<void> {
    const untilMs = performance.now() + timeoutMs
    while (this.closing === undefined && isInUse() && performance.now() < untilMs) {
      await new Promise((resolve) => setTimeout(resolve, Math.min(POLL_EVERY_MS, timeoutMs)))
    }
  }

  private async waitForPlayers(isInUse: () => boolean, timeoutMs: number): Promise<void> {
    await this.waitWhile(isInUse, timeoutMs)
    const left = this.server.host.bots.people
    const end = left === 0 ? 'all players have left' : `the time is over, and ${playersWere(left)} still here`
    this.log({ level: 'info', event: 'drained', message: `the server stops: ${end}.` })
  }

  private async runClose(effectsMs: number): Promise<void> {
    this.phase = 'closed'
    this.endWatch?.()
    try {
      const storeMs = this.drainEndMs === undefined ? this.drainMs : this.drainEndMs - performance.now()
      await this.server.close(effectsMs, storeMs)
    } finally {
      this.metrics?.stop()
      // This comes last, because Agones then deletes the pod.
      await this.server.agones?.stop()
    }
  }

  private get occupancy(): Occupancy {
    const { stats, bots } = this.server.host
    // An empty room waits for players. Rooms in which only bots play do not count.
    const isWaiting = stats.rooms > 0 && stats.players === 0
    const isInUse = bots.people > 0 || stats.spectators > 0 || isWaiting
    return { isReady: notReady(this.readiness()) === undefined, isInUse }
  }

  private readiness(figures = this.server.cluster?.figures): ReadinessSource {
    const { host, maxConnections } = this.server
    const { leaseLeftMs, waitsFor, hasCalmOthers, authority } = figures ?? {}
    const { connections, held } = host.stats
    const own = { ...tickHealthOf(host.runner), phase: this.phase, connections, maxConnections, held }
    return {
      ...own,
      releaseFailure: host.runner.recovery?.release.failure,
      // On a shared port, this shard answers for its siblings, and their supervisor stops the rollout.
      hasFallback: figures?.hasCalmOtherRelease === true && this.server.sharedPort === undefined,
      hasCalmOthers,
      leaseLeftMs,
      waitsFor,
      authority,
      database: this.server.saves?.database,
      otherShards: this.server.sharedPort?.trouble(),
    }
  }

  private get measured(): MetricsSource {
    const { host, guard, lines, files, cluster, saves } = this.server
    const figures = cluster?.figures
    const isReady = notReady(this.readiness(figures)) === undefined
    const { refused } = guard.counts
    const unsavedRooms = figures?.unsavedRooms ?? this.server.unsavedRooms?.()
    return {
      stats: host.stats,
      counts: host.counts,
      refused,
      lines,
      files,
      paths: this.server.paths,
      memory: host.runner.loop.headroom.memory,
      cluster: figures,
      saves,
      effects: { runner: host.runner, outbox: this.server.outbox },
      unsavedRooms,
      isReady,
      isReleaseFailing: host.runner.recovery?.release.failure !== undefined,
    }
  }
}

function idleMonitorOf(
  server: OperatedServer,
  { sleepAfterMs = 0 }: OpsOptions,
  log: Log,
): IdleShutdownMonitor | undefined {
  if (sleepAfterMs <= 0) return undefined
  const isOneMachine = server.cluster === undefined || server.sharedPort?.hasOtherMachines === false
  if (isOneMachine && server.agones === undefined) return new IdleShutdownMonitor(server, sleepAfterMs)
  const message = '--sleep-after-ms has no effect, because this server belongs to a cluster or fleet.'
  log({ level: 'warn', event: 'option-unused', message })
  return undefined
}

function playersWere(count: number): string {
  return count === 1 ? 'one player was' : `${count} players were`
}
