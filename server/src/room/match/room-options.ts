import type { CloseReason } from '@tickmesh/shared'
import { type CompiledGame, type EpochTriple, runsLateInputs } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import type { ThrownCall } from '../../log/thrown-call.ts'
import type { SnapshotExtras } from '../../tick/snapshot-extras.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { TimeSlicedJobs } from '../../tick/time-sliced-jobs.ts'
import type { RoomKey } from './room-key.ts'
import type { StandbyStream } from './standby-stream.ts'

export interface RoomOptions {
  readonly id: string
  /** Seed of the random numbers that clients can predict. The server sends it to them. */
  readonly publicSeed: number
  /**
   * 64 random bits in the ids of the match's effects. Two of 77,000 matches in one room probably share a seed. A match that
   * 0.9.0 or earlier has stored lacks it, and so keeps its ids.
   */
  readonly nonce?: string | undefined
  /** The source of all that clients must not be able to predict. A match that resumes gets a new one. */
  readonly key: RoomKey
  readonly development: boolean
  /** Computes each tick twice and compares the results, to find game code that is not deterministic. */
  readonly syncTest: boolean
  /** How far back in time the server may judge a shot, in ms. */
  readonly maxRewindMs: number
  /** How long the server may wait for a late input, in ms, if the game runs late inputs. */
  readonly maxInputWaitMs: number
  /** A client that acknowledges no snapshot for this long is disconnected. */
  readonly stuckMs: number
  /** How many packets with the whole snapshot one client gets per second at most. */
  readonly fullFramesPerSecond: number
  /** How long a client may be silent, in ms; 15,000 by default. */
  readonly maxSilenceMs?: number
  /** How many game messages a client may send before the server confirms them. */
  readonly messagesAhead: number
  /** @internal Undefined if the room keeps its extra snapshots on a busy server. */
  readonly extras?: SnapshotExtras | undefined
  /** Whether a busy room may run its ticks in batches, unless its rules say otherwise. */
  readonly groupsTicks?: boolean
  readonly log: Log
  /** SHA-256, except on a server in the browser. */
  readonly hashOf: (text: string) => Uint8Array
  /** Hears which match's rules run, and then without an id that they are over. A hang or a crash is blamed on that match. */
  readonly crashes?: { running(match?: string): void } | undefined
  readonly clock: { nowMs(): number }
  /** Packs and reads large worlds and levels between the ticks of all rooms. */
  readonly slicedJobs: TimeSlicedJobs
  /** An empty room ends after this time. */
  readonly idleMs: number
  /** How long a player keeps its seat after its connection is lost; 0: it leaves at once. */
  readonly graceMs: number
  /** False if `graceMs` is only the default, which a game without inputs exceeds. */
  readonly isGraceChosen?: boolean
  /** The time since 1970, which also runs while a persistent room sleeps. */
  readonly wallMs?: (() => number) | undefined
  /** Set if the match survives a restart: how long clients wait for the next server. */
  readonly restartMs?: number | undefined
  /** In a cluster: the number of the room's owner. It also grows if a migration fails and the room stays here. */
  epoch?: EpochTriple | undefined
  /**
   * Plain data that the client gave when it created the room in the lobby. A persistent room wakes with its saved data.
   */
  created?: Readonly<Record<string, unknown>> | undefined
  /** Returns false while this shard has no lease, so another shard may run the room. Called often, so it must be fast. */
  readonly mayAct?: (() => boolean) | undefined
  /** Cluster time is the time of `clock` plus this, in ms. Default: 0. */
  readonly clusterOffsetMs?: number | undefined
  /** Sends each tick to the room's standbys. Undefined: the room has no standbys. */
  readonly standby?: StandbyStream | undefined
  /** True if the match resumes in the next process of a server with `keepMatches`. */
  readonly isRestarted?: boolean
  /** True if the room replaces one that has thrown, and has its standbys and journal. */
  readonly isRewound?: boolean
  /** Called when game code throws and the room survives it. For interest functions, it is called at most once a minute. */
  readonly onThrow?: ((call: ThrownCall) => void) | undefined
  readonly countInterestError?: (() => void) | undefined
  /** Called when a person has joined, or was refused because `onJoin` has thrown. */
  readonly onJoinSettled?: ((hasThrown: boolean) => void) | undefined
  /** Called when a person's `onJoin` takes too long, or its character or the room's world cannot be loaded. */
  readonly onJoinFailed?: ((identity: unknown) => void) | undefined
  /** What the room's copies record of the release that runs it. */
  readonly release?: RecordedRelease | undefined
  /** Tries failed effects again after the room's end. Without it, they get one last attempt. */
  readonly timer?: TickTimer | undefined
  /** Called once when the standbys may drop their copies: the effects and the last save are done, or the end was a minute ago. */
  readonly onEffectsDone?: ((room: string) => void) | undefined
  /** Called when the room has to end and its standbys have the last tick, or a second has passed. */
  readonly onEnd: (reason: CloseReason) => void
}

/** How long a room of this game waits for a late input. 0: it guesses the input for good. */
export function inputWaitMsOf(game: CompiledGame, options: { readonly maxInputWaitMs?: number }): number {
  return runsLateInputs(game) ? (options.maxInputWaitMs ?? 0) : 0
}

export interface RecordedRelease {
  readonly code: string | undefined
  deployedMs: number | undefined
  bugs: readonly (readonly [bug: number, code: number])[]
}
