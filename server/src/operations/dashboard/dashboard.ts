/** The console of one server: collects figures over time, and serves the page and its actions. */

import type { HttpRoute } from '../../connections/http-route.ts'
import { keepPast } from '../../features/console/replay-buffer-controller.ts'
import { isPrivate } from '../../lobby/state/room-filters.ts'
import type { LineCounts } from '../../log/log-level-counters.ts'
import type { Log } from '../../log/log-line.ts'
import { shardSummaryOf } from '../../shard/cluster-admin.ts'
import type { ClusterServer } from '../../shard/cluster-server.ts'
import type { ServerCluster } from '../../shard/options.ts'
import type { ConsoleParts } from './admin-action.ts'
import { AdminActionRunner } from './admin-action-runner.ts'
import { ConsoleAuth, type ConsoleAuthOptions } from './console-auth.ts'
import { DashboardHistory } from './dashboard-history.ts'
import { dashboardRoute } from './dashboard-route.ts'
import type { DashboardState, RoomEntry } from './dashboard-state.ts'
import { LastMinuteCounters, NOTE_EVERY_MS } from './last-minute-counters.ts'

export interface DashboardSource extends Omit<ConsoleParts, 'health'> {
  readonly url: () => string
  readonly lines: LineCounts
  readonly shard: ClusterServer | undefined
}

const SAMPLE_MS = 1_000
/** So often that a room's short stay on a shard is seen, too. */
const FOLLOW_MS = 250
const MAX_ROOMS = 200

export class Dashboard {
  /** The server's log. It passes each line on, and the console shows the newest ones. */
  readonly log: Log
  /** Undefined unless all rooms keep their past. */
  readonly keepPast: typeof keepPast | undefined
  readonly #door: ConsoleAuth
  /** False if nobody can get in. `/dashboard` is then left to the game. */
  readonly #isOn: boolean
  readonly #memory = new DashboardHistory()
  readonly #timers: NodeJS.Timeout[] = []

  /** Throws BAD_ARGUMENT for a token that cannot be used. */
  constructor(options: ConsoleAuthOptions, log: Log) {
    this.#door = new ConsoleAuth(options, (line) => this.log(line))
    this.#isOn = this.#door.hasOperators || this.#door.tables !== undefined
    this.log = this.#isOn ? this.#memory.listening(log, Date.now) : log
    const { past = options.isUnderDev === true } = options.console ?? {}
    const message = 'the option console.past has no effect, because the console is off. Give it a token.'
    if (past && !this.#door.hasOperators) log({ level: 'warn', event: 'option-unused', message })
    this.keepPast = past && this.#door.hasOperators ? keepPast : undefined
  }

  /** Begins to collect figures, and to answer other shards. Returns the route of the console. */
  open(source: DashboardSource): HttpRoute {
    const { host, lines, shard } = source
    const minute = new LastMinuteCounters(() => ({ ...host.counts.play, errors: lines.error }), performance.now())
    const health = () => ({
      ...minute.read(performance.now()),
      events: this.#memory.events.filter(({ level }) => level !== 'info'),
      outsideCluster: shard !== undefined && !shardSummaryOf(shard.operator).hasLease,
    })
    const runner = async () =>
      new AdminActionRunner((await import('./admin-action-table.ts')).ACTIONS, { ...source, health }, shard)
    if (shard !== undefined) shard.calls.answer = async (call) => (await runner()).answer(call, this.#door.tokens)
    if (!this.#isOn) return () => false
    if (this.#door.hasOperators) this.#repeat(NOTE_EVERY_MS, () => minute.note(performance.now()))
    if (shard !== undefined) this.#follow(source, shard.operator)
    return dashboardRoute(this.#door, {
      hasCluster: shard !== undefined,
      hasDatabase: source.database !== undefined,
      runner,
      state: () => shard && this.#state(source, shard.operator),
    })
  }

  async close(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer)
  }

  #repeat(ms: number, run: () => void): void {
    this.#timers.push(setInterval(run, ms).unref())
  }

  #follow(source: DashboardSource, cluster: ServerCluster): void {
    this.#repeat(SAMPLE_MS, () => {
      const status = cluster.status()
      if (status !== undefined) this.#memory.sample(Date.now(), statsOf(source), status)
    })
    this.#repeat(FOLLOW_MS, () => {
      const { membership } = shardSummaryOf(cluster)
      const { lobby } = cluster
      if (membership !== undefined && lobby !== undefined) this.#memory.journeys.follow(Date.now(), lobby, membership)
    })
  }

  #state(source: DashboardSource, cluster: ServerCluster): DashboardState | undefined {
    const memory = this.#memory
    const status = cluster.status()
    if (status === undefined) return undefined
    const rooms = roomsOf(cluster)
    return {
      atMs: Date.now(),
      url: source.url(),
      stats: statsOf(source),
      cluster: status,
      ring: cluster.sampleRing(),
      rooms: rooms.slice(0, MAX_ROOMS),
      roomCount: rooms.length,
      samples: memory.samples,
      views: memory.views,
      journeys: memory.journeys.entries,
      hosting: cluster.hosting,
      events: memory.events,
    }
  }
}

/** `resetLateness` sets `host.stats.ticks` to 0, but the plots need a number that never decreases. */
function statsOf({ host }: DashboardSource) {
  return { ...host.stats, ticks: host.counts.durations.count }
}

function roomsOf(cluster: ServerCluster): RoomEntry[] {
  return Array.from(cluster.lobby?.rooms() ?? [], (room) => {
    const { id, owner, state, players, maxPlayers, holders = [] } = room
    return { id, isPrivate: isPrivate(room), owner, state, players, maxPlayers, holders }
  }).sort((a, b) => b.players - a.players || (a.id < b.id ? -1 : 1))
}
