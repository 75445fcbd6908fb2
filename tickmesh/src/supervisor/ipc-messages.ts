/** What a shard's process and the supervisor that started it say to each other. */

import type { ClusterStatus, LogLevel, Stored } from '@tickmesh/server'
import type { ReleaseReport } from '@tickmesh/server/internal'
import type { BuiltFolders } from '../project/load-built-game.ts'
import type { PageOptions } from '../static-page/page-headers.ts'
import type { Trial } from './simulated-regions.ts'

/**
 * The variable that gives a shard its `ShardRole`, as JSON. An open channel for messages does not show that there is a
 * supervisor, because other programs that start Node, such as pm2, open such a channel, too.
 */
export const SUPERVISED = 'SUPERVISED_TICKMESH_SHARD'

/**
 * The file descriptor, in the shard, of a pipe for calls and orders. Node's own channel also carries the players'
 * sockets, one for each turn of the shard's event loop, and all later messages wait behind them. In a rush, a shard
 * would then get no vote from its supervisor. A shard with a port of its own gets no sockets, and so has no such pipe.
 */
export const PIPE_FD = 4

export interface ShardRole {
  /** From 1. */
  readonly number: number
  readonly build: BuiltFolders
  /** Whether the supervisor is the cluster's authority, unless the shard joins other machines. */
  readonly usesAuthority: boolean
  /** Set under `tickmesh cluster --regions`. */
  readonly trial?: Trial | undefined
  /** Set under `tickmesh cluster` without `--database`. The game then saves in this file, and calls no effects. */
  readonly scratchDatabase?: string | undefined
  /** Set if players come through the supervisor's port. `clusterPort` may be 0. */
  readonly sharing?: { readonly clusterPort: number; readonly shards: number } | undefined
  /** The supervisor has replaced TICKMESH_CLUSTER_KEY by a key of its own. This was the value; null if there was none. */
  readonly operatorKey: string | null
}

/** Sent four times per second, once the shard listens. */
export interface ShardHeartbeat {
  readonly t: 'pulse'
  readonly page: string
  /** Address and port at which other shards can join this shard. */
  readonly address: string
  /** The shard id. */
  readonly life: string | undefined
  readonly hasLease: boolean
  /** Of how many members this shard knows the version. */
  readonly knownMembers: number
  readonly players: number
  readonly drainMs: number
  readonly keepsMatches: boolean
  readonly maySleep: boolean
  readonly limitsMemory: boolean
  /** Grows while clients are active, if the shard parks inactive ones. */
  readonly activeChecks: number
  /** Rooms that wait for a rollback. */
  readonly held: number
  /** The game's version. */
  readonly version: string | undefined
  /** How its rooms fare since the deploy. */
  readonly release: ReleaseReport | undefined
  /** How long the shard may be blocked from now on, or 0 for ever. */
  readonly hangMs: number
}

/** For the live table. A shard with a port of its own sends it with each pulse. */
export interface ShardReport extends Pick<ShardHeartbeat, 'page' | 'address' | 'players'> {
  readonly t: 'report'
  /** URL at which games connect. */
  readonly url: string
  readonly cluster: ClusterStatus
  readonly rooms: number
  /** Measured since the previous report. */
  readonly tickLatenessP99Ms: number
}

/** After `failed`, the shard's process ends. */
export type ShardMessage = ShardHeartbeat | ShardReport | { readonly t: 'failed'; readonly problem: string }

export type SupervisorMessage =
  | { readonly t: 'drain'; readonly timeoutMs: number | undefined; readonly allStop: boolean }
  /** The process of the shard with this id has ended, so the others can take over its matches at once. */
  | { readonly t: 'ended'; readonly life: string }
  /** A client of some shard is active, so no shard parks its clients. */
  | { readonly t: 'active' }
  /** Comes with a socket. `head` is what the supervisor has read from it, in Latin-1. */
  | { readonly t: 'connection'; readonly head: string }
  /** Which shards are not ready, in words. */
  | { readonly t: 'trouble'; readonly text: string }

/** The settings that the supervisor needs. Shards read them, because the supervisor runs none of the game's code. */
export interface MachineSettings {
  readonly port: number
  readonly host: string | undefined
  readonly hasTls: boolean
  readonly logLevel: LogLevel | undefined
  readonly journalDir: string | undefined
  /** See former-journal-folder.ts. */
  readonly formerJournalDir?: string | undefined
  /** With `--share`, the supervisor sends the page. */
  readonly page: PageOptions
  /** Whether the shards belong to a cluster of several machines. */
  readonly hasOtherMachines: boolean
}

export interface AuthorityCalls {
  readAuthority(): Stored
  replaceAuthority(given: { readonly before: Stored; readonly value: string }): boolean
}

export interface MachineCalls {
  /** Opens the shared port, unless it is open, and returns its number. */
  setUp(settings: MachineSettings): Promise<number>
  /** Returns whether this machine's shards have the folder to themselves. All shards get the same answer. */
  lockJournals(dir: string): Promise<boolean>
  allMetrics(): Promise<string>
}

export interface DatabaseCalls {
  /** Opens the SQLite file, unless it is open, and returns its path. */
  shareDatabase(given: { readonly where: string; readonly hasJournals: boolean }): Promise<string>
  /** The folder from which the supervisor reads a relative path. */
  folder(given: null): string
}

/** What a shard can ask its supervisor. */
export type SupervisorCalls = AuthorityCalls & MachineCalls & DatabaseCalls

/** What a supervisor can ask its shard. */
export interface ShardCalls {
  metrics(): Promise<string>
}
