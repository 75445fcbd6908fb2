/**
 * The Prometheus metrics of one server. Their help texts are their reference. All values are read only when the metrics
 * are requested. No label has a value that clients choose, so the number of time series is bounded.
 */

import type { NetErrorCode } from '@tickmesh/shared'
import type { AuthorityStatus } from '../cluster/membership/tie-breaker-api.ts'
import type { VersionStatus } from '../cluster/node/cluster-node-api.ts'
import type { Saves } from '../features/saves/saves.ts'
import type { HostCounts } from '../host/host-options.ts'
import type { ServerStats } from '../host/server-stats.ts'
import type { GameplayCounters } from '../log/gameplay-counters.ts'
import type { LineCounts } from '../log/log-level-counters.ts'
import { VERSION } from '../platform/version.ts'
import type { ClusterFigures } from '../shard/options.ts'
import type { MemoryHeadroom } from '../tick/memory-headroom.ts'
import { type EffectsSource, effectMetrics } from './effect-metrics.ts'
import { MachineMetrics, type StoragePaths } from './machine-metrics.ts'
import { ProcessMetrics } from './process-metrics.ts'
import { type Metric, metricText } from './prometheus-format.ts'

export interface MetricsSource {
  /** Rooms whose journals are behind. */
  readonly unsavedRooms?: number | undefined
  readonly paths?: StoragePaths | undefined
  readonly memory?: MemoryHeadroom | undefined
  readonly stats: ServerStats
  readonly counts: HostCounts
  /** Refused connections and requests since the start, by reason. */
  readonly refused: Readonly<Record<string, number>>
  /** Log lines since the start, by level. */
  readonly lines?: LineCounts | undefined
  /** Whether new players may be sent to this server. */
  readonly isReady: boolean
  readonly isReleaseFailing?: boolean
  /** Undefined on a server that is not part of a cluster. */
  readonly cluster?: ClusterFigures | undefined
  /** Undefined on a server without a database. */
  readonly saves?: Saves | undefined
  readonly effects?: EffectsSource | undefined
  readonly files?: WatchedFiles | undefined
}

/** What grows or expires on the disk. */
interface WatchedFiles {
  readonly database?: { fileBytes(): number | undefined } | undefined
  readonly recordings?: { readonly bytes: number } | undefined
  readonly certificate?: { readonly expiresMs: number } | undefined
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

type Described = readonly [name: string, help: string]

const PLAY_METRICS: Readonly<Record<keyof GameplayCounters, Described>> = {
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
  corrections: [
    'tickmesh_inputs_corrected_total',
    "Late inputs with a change, which made a player's prediction wrong.",
  ],
  ignoredInputs: ['tickmesh_inputs_ignored_total', 'Inputs for ticks that were too far ahead or too long ago.'],
  refusedPresses: ['tickmesh_presses_refused_total', 'Button presses that arrived too late to be applied.'],
  clampedStamps: ['tickmesh_stamps_clamped_total', 'Impossible view stamps, which were clamped.'],
  droppedEvents: ['tickmesh_events_dropped_total', 'Events that threw, because their tick was full.'],
  droppedCommands: ['tickmesh_commands_dropped_total', 'Commands that threw, because their tick was full.'],
  overflows: ['tickmesh_entities_overflowed_total', 'Spawns that threw, because their type was at its max.'],
}

type ClusterNumber = Exclude<
  keyof ClusterFigures,
  'hasCalmOthers' | 'hasCalmOtherRelease' | 'waitsFor' | 'authority' | 'versions' | 'version'
>

/** Figures whose names end with `Ms` are shown in seconds. */
const CLUSTER_METRICS: Readonly<Record<ClusterNumber, Described>> = {
  view: ['tickmesh_cluster_view', 'Number of the current membership within its generation; 0: none.'],
  members: ['tickmesh_cluster_members', 'Shards in the current membership.'],
  zones: ['tickmesh_cluster_zones', 'Zones of the shards in the current membership. By default, a zone is a machine.'],
  criticalZones: ['tickmesh_cluster_zones_critical', 'Zones whose loss would stop the cluster.'],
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

export class ServerMetrics {
  private readonly process = new ProcessMetrics()
  private readonly machine = new MachineMetrics()
  private readonly source: () => MetricsSource
  /** A shard's authority has no status before it is opened, and between two runs in the cluster. */
  private hasAuthority = false

  constructor(source: () => MetricsSource) {
    this.source = source
  }

  async render(): Promise<string> {
    const source = this.source()
    const { cluster, saves } = source
    this.hasAuthority ||= cluster?.authority !== undefined
    const metrics = [
      ...hostMetrics(source),
      ...playMetrics(source.counts.play),
      ...(cluster === undefined ? [] : [...clusterMetrics(cluster), ...versionMetrics(cluster)]),
      ...(this.hasAuthority ? authorityMetrics(cluster?.authority) : []),
      ...(saves === undefined ? [] : databaseMetrics(saves)),
      ...fileMetrics(source.files ?? {}),
      ...this.process.read(),
    ]
    // The histograms are live, so they are written before the wait.
    const texts = metrics.map(metricText)
    const awaited = await Promise.all([
      this.machine.read(source.paths),
      source.effects ? effectMetrics(source.effects) : [],
    ])
    return [...texts, ...awaited.flat().map(metricText)].join('\n')
  }

  stop(): void {
    this.process.stop()
  }
}

function hostMetrics({
  stats,
  counts,
  refused,
  memory,
  isReady,
  isReleaseFailing,
  unsavedRooms = 0,
  lines = { error: 0, warn: 0, info: 0 },
}: MetricsSource): Metric[] {
  // Prometheus sees no increase from a series that did not exist to 1.
  const dropped = new Map([...CLIENT_CODES.map((code) => [code, 0] as const), ...counts.dropped])
  return [
    ['tickmesh_build_info', 'The version of Tickmesh; always 1.', [[VERSION, 1]], 'version'],
    ['tickmesh_ready', '1 if the server takes new players.', isReady ? 1 : 0],
    ['tickmesh_release_failing', '1 if most rooms have kept failing since a deploy.', isReleaseFailing ? 1 : 0],
    ['tickmesh_rooms', 'Rooms.', stats.rooms],
    ['tickmesh_rooms_resting', 'Rooms that run no ticks, because nothing changes.', stats.resting ?? 0],
    ['tickmesh_rooms_unsaved', 'Rooms whose journals are behind, because the disk is slow or fails.', unsavedRooms],
    ['tickmesh_rooms_waiting', 'Matches that wait for memory to resume.', memory?.waitingMatches ?? 0],
    ['tickmesh_memory_full', '1 if the server has no memory for another room.', memory?.fits('room') === false ? 1 : 0],
    ['tickmesh_room_memory_bytes', 'What admission control expects another room to take.', memory?.roomBytes ?? 0],
    ['tickmesh_rooms_held', 'Rooms that keep failing after a deploy, and wait for its rollback.', stats.held ?? 0],
    [
      'tickmesh_rooms_failing',
      'Rooms whose ticks have thrown within the last 10 s. Held rooms do not count.',
      stats.failing ?? 0,
    ],
    [
      'tickmesh_room_failures_total',
      "How often a room's code threw, or was blamed for a crash.",
      counts.roomFailures ?? 0,
    ],
    [
      'tickmesh_culprits_dropped_total',
      "How often a timer, step, command, onTick or player's view threw.",
      counts.droppedCulprits ?? 0,
    ],
    ['tickmesh_interest_errors_total', 'How often an interest function threw.', counts.interestErrors ?? 0],
    ['tickmesh_players', 'Players with a seat, including those who are away.', stats.players],
    ['tickmesh_seats', 'Seats of all rooms, taken or free.', stats.seats],
    ['tickmesh_players_away', 'Players who lost their connection and whose seat is kept.', stats.away],
    ['tickmesh_spectators', 'Spectators.', stats.spectators],
    ['tickmesh_rooms_created_total', 'Rooms created.', stats.roomsMade],
    ['tickmesh_ticks_total', 'Ticks run in all rooms.', counts.durations.count],
    [
      'tickmesh_empty_ticks_skipped_total',
      'Ticks by which empty rooms were delayed because too little time was left for them.',
      counts.emptyTicksSkipped,
    ],
    [
      'tickmesh_extras_allowed',
      '0 while the process is too busy for the extra snapshots of lossy players.',
      Number(counts.allowsExtras ?? true),
    ],
    ['tickmesh_stalls_total', 'How often the process stood still for half a second or longer.', counts.stalls],
    ['tickmesh_busy_ratio', 'Share of the time in which the process was busy lately.', counts.busyShare ?? 0],
    [
      'tickmesh_turned_away_total',
      'Attempts of new players that the process had no time or memory for. Other counters of refusals leave them out.',
      counts.turnedAway ?? 0,
    ],
    ['tickmesh_resumes_total', 'Players who came back to their seat.', stats.resumes],
    ['tickmesh_resumes_refused_total', 'Attempts to come back that were refused.', stats.resumesRefused],
    ['tickmesh_connections', 'Open connections.', counts.transports, 'transport'],
    [
      'tickmesh_rooms_overload',
      'Rooms by overload level: 0 is normal, 1 and 2 send fewer snapshots, 3 is overloaded.',
      Object.entries(counts.overload),
      'level',
    ],
    ['tickmesh_peers_dropped_total', 'Clients dropped for breaking a rule or a limit, by error code.', dropped, 'code'],
    [
      'tickmesh_handshakes_refused_total',
      'Refused connections, HTTP requests and guesses at codes, by reason.',
      Object.entries(refused),
      'reason',
    ],
    [
      'tickmesh_log_lines_total',
      'Log lines by level, including those that were held back or that the level left out.',
      Object.entries(lines),
      'level',
    ],
    [
      'tickmesh_tick_lateness_seconds',
      'How late the ticks of played rooms began. Skipped ticks count, but waiting for a group of ticks does not.',
      counts.lateness,
    ],
    ['tickmesh_tick_duration_seconds', 'How long ticks took.', counts.durations],
  ]
}

function playMetrics(play: GameplayCounters): Metric[] {
  return keysOf(PLAY_METRICS).map((key) => [...PLAY_METRICS[key], play[key]])
}

function clusterMetrics(cluster: ClusterFigures): Metric[] {
  return keysOf(CLUSTER_METRICS).map((key) => [
    ...CLUSTER_METRICS[key],
    (cluster[key] ?? 0) / (key.endsWith('Ms') ? 1000 : 1),
  ])
}

/** All but the first count the whole cluster, so all its shards report the same figures. */
function versionMetrics({ versions = [], version }: ClusterFigures): Metric[] {
  // Versions with different schemas can have the same build name.
  const names = [...new Set(versions.map(({ name }) => name))]
  const each = (read: (status: VersionStatus) => number) =>
    names.map((name) => [name, versions.reduce((sum, one) => (one.name === name ? sum + read(one) : sum), 0)] as const)
  const own = names.filter((name) => name === version).map((name) => [name, 1] as const)
  const shards = each(({ shards }) => shards.length)
  const rooms = each(({ rooms }) => rooms)
  const players = each(({ players }) => players)
  const outdated = versions.reduce((sum, { isOutdated, players }) => (isOutdated ? sum + players : sum), 0)
  return [
    ['tickmesh_cluster_own_version', 'The version of the game that this shard runs; always 1.', own, 'version'],
    ['tickmesh_cluster_version_shards', 'Shards by version. Each shard counts the whole cluster.', shards, 'version'],
    ['tickmesh_cluster_version_rooms', 'Rooms by version. Each shard counts the whole cluster.', rooms, 'version'],
    [
      'tickmesh_cluster_version_players',
      'Players by version. Each shard counts the whole cluster.',
      players,
      'version',
    ],
    ['tickmesh_cluster_outdated_players', 'Players in the cluster who are left on an outdated version.', outdated],
  ]
}

function authorityMetrics(status: AuthorityStatus | undefined): Metric[] {
  const canVote = status?.awayMs === 0 && status.problem === undefined
  const awayS = (status?.awayMs ?? 0) / 1000
  return [
    ['tickmesh_cluster_authority_can_vote', '1 if the authority could give this shard its vote now.', canVote ? 1 : 0],
    ['tickmesh_cluster_authority_away_seconds', 'For how long the authority has not answered; 0: it answers.', awayS],
  ]
}

function databaseMetrics({ database: { awayMs, counts }, unsavedRooms }: Saves): Metric[] {
  return [
    ['tickmesh_database_away_seconds', 'For how long the database has failed; 0: it works.', awayMs / 1000],
    ['tickmesh_database_requests_total', 'Requests to the database.', counts.requests],
    ['tickmesh_database_failures_total', 'Requests that failed, or got no answer in time.', counts.failures],
    ['tickmesh_database_rooms_unsaved', 'Rooms with changes that the database lacks.', unsavedRooms],
  ]
}

function fileMetrics({ database, recordings, certificate }: WatchedFiles): Metric[] {
  const leftS = certificate && Math.round((certificate.expiresMs - Date.now()) / 1000)
  const metrics = [
    ['tickmesh_database_file_bytes', 'Size of the SQLite file and its log.', database?.fileBytes()],
    ['tickmesh_recordings_bytes', 'Size of the recordings in the folder of --record.', recordings?.bytes],
    ['tickmesh_certificate_left_seconds', 'Time until the served TLS certificate expires.', leftS],
  ] as const
  return metrics.flatMap(([name, help, figure]): Metric[] => (figure === undefined ? [] : [[name, help, figure]]))
}

function keysOf<Key extends string>(table: Readonly<Record<Key, unknown>>): readonly Key[] {
  return Object.keys(table) as Key[]
}
