/** The shards of `tickmesh start --shards` as one server: one port, one log, one state of health, one set of metrics. */
import { type Log, pinoLog } from '@tickmesh/server'
import { gatherJournals } from '@tickmesh/server/internal'
import { takeFormerJournals } from '../project/former-journal-folder.ts'
import { lockJournals } from '../project/journal-lock.ts'
import { ProjectError } from '../project/project-error.ts'
import type { PageOptions } from '../static-page/page-headers.ts'
import type { BuiltPage } from '../static-page/page-server-cache.ts'
import { type Build, foldersOf } from './build-copies.ts'
import { Gateway } from './gateway.ts'
import type { MachineSettings } from './ipc-messages.ts'
import { mergedMetrics } from './merged-metrics.ts'
import type { ShardProcess } from './shard-process.ts'
import { silenceLimitMs } from './silence-limit.ts'
import { Supervisor } from './supervisor.ts'

export interface ShardedServerOptions {
  readonly shards: number
  readonly build: Build
  /** The flags of `tickmesh start`, without `--shards`. */
  readonly args: readonly string[]
  /** Called once, when all shards are ready. */
  ready(page: string, host: string | undefined): void
  failed(problem: string): void
  /** Called once, when all shards have been unused for `ops.sleepAfterMs`. */
  sleep(): void
}

const POLL_MS = 250
/** A shard whose pulse is missing for this long gets no connections. */
const SILENT_MS = 1_000
/**
 * A connection for a certain shard waits while that shard is silent for less than this. Other shards would only send it
 * back.
 */
const SLOW_MS = 3_000
const METRICS_MS = 2_000
const PROBE = /^\w+ \/(?:healthz|readyz|metrics)[ ?]/

/** What the machine has noted about one process. */
interface Watched {
  silentLooks: number
  /** What the shard knows about the others. */
  trouble: string | undefined
}

export class ShardedServer {
  readonly supervisor: Supervisor
  log: Log = pinoLog()
  readonly #options: ShardedServerOptions
  readonly #gateway: Gateway
  readonly #watched = new WeakMap<ShardProcess, Watched>()
  /** By the shard's number. Gossip takes a known name at another address for a conflict, so a number keeps its port. */
  readonly #clusterPorts = new Map<number, number>()
  readonly #locks = new Map<string, Promise<boolean>>()
  #open: { readonly settings: MachineSettings; readonly port: Promise<number> } | undefined
  #pageOptions: PageOptions = {}
  #wasReady = false
  #turn = 0
  #crashes = 0
  /** When the last connection arrived, other than for a health check or metrics. */
  #visitedMs = 0
  #activeChecks = 0

  constructor(options: ShardedServerOptions) {
    const { shards, build, args, failed } = options
    this.#options = options
    this.#gateway = new Gateway((socket, head, wanted) => {
      if (!PROBE.test(head)) this.#visitedMs = performance.now()
      const shard = this.#choose(wanted)
      shard?.tell({ t: 'connection', head }, socket)
      return shard !== undefined
    })
    this.supervisor = new Supervisor({
      shards,
      build,
      failed,
      calls: {
        setUp: (settings) => this.#setUp(settings),
        lockJournals: (dir) => this.#lock(dir),
        allMetrics: () => this.#metrics(),
      },
      launch: (number) => {
        const clusterPort = this.#clusterPorts.get(number) ?? 0
        // If another program has taken the port, the next start takes any other.
        this.#clusterPorts.delete(number)
        return { args, usesAuthority: true, sharing: { clusterPort, shards } }
      },
      say: (message, { level, event }) => {
        if (event === 'shard-ended' && level === 'error') this.#crashes++
        this.log({ level, event, message })
      },
    })
    setInterval(() => this.#poll(), POLL_MS)
  }

  /** The page of the shards that take new players. */
  get page(): BuiltPage | undefined {
    const { build } = this.supervisor.shards.find(({ isReady }) => isReady) ?? this.supervisor
    const folder = foldersOf(build).page
    return folder === undefined ? undefined : { folder, options: this.#pageOptions }
  }

  /** False until the first shard has read the settings. */
  get hasOtherMachines(): boolean {
    return this.#open?.settings.hasOtherMachines === true
  }

  #lock(dir: string): Promise<boolean> {
    const failed = (error: Error): boolean => {
      const message = `cannot use ${dir} for journals: ${error.message}. Give this server a writable folder of its own with --matches-dir, so that its matches survive a restart.`
      this.log({ level: 'error', event: 'journal-failed', message })
      return false
    }
    return this.#locks.getOrInsertComputed(dir, () => lockJournals(dir).then(() => true, failed))
  }

  #setUp(settings: MachineSettings): Promise<number> {
    this.#pageOptions = settings.page
    this.#open ??= { settings, port: this.#begin(settings) }
    const { port, host, hasTls } = this.#open.settings
    if (settings.hasOtherMachines !== this.hasOtherMachines)
      throw new ProjectError('--join or --authority was added or removed. Stop the server, and start it again.')
    if (settings.port === port && settings.host === host && settings.hasTls === hasTls) return this.#open.port
    throw new ProjectError('The port, the host or the use of TLS has changed. Stop the server, and start it again.')
  }

  async #begin(settings: MachineSettings): Promise<number> {
    const { logLevel, journalDir, formerJournalDir } = settings
    if (logLevel !== undefined) this.log = pinoLog({ level: logLevel })
    const port = await this.#gateway.open(settings, ({ message }) =>
      this.log({ level: 'error', event: 'accept-failed', message: `a connection was not accepted: ${message}` }),
    )
    if (journalDir === undefined) return port
    if (formerJournalDir !== undefined) await takeFormerJournals(formerJournalDir, journalDir, this.log)
    gatherJournals(journalDir, this.#options.shards)
    return port
  }

  #choose(wanted: number | undefined): ShardProcess | undefined {
    // Until all shards are there, a match that one of them has on disk would seem to be over. A machine that waits
    // for other machines must answer, because /readyz says which are missing.
    if (!this.#wasReady && !this.hasOtherMachines) return undefined
    const named = this.supervisor.shards.find(({ number }) => number === wanted)
    if (named?.pulse !== undefined && !named.isGone && named.silentMs < SLOW_MS)
      return isAwake(named) ? named : undefined
    const awake = this.supervisor.shards.filter(isAwake)
    const ready = awake.filter(({ isReady }) => isReady)
    const any = ready.length > 0 ? ready : awake
    return any[this.#turn++ % any.length]
  }

  #poll(): void {
    const { shards } = this.supervisor
    const trouble = shards.flatMap((shard) => troubleOf(shard) ?? []).join(', ')
    const alive = shards.filter(({ isGone }) => !isGone)
    for (const shard of alive) {
      // Any shard may answer /readyz, and it knows only its own rooms.
      const withSuspended = alive.filter((other) => other !== shard && other.pulse?.held)
      const suspensions = withSuspended.map(({ name }) => `rooms of ${name} are held for a rollback`)
      this.#watch(shard, [trouble, ...suspensions].filter((text) => text !== '').join(', '))
    }
    if (!this.#wasReady && trouble === '') {
      this.#wasReady = true
      this.#options.ready(shards[0]?.pulse?.page ?? '', this.#open?.settings.host)
    }
    this.#gateway.retry()
    this.#shareActivity(alive)
    if (trouble === '' && this.#maySleep()) this.#options.sleep()
  }

  #shareActivity(shards: readonly ShardProcess[]): void {
    const checks = shards.reduce((sum, { pulse }) => sum + (pulse?.activeChecks ?? 0), 0)
    if (checks === this.#activeChecks) return
    this.#activeChecks = checks
    for (const shard of shards) if (shard.state === 'running') shard.tell({ t: 'active' })
  }

  #maySleep(): boolean {
    const { shards, rolling } = this.supervisor
    // The pulses may not show the newest connection yet.
    const isQuiet = rolling === undefined && performance.now() - this.#visitedMs > SILENT_MS + POLL_MS
    return isQuiet && shards.every(({ pulse }) => pulse?.maySleep === true)
  }

  #watch(shard: ShardProcess, trouble: string): void {
    const { name, number, pulse } = shard
    const watched = this.#watched.getOrInsert(shard, { silentLooks: 0, trouble: undefined })
    // Looks count, and not the time: after a pause of the whole machine, all shards seem silent for a moment.
    watched.silentLooks = shard.silentMs > SILENT_MS ? watched.silentLooks + 1 : 0
    if (SILENT_MS + watched.silentLooks * POLL_MS >= silenceLimitMs(shard, this.supervisor.shards)) {
      watched.silentLooks = 0
      const message = `${name} does not answer, so it is killed. Look for an endless loop in the game's code, or raise --hang-ms.`
      this.log({ level: 'error', event: 'shard-killed', message })
      void shard.kill()
    }
    if (pulse === undefined || watched.trouble === trouble) return
    if (watched.trouble === undefined) {
      this.#clusterPorts.set(number, Number(pulse.address.split(':').at(-1)))
      this.log({ level: 'info', event: 'shard-started', message: `${name} runs as process ${shard.row.pid}.` })
    }
    watched.trouble = trouble
    shard.tell({ t: 'trouble', text: trouble })
  }

  async #metrics(): Promise<string> {
    const { shards } = this.supervisor
    const { user, system } = process.cpuUsage()
    const ready = shards.filter((shard) => troubleOf(shard) === undefined)
    const own = [
      ['process_cpu_seconds_total', 'counter', 'CPU time of the process.', (user + system) / 1e6],
      ['process_resident_memory_bytes', 'gauge', 'Memory of the process.', process.memoryUsage.rss()],
      ['tickmesh_shards_wanted', 'gauge', 'Shards that this machine should run.', this.#options.shards],
      ['tickmesh_shards_ready', 'gauge', 'Shards of this machine that take players.', ready.length],
      ['tickmesh_shard_crashes_total', 'counter', 'Shards that ended unasked, or did not start.', this.#crashes],
    ].map(([name, type, help, value]) => `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${value}`)
    const texts = shards
      .filter(isAwake)
      .map(
        async ({ name, calls }) => [name, await calls.ask('metrics', undefined, METRICS_MS).catch(() => '')] as const,
      )
    return mergedMetrics([['supervisor', own.join('\n')], ...(await Promise.all(texts))])
  }
}

function isAwake({ isGone, pulse, silentMs }: ShardProcess): boolean {
  return !isGone && pulse !== undefined && silentMs < SILENT_MS
}

function troubleOf(shard: ShardProcess): string | undefined {
  const { name, state } = shard
  if (state !== 'running') return `${name} ${shard.isGone ? 'has ended' : `is ${state}`}`
  if (!isAwake(shard)) return `${name} does not answer`
  return shard.isReady ? undefined : `${name} has no lease`
}
