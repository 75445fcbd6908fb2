/** Options and counters of `RoomHost`, which runs all rooms of one server process. */

import { NetError, type NetErrorCode } from '@tickmesh/shared'
import type { EpochTriple } from '@tickmesh/shared/internal'
import type { Authenticate } from '../connections/authentication.ts'
import { DEFAULT_LIMITS, type Limits } from '../connections/limits.ts'
import type { RoomDirectory } from '../connections/room-directory.ts'
import type { TicketKeys } from '../connections/tickets.ts'
import type { SavingGame } from '../features/characters/saved-fields.ts'
import type { Outbox } from '../features/outbox/outbox.ts'
import type { Recording } from '../features/recording/journal-recorder.ts'
import type { Saves } from '../features/saves/saves.ts'
import { type SpectatorLimits, spectatorLimits } from '../features/spectators/spectator-limits.ts'
import type { GameplayCounters } from '../log/gameplay-counters.ts'
import type { Log } from '../log/log-line.ts'
import type { GameWithRules } from '../room/api/game-with-rules.ts'
import type { StandbyBackup } from '../room/backup/standby-backup.ts'
import type { CrashBlame } from '../room/effects/effect-calls.ts'
import type { EffectDispatcher } from '../room/effects/effect-dispatcher.ts'
import type { StandbyStream } from '../room/match/standby-stream.ts'
import type { LoginCheck } from '../store/account-resolver.ts'
import type { LogHistogram } from '../tick/log-histogram.ts'
import type { MemoryHeadroom } from '../tick/memory-headroom.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { ClientParking } from './client-parking.ts'
import type { LobbyGateway } from './lobby-gateway.ts'
import type { CrashKeeper } from './recovery/crash-report.ts'
import type { Crash } from './recovery/recovery-states.ts'
import type { ReplayedMatch, RoomCopies, RoomKeeper } from './restart-persistence-api.ts'

export const DEFAULT_MAX_ROOMS = 1000

/** How a server accepts join tickets. */
export interface TicketSettings extends TicketKeys {
  /** If true, players cannot join without a ticket. False by default. */
  readonly required?: boolean
}

export interface HostOptions {
  readonly timer: TickTimer
  readonly region?: string | undefined
  /** For tools that play one room: `room.travel` returns false. It checks the destination's game only with `games`. */
  readonly keepsPlayers?: boolean
  /** Further games beside the first one. */
  readonly games?: readonly GameWithRules[] | undefined
  /**
   * Timer for background work that clients cause, such as creating WebRTC peers; `timer` by default. It need not be as
   * precise as `timer`.
   */
  readonly choreTimer?: TickTimer
  /** Seed for all random values that `entropy` does not provide. Tests pass a fixed seed. */
  readonly seed?: number
  /**
   * Returns 32 unpredictable random bits, for room keys, player ids and resume tokens. The default is a sequence
   * computed from `seed`, which clients could guess: use it only in tests.
   */
  readonly entropy?: () => number
  /**
   * Runs extra checks that find mistakes in the game's code, such as values out of range, writes to read-only data, and
   * functions whose results differ between machines. The checks cost time. Off by default.
   */
  readonly development?: boolean
  /**
   * Simulates each tick twice, to check determinism. A difference closes the room, and the log names the field. Off by
   * default.
   */
  readonly syncTest?: boolean
  /**
   * How far back in time, in ms, the server may rewind to judge a shot; 500 by default, 1,000 at most. A press that
   * cannot run in its own tick is applied at most this much later.
   */
  readonly maxRewindMs?: number
  /**
   * How late an input may arrive, in ms, and still run in its own tick; 2,000 by default, and at most. With 0, the server
   * guesses each late input for good. This applies unless the game's steps share a tick.
   */
  readonly maxInputWaitMs?: number
  /** Knows the files of the built client, so that the log can point out clients of another version. */
  readonly handleRequest?: { readonly hasFile?: (name: string) => boolean }
  /** Limits for clients, such as messages per second. Each has a default that suits a public server. */
  readonly limits?: Partial<Limits>
  /** The `room.options` of rooms that were not created through a lobby. For tests, and for a server in the browser. */
  readonly roomOptions?: Readonly<Record<string, unknown>> | undefined
  /**
   * The default of `rules.groupsTicks`. False for tests, and for a server in the browser, which have no CPU time to
   * save.
   */
  readonly groupsTicks?: boolean
  /** The most rooms at a time; 1,000 by default. */
  readonly maxRooms?: number
  /**
   * How long a room without players is kept, in ms; 5,000 by default. A room that never had a player ends after 1 s
   * at most, or after 5 minutes if it was made with attributes. A private room for friends also waits 5 minutes for
   * players who have lost the connection.
   */
  readonly roomIdleMs?: number
  /** @internal */
  readonly parking?: ClientParking
  /**
   * How long a player who lost the connection keeps its seat and may come back, in ms; 15,000 by default, 600,000 at
   * most. 0: the player leaves at once. A player without a ticket who never sent an input keeps its seat for 5 s at
   * most, unless its `onJoin` has changed saved data or queued an effect.
   *
   * While the server stands still, this time stands still, too. So do `limits.handshakeMs`, `idleMs`, `stuckMs` and the
   * time for `onJoin`. For 160 ticks afterwards, old view stamps and fast presses cause no `onSuspicion`. The
   * `timeoutMs` of a join or request, and the time of a ticket, do run.
   */
  readonly graceMs?: number
  /** Identifies each new client, or refuses it. Not called for players who come back or who join with a ticket. */
  readonly authenticate?: Authenticate
  /** Verifies the tokens of logins. It needs `saves`. `serve` makes it of the option `logins`. */
  readonly loginCheck?: LoginCheck | undefined
  /** Accepts signed join tickets. `reserve` needs this option. */
  readonly tickets?: TicketSettings
  /**
   * Clock that decides whether a ticket has expired, in ms since 1970, such as `Date.now`. Tickets that another service
   * has issued are accepted only with this option.
   */
  readonly wallMs?: () => number
  /**
   * Lets clients watch rooms, each with a delay that it chooses. `{}` uses the default settings. Off by default.
   *
   * If the room migrates, a spectator sees the rest of its delay on the old shard, and then resumes on the new one. In
   * an upgrade, it sees the old version to its end, and must then reload. If the shard dies, or its drain ends first,
   * the spectator misses what was in the delay. The history of a room's lists may take 256 MiB: longer delays then get
   * JOIN_REFUSED, and the match continues.
   */
  readonly spectators?: Partial<SpectatorLimits>
  /** @internal For tests: a room keeps no past, and asks its rules nothing about spectators, until the first one comes. */
  readonly spectatesOnDemand?: boolean
  /** Called for each new room. Returns where to record the room's journal, or undefined to record nothing. */
  readonly record?: (room: string) => Recording | undefined
  /** Called for each room before its first tick on this server. `serve` makes it of the option `console.past`. */
  readonly keepPast?: ((backup: StandbyBackup) => void) | undefined
  readonly log?: Log
  /** The server's database. Rules that save need it. */
  readonly saves?: Saves | undefined
  /**
   * On a shard of a cluster: finds the shard that runs a room. With this option, joining creates no room on this
   * server: the cluster chooses a shard, and calls `openRoom` on that shard.
   */
  readonly directory?: RoomDirectory
  /** On a shard of a cluster: finds or creates a room, and lets its shard reserve seats for travellers. */
  readonly holdSeats?: (room: string, version: string, travelIds: readonly string[]) => Promise<void>
  /**
   * On a shard of a cluster: returns the banned addresses and identities. When the bans change, return a new set
   * object; until then, the same one.
   */
  readonly banned?: () => ReadonlySet<string> | undefined
  /**
   * On a shard of a cluster: serves clients that open the lobby, the list of all rooms. Without it there is no lobby.
   */
  readonly lobby?: LobbyGateway
  /**
   * On a shard of a cluster: returns whether the shard has a lease, the cluster's permission to run its rooms. Called
   * before each tick and before snapshots are sent, so it must be fast and allocate nothing.
   */
  readonly mayAct?: () => boolean
  /** On a shard of a cluster: the cluster's time in ms, to which the clients of all its rooms synchronize. */
  readonly clusterMs?: () => number
  /**
   * Called when a room has ended and its effects, such as saving scores, are finished, or need its copies no longer. Its standbys
   * may then delete their copies.
   */
  readonly onEffectsDone?: (room: string) => void
  readonly onRoomEnded?: (room: string) => void
  /** @internal Without it, rooms never lack memory. */
  readonly memory?: MemoryHeadroom | undefined
  /** @internal The CPU time of all threads since the start, divided by the cores that the process may use. */
  readonly cpuMsPerCore?: (() => number) | undefined
  /** @internal The server has WebRTC turned off, so clients need not try it. */
  readonly lacksWebRtc?: boolean
  /** @internal Only in a built game: identifies all of the server's code, so that a restart is not taken for a deploy. */
  readonly codeHash?: string | undefined
  /** @internal Lets a room without a journal or standbys resume after a throw, too. Tests leave it off, to see the error. */
  readonly rewindsRooms?: boolean
  /** @internal Under `tickmesh dev`: a room that throws waits for the next edit. */
  readonly isEdited?: boolean
  /** @internal Under `tickmesh dev --crash`. */
  readonly crashReplay?: ReplayedMatch | undefined
  /** @internal Keeps the effects that neither a database nor a journal has. Only `serve` passes it. */
  readonly outboxFile?:
    | { readonly outbox: Outbox; open(dispatcher: EffectDispatcher, games: readonly SavingGame[]): void }
    | undefined
  /** @internal Keeps the last good state of rooms that fail. */
  readonly crashFolder?: CrashKeeper | undefined
  /** @internal */
  readonly crashIdentity?: readonly string[]
  /** @internal On a single server with `keepMatches`. */
  readonly keeper?: RoomKeeper | undefined
  /** @internal On a shard with `keepMatches`. */
  readonly crashes?: CrashBlame | undefined
  /** @internal With `keepMatches`: how long clients wait for the next server. */
  readonly restartMs?: number | undefined
}

/** Values that a room has only in a cluster. */
export interface ClusterRoom {
  /** The version that the players of a new room have. It says which game the room runs. */
  readonly version?: string | undefined
  readonly epoch: EpochTriple
  readonly created: Readonly<Record<string, unknown>>
  /** Gets each tick, and sends it to the standbys. Undefined if the room has no standby. */
  readonly standby?: StandbyStream
  /** @internal True if the room resumes after a restart, when its clients dial less often. */
  readonly isRestarted?: boolean
  /** @internal True if the copy has been stored, so that it may be older than the saves. */
  readonly isStored?: boolean
  /** @internal What the last process has noted about its crash. */
  readonly crash?: Crash | undefined
  /** @internal The other end of `standby`. Without it, a throw closes the room. */
  readonly copies?: RoomCopies
}

/** Figures that only the metrics need. All other figures of the server are in `stats`. */
export interface HostCounts {
  readonly play: GameplayCounters
  /** Ticks that empty rooms lost. `play.skippedTicks` does not include them. */
  readonly emptyTicksSkipped: number
  /** Number of rooms at each overload level, 0 to 3. */
  readonly overload: readonly number[]
  /** Number of open connections by transport, such as `ws`. */
  readonly transports: ReadonlyMap<string, number>
  /** Number of refused or dropped clients by error code. */
  readonly dropped: ReadonlyMap<NetErrorCode, number>
  /** How late the ticks of played rooms began, in ms. This is the live histogram, not a copy. */
  readonly lateness: LogHistogram
  /** How long ticks took, in ms. This is the live histogram, not a copy. */
  readonly durations: LogHistogram
  /** How often the process stood still since the start. */
  readonly stalls: number
  /** @internal False while rooms send lossy players no extra snapshots. */
  readonly allowsExtras?: boolean
  /** The share of the time in which the process was busy lately, as `limits.maxBusyShare` counts it. */
  readonly busyShare?: number
  /** How often a new player was refused because the process had too little time or memory. */
  readonly turnedAway?: number
  /** How often a room's code has thrown, or was blamed for a crash. */
  readonly roomFailures?: number
  /** @internal How many of these throws were those of a timer, step, command, player's view or `onTick`. */
  readonly droppedCulprits?: number
  /** @internal How often an interest function has thrown. */
  readonly interestErrors?: number
}

const MAX_REWIND_MS = 1000
const MAX_INPUT_WAIT_MS = 2000
const MAX_GRACE_MS = 600_000

function checkedMs(name: string, ms: number, max: number): number {
  if (ms >= 0 && ms <= max) return ms
  throw new NetError('BAD_ARGUMENT', `${name} is ${ms}, which is out of range.`, `Use 0 to ${max} ms.`)
}

/**
 * How many messages a client may send before a confirmation: enough for a fast connection, and few enough to leave room
 * for inputs on a slow connection.
 */
const MESSAGES_AHEAD = 256

/** Returns the options that all rooms of the server have. Throws BAD_ARGUMENT if an option is out of range. */
export function roomSettings(options: HostOptions) {
  const limits = { ...DEFAULT_LIMITS, ...options.limits }
  return {
    clock: options.timer,
    timer: options.timer,
    maxRewindMs: checkedMs('maxRewindMs', options.maxRewindMs ?? 500, MAX_REWIND_MS),
    maxInputWaitMs: checkedMs('maxInputWaitMs', options.maxInputWaitMs ?? MAX_INPUT_WAIT_MS, MAX_INPUT_WAIT_MS),
    graceMs: checkedMs('graceMs', options.graceMs ?? 15_000, MAX_GRACE_MS),
    isGraceChosen: options.graceMs !== undefined,
    wallMs: options.wallMs,
    restartMs: options.restartMs,
    spectators: spectatorLimits(options.spectators),
    spectatesOnDemand: options.spectatesOnDemand,
    development: options.development ?? false,
    syncTest: options.syncTest ?? false,

    idleMs: options.roomIdleMs ?? 5000,
    groupsTicks: options.groupsTicks ?? true,
    mayAct: options.mayAct,
    crashes: options.crashes ?? options.keeper,
    saves: options.saves,
    onEffectsDone: (id: string) => {
      options.keeper?.ended(id)
      options.onEffectsDone?.(id)
    },
    stuckMs: limits.stuckMs,
    maxSilenceMs: limits.idleMs,
    messagesAhead: Math.min(MESSAGES_AHEAD, limits.maxWaitingMessages),
    fullFramesPerSecond: limits.fullFramesPerSecond,
  } as const
}
