/**
 * The Prometheus metrics of one server, listed in docs/operations/monitoring.md. All values are read only when the metrics are
 * requested. No label has a value that clients choose, so the number of time series is bounded.
 */
import type { NetErrorCode } from '@tickmesh/shared'
import { Counter, Gauge, Registry } from 'prom-client'
import type { AuthorityStatus } from '../cluster/authority/authority.ts'
import type { VersionStatus } from '../cluster/node/cluster-node-api.ts'
import type { HostCounts } from '../host/host-options.ts'
import type { ServerStats } from '../host/server-stats.ts'
import type { LineCounts } from '../log/line-counts.ts'
import type { PlayCounts } from '../log/play-counts.ts'
import type { Saves } from '../room/saves/saves.ts'
import type { ClusterFigures } from '../shard/options.ts'
import { HistogramMetric } from './histogram-metric.ts'
import { PROCESS_METRICS, ProcessMetrics } from './process-metrics.ts'

export interface MetricsSource {
  readonly stats: ServerStats
  readonly counts: HostCounts
  /** Refused connections and requests since the start, by reason. */
  readonly refused: Readonly<Record<string, number>>
  /** Log lines since the start, by level. */
  readonly lines?: LineCounts | undefined
  /** Whether new players may be sent to this server. */
  readonly isReady: boolean
  /** Undefined on a server that is not part of a cluster. */
  readonly cluster?: ClusterFigures | undefined
  /** Undefined on a server without a database. */
  readonly saves?: Saves | undefined
}

/** The codes with which a client can be refused or dropped. */
const CLIENT_CODES: readonly NetErrorCode[] = [
  'MALFORMED',
  'TOO_LARGE',
  'TOO_FAST',
  'TOO_SLOW',
  'PROTOCOL_MISMATCH',
  'GAME_MISMATCH',
  'SCHEMA_MISMATCH',
  'HANDSHAKE_TIMEOUT',
  'TOO_MANY_CONNECTIONS',
  'JOIN_REFUSED',
  'ROOM_NOT_FOUND',
  'ROOM_FULL',
  'ROOM_CLOSED',
  'SERVER_STOPPING',
  'TIMED_OUT',
  'UNAUTHENTICATED',
  'TICKET_INVALID',
  'TICKET_EXPIRED',
  'TICKET_USED',
  'RESUME_REFUSED',
  'ROOM_LOST',
  'NOT_READY',
  'INTERNAL',
]

/** Metrics whose names end with `_total` are counters, all others are gauges. */
type Described = readonly [name: string, help: string]

const METRICS: readonly (readonly [...Described, read: (source: MetricsSource) => number])[] = [
  ['tickmesh_ready', '1 if the server takes new players.', ({ isReady }) => (isReady ? 1 : 0)],
  ['tickmesh_rooms', 'Rooms.', ({ stats }) => stats.rooms],
  ['tickmesh_rooms_resting', 'Rooms that run no ticks, because nothing changes.', ({ stats }) => stats.resting ?? 0],
  ['tickmesh_players', 'Players with a seat, including those who are away.', ({ stats }) => stats.players],
  ['tickmesh_seats', 'Seats of all rooms, taken or free.', ({ stats }) => stats.seats],
  ['tickmesh_players_away', 'Players who lost their connection and whose seat is kept.', ({ stats }) => stats.away],
  ['tickmesh_spectators', 'Spectators.', ({ stats }) => stats.spectators],
  ['tickmesh_rooms_created_total', 'Rooms created.', ({ stats }) => stats.roomsMade],
  ['tickmesh_ticks_total', 'Ticks run in all rooms.', ({ counts }) => counts.durations.count],
  [
    'tickmesh_empty_ticks_skipped_total',
    'Ticks by which empty rooms were delayed because too little time was left for them.',
    ({ counts }) => counts.emptyTicksSkipped,
  ],
  [
    'tickmesh_stalls_total',
    'How often the process stood still for half a second or longer.',
    ({ counts }) => counts.stalls,
  ],
  ['tickmesh_resumes_total', 'Players who came back to their seat.', ({ stats }) => stats.resumes],
  ['tickmesh_resumes_refused_total', 'Attempts to come back that were refused.', ({ stats }) => stats.resumesRefused],
]

const PLAY_METRICS: Readonly<Record<keyof PlayCounts, Described>> = {
  skippedTicks: [
    'tickmesh_ticks_skipped_total',
    'Ticks by which played rooms were delayed because the process could not keep up.',
  ],
  framesSent: ['tickmesh_frames_sent_total', 'Snapshot frames sent to players.'],
  framesSkipped: [
    'tickmesh_frames_skipped_total',
    'Frames not sent because the connection of the player could not take them.',
  ],
  bytesSent: ['tickmesh_frame_bytes_sent_total', 'Bytes of frames sent to players.'],
  bodiesEncoded: ['tickmesh_bodies_encoded_total', 'Frame bodies encoded. Players can share a body.'],
  lateInputs: ['tickmesh_inputs_late_total', 'Inputs that arrived after their tick.'],
  ignoredInputs: ['tickmesh_inputs_ignored_total', 'Inputs for ticks that were too far ahead or too long ago.'],
  refusedPresses: ['tickmesh_presses_refused_total', 'Button presses that arrived too late to be applied.'],
  clampedStamps: ['tickmesh_stamps_clamped_total', 'Impossible view stamps, which were clamped.'],
  droppedEvents: ['tickmesh_events_dropped_total', 'Events of games that exceeded a limit.'],
  droppedCommands: ['tickmesh_commands_dropped_total', 'Commands of games that exceeded a limit.'],
  overflows: ['tickmesh_entities_overflowed_total', 'Entities that did not fit into the table of their type.'],
}

type ClusterNumber = Exclude<keyof ClusterFigures, 'hasCalmOthers' | 'waitsFor' | 'authority' | 'versions' | 'version'>

/** Figures whose names end with `Ms` are shown in seconds. */
const CLUSTER_METRICS: Readonly<Record<ClusterNumber, Described>> = {
  view: ['tickmesh_cluster_view', 'Number of the current membership within its generation; 0: none.'],
  members: ['tickmesh_cluster_members', 'Shards in the current membership.'],
  leaseLeftMs: ['tickmesh_cluster_lease_seconds', 'Time until the lease expires; negative: time since it expired.'],
  frozenRooms: ['tickmesh_cluster_rooms_frozen', 'Rooms that are paused because this shard has no lease.'],
  unsafeRooms: ['tickmesh_cluster_rooms_unsafe', 'Rooms of this shard that have no standby.'],
  heldRooms: ['tickmesh_cluster_rooms_held', 'Rooms of other shards for which this shard is a standby.'],
  standbyLagMs: [
    'tickmesh_cluster_standby_lag_seconds',
    'How far the slowest standby of the rooms of this shard is behind.',
  ],
  unsavedMs: [
    'tickmesh_cluster_unsaved_seconds',
    'For how long the membership could not be saved to the disk; 0: it is saved.',
  ],
  unsavedRooms: ['tickmesh_cluster_rooms_unsaved', 'Rooms of this shard whose journals cannot be written to the disk.'],
  pauses: ['tickmesh_cluster_pauses_total', 'How often rooms were paused because this shard had no lease.'],
  undecryptable: [
    'tickmesh_cluster_undecryptable_total',
    'Messages and connections at the cluster port that no key of this shard decrypts.',
  ],
  takenOver: ['tickmesh_cluster_takeovers_total', 'Rooms that this shard took over from shards that died.'],
  moved: ['tickmesh_cluster_moves_total', 'Rooms that moved from this shard to others.'],
}

/** These count the whole cluster, so all its shards report the same figures. */
const VERSION_METRICS: readonly (readonly [name: string, help: string, read: (version: VersionStatus) => number])[] = [
  ['tickmesh_cluster_version_shards', 'Shards in the cluster, by version of the game.', ({ shards }) => shards.length],
  ['tickmesh_cluster_version_rooms', 'Rooms in the cluster, by version of the game.', ({ rooms }) => rooms],
  ['tickmesh_cluster_version_players', 'Players in the cluster, by version of the game.', ({ players }) => players],
]

/** Only shards with an authority have these. The status is undefined between two runs in the cluster. */
const AUTHORITY_METRICS: readonly (readonly [...Described, read: (status: AuthorityStatus | undefined) => number])[] = [
  [
    'tickmesh_cluster_authority_can_vote',
    '1 if the authority could give this shard its vote now.',
    (status) => (status?.awayMs === 0 && status.problem === undefined ? 1 : 0),
  ],
  [
    'tickmesh_cluster_authority_away_seconds',
    'For how long the authority has not answered; 0: it answers.',
    (status) => (status?.awayMs ?? 0) / 1000,
  ],
]

/** Only servers with a database have these. */
const DATABASE_METRICS: readonly (readonly [...Described, read: (saves: Saves) => number])[] = [
  [
    'tickmesh_database_away_seconds',
    'For how long the database has not answered; 0: it answers.',
    ({ database }) => database.awayMs / 1000,
  ],
  ['tickmesh_database_requests_total', 'Requests to the database.', ({ database }) => database.counts.requests],
  [
    'tickmesh_database_failures_total',
    'Requests that failed, or got no answer in time.',
    ({ database }) => database.counts.failures,
  ],
  [
    'tickmesh_database_rooms_unsaved',
    'Rooms with changes that the database lacks.',
    ({ unsavedRooms }) => unsavedRooms,
  ],
]

/** Each value of a label, such as an error code, with its figure. No value may occur twice. */
type LabelledFigures = Iterable<readonly [string, number]>

const LABELLED_METRICS: readonly (readonly [
  ...Described,
  label: string,
  read: (source: MetricsSource) => LabelledFigures,
])[] = [
  ['tickmesh_connections', 'Open connections.', 'transport', ({ counts }) => counts.transports],
  [
    'tickmesh_rooms_overload',
    'Rooms by overload level: 0 is normal, 1 and 2 send fewer snapshots, 3 is overloaded.',
    'level',
    ({ counts }) => counts.overload.map((rooms, level) => [String(level), rooms]),
  ],
  [
    'tickmesh_peers_dropped_total',
    'Clients dropped for breaking a rule or a limit, by error code.',
    'code',
    // Prometheus sees no increase from a series that did not exist to 1.
    ({ counts }) => new Map([...CLIENT_CODES.map((code) => [code, 0] as const), ...counts.dropped]),
  ],
  [
    'tickmesh_handshakes_refused_total',
    'Refused connections and HTTP requests, by reason.',
    'reason',
    ({ refused }) => Object.entries(refused),
  ],
  [
    'tickmesh_log_lines_total',
    'Log lines by level, including those that were held back or that the level left out.',
    'level',
    ({ lines = { error: 0, warn: 0, info: 0 } }) => Object.entries(lines),
  ],
]

export class ServerMetrics {
  private readonly registry = new Registry()
  private readonly process = new ProcessMetrics()
  private readonly source: () => MetricsSource
  /** What the current request for metrics shows. */
  private now: MetricsSource

  constructor(source: () => MetricsSource) {
    this.source = source
    this.now = source()
    for (const [name, help, read] of METRICS) this.add(name, help, () => read(this.now))
    for (const key of keysOf(PLAY_METRICS)) this.add(...PLAY_METRICS[key], () => this.now.counts.play[key])
    for (const key of this.now.cluster === undefined ? [] : keysOf(CLUSTER_METRICS))
      this.add(...CLUSTER_METRICS[key], () => (this.now.cluster?.[key] ?? 0) / (key.endsWith('Ms') ? 1000 : 1))
    if (this.now.cluster !== undefined) this.addVersions()
    const { saves } = this.now
    if (saves !== undefined) for (const [name, help, read] of DATABASE_METRICS) this.add(name, help, () => read(saves))
    for (const [name, help, read] of PROCESS_METRICS) this.add(name, help, () => read(this.process))
    for (const [name, help, label, read] of LABELLED_METRICS) this.add(name, help, () => read(this.now), label)
    const { lateness, durations } = this.now.counts
    const lateHelp = 'How late the ticks of played rooms began.'
    new HistogramMetric(this.registry, 'tickmesh_tick_lateness_seconds', lateHelp, () => lateness)
    new HistogramMetric(this.registry, 'tickmesh_tick_duration_seconds', 'How long ticks took.', () => durations)
  }

  get contentType(): string {
    return this.registry.contentType
  }

  render(): Promise<string> {
    this.now = this.source()
    if (this.now.cluster?.authority !== undefined) this.addAuthority()
    this.process.update()
    return this.registry.metrics()
  }

  stop(): void {
    this.process.stop()
    this.registry.clear()
  }

  private addVersions(): void {
    const all = () => this.now.cluster?.versions ?? []
    const own = () => all().filter(({ name }) => name === this.now.cluster?.version)
    const ownHelp = 'The version of the game that this shard runs; always 1.'
    this.add(
      'tickmesh_cluster_own_version',
      ownHelp,
      () =>
        own()
          .slice(0, 1)
          .map(({ name }) => [name, 1]),
      'version',
    )
    for (const [name, help, read] of VERSION_METRICS)
      this.add(name, help, () => all().map((version) => [version.name, read(version)]), 'version')
    const outdated = () => all().reduce((sum, { isOutdated, players }) => (isOutdated ? sum + players : sum), 0)
    this.add(
      'tickmesh_cluster_outdated_players',
      'Players in the cluster who are left on an outdated version.',
      outdated,
    )
  }

  /** The constructor cannot do this, because it runs before the shard has opened its authority. */
  private addAuthority(): void {
    for (const [name, help, read] of AUTHORITY_METRICS)
      if (this.registry.getSingleMetric(name) === undefined)
        this.add(name, help, () => read(this.now.cluster?.authority))
  }

  private add(name: string, help: string, read: () => number | LabelledFigures, label?: string): void {
    const Kind = name.endsWith('_total') ? Counter : Gauge
    const labelNames = label === undefined ? [] : [label]
    const metric: Counter | Gauge = new Kind({ name, help, labelNames, registers: [this.registry], collect })
    function collect(): void {
      metric.reset()
      const figures = read()
      if (typeof figures === 'number') metric.inc(figures)
      else for (const [value, figure] of figures) metric.inc({ [`${label}`]: value }, figure)
    }
  }
}

function keysOf<Key extends string>(table: Readonly<Record<Key, unknown>>): readonly Key[] {
  return Object.keys(table) as Key[]
}
