/** What an action of the console is: JSON in, JSON out, at `POST /dashboard/api/NAME`. */

import type { BetweenTickWorkQueue } from '../../connections/between-tick-work-queue.ts'
import type { Accounts } from '../../database/accounts.ts'
import type { ServerDatabase } from '../../database/server-database.ts'
import type { ServerOutbox } from '../../database/server-outbox.ts'
import type { ServerRoom } from '../../features/server-room.ts'
import type { RoomKeeper } from '../../host/restart-persistence-api.ts'
import type { RoomHost } from '../../host/room-host.ts'
import type { LobbyApi } from '../../lobby/state/lobby-api.ts'
import type { Log } from '../../log/log-line.ts'
import type { AuditLog } from '../../store/audit-log.ts'
import type { BanOptions } from '../../store/stored-bans.ts'
import type { RoomKicks } from '../room-kicks.ts'
import type { EventEntry } from './dashboard-state.ts'
import type { ProblemCounts } from './last-minute-counters.ts'

/** A token that may `change` may also `read`. Only the author under `tickmesh dev` has the right `dev`. */
export type Permission = 'read' | 'change' | 'dev'

/** The JSON object of the request. Its values are not checked yet. */
export type Args = Readonly<Record<string, unknown>>

/** The parts of this server that actions work with. */
export interface ConsoleParts {
  /** What has gone wrong on this server lately. `events` are the newest warnings and errors of its log. */
  health(): ProblemCounts & { seconds: number; events: readonly EventEntry[]; outsideCluster: boolean }
  readonly host: RoomHost
  /** Only on a single server with `keepMatches`. */
  readonly keeper?: RoomKeeper | undefined
  readonly log: Log
  /** Runs work of a few ms in a gap between two ticks. */
  readonly chores: BetweenTickWorkQueue
  /** Undefined if the server has no database. */
  readonly database: ServerDatabase | undefined
  /** Undefined if it has no effects either. */
  readonly outbox: ServerOutbox | undefined
  readonly bans: {
    ban(subject: unknown, options?: BanOptions, by?: string): Promise<void>
    unban(subject: unknown, by?: string): Promise<void>
  }
  readonly kicks: RoomKicks
  readonly accounts: Accounts | undefined
  readonly record: AuditLog
  lobby(): LobbyApi | undefined
}

export interface ActionContext extends ConsoleParts {
  /** The name of the operator's token. */
  readonly who: string
  /** Runs another action for the same operator, on the shards where it belongs. */
  call(name: string, args: Args): Promise<unknown>
}

export interface RoomContext extends ActionContext {
  /** The room that `args.room` names. It runs in this process. */
  readonly room: ServerRoom
}

/**
 * `run` returns JSON or a promise of it. If that has an `account`, the audit log files the action under that account.
 * The operator reads the text of a `NetError` that it throws.
 */
export type Action = {
  readonly needs: Permission
  /** The action writes its own entry into the record, as those of `accounts` do. */
  readonly isRecorded?: true
} & (
  | { readonly at?: undefined; run(args: Args, context: ActionContext): unknown }
  /** Runs on the shard that has the room `args.room`. */
  | { readonly at: 'room'; run(args: Args, context: RoomContext): unknown }
  /** The same, but it runs here if no shard has that room. */
  | { readonly at: 'owner'; run(args: Args, context: ActionContext): unknown }
  /** Runs on every shard. The caller gets a list of `ShardAnswer`, which has one entry on a single server. */
  | { readonly at: 'all'; run(args: Args, context: ActionContext): unknown }
)

export type Actions = Readonly<Record<string, Action>>

/** `shard` is the name of the shard, and empty on a single server. Either `result` or `error` is there. */
export interface ShardAnswer<Result = unknown> {
  readonly shard: string
  readonly result?: Result
  readonly error?: string
}
