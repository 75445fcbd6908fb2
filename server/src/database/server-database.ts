/** All that a server has only with a database. `serve` loads this file when it needs a database. */
import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { NetError } from '@tickmesh/shared'
import type { ReadIssuers } from '../connections/login-issuer-change-check.ts'
import { Saves, type SavesOptions } from '../features/saves/saves.ts'
import { roomsOfAccount } from '../host/list-rooms.ts'
import type { RoomKeeper } from '../host/restart-persistence-api.ts'
import type { RoomHost } from '../host/room-host.ts'
import type { Log } from '../log/log-line.ts'
import { accountOf } from '../store/account.ts'
import { type AuditLog, SERVER_CODE } from '../store/audit-log.ts'
import type { Requests } from '../store/database.ts'
import { operatorsInMemory } from '../store/memory-admin-operations.ts'
import { MemoryStore } from '../store/memory-store.ts'
import type { RetentionOptions } from '../store/retention-options.ts'
import { inRegion } from '../store/row-key.ts'
import type { Store } from '../store/store-api.ts'
import { type Accounts, accountsFor } from './accounts.ts'
import { operatorRequests } from './admin-requests.ts'
import { databaseName, type PlaceOptions, serverDatabaseLocation } from './database-location.ts'
import { GuestVisits } from './guest-visits.ts'
import { dialStore, openStore } from './open-store.ts'
import { dailyPruning } from './prune-guests.ts'
import { isUrl } from './thread-messages.ts'

export interface DatabaseOptions extends PlaceOptions {
  readonly cluster?: { readonly name?: string | undefined }
  readonly keepMatches?: boolean
  /** Under `tickmesh dev`: what the server of the last edit has left. */
  readonly devMatches?: { readonly memory: Store; readonly hasMatches: boolean } | undefined
  readonly region?: string
  readonly databaseConnections?: number
  readonly retention?: RetentionOptions
  /** On a shard with a supervisor: has the supervisor open the file for all its shards. Returns the file's path. */
  readonly shareDatabase?: (where: string) => Promise<string>
}

export interface ServerDatabase {
  readonly saves: Saves
  /** Only with PostgreSQL, which other servers can reach, too. */
  readonly shared: Store | undefined
  /** The path, if the database is a file. */
  readonly file: string | undefined
  /** Call this once. From then on, the record is kept in this database. */
  openAccounts(host: Pick<RoomHost, 'bans' | 'runner'>, record: AuditLog, keeper?: RoomKeeper): Accounts
  readonly issuers: ReadIssuers
  /** Their failures do not mark the database as away. */
  readonly operatorRequests: Requests
  /** How many requests the database has answered. Undefined if it never sleeps. */
  readonly answered: (() => number) | undefined
  /** The size of an SQLite file with its log. Undefined for other databases. */
  fileBytes(): number | undefined
  /** Call this after the last saves. */
  close(): Promise<void>
}

export async function openDatabase(
  options: DatabaseOptions,
  parts: Omit<SavesOptions, 'store'>,
): Promise<ServerDatabase> {
  const { where, doubt } = serverDatabaseLocation(options)
  const store = await storeOf(where, options, parts.log)
  const name = databaseName(where, options.supervisorFolder)
  parts.log({ level: 'info', event: 'database', message: `the game saves in ${name}.` })
  if (doubt !== undefined)
    parts.log({ level: 'warn', event: 'database-url-unused', message: `${doubt.problem} ${doubt.remedy}` })
  const passesWorlds = options.cluster === undefined && !options.keepMatches
  let visits: GuestVisits | undefined
  const onVisit = (account: string, isGuest: boolean) => visits?.see(account, isGuest)
  const { region, cluster } = options
  const shard = cluster === undefined ? '' : cluster.name
  const origin = shard === undefined ? undefined : inRegion(shard, region)
  const saves = new Saves({ ...parts, store, passesWorlds, onVisit, region, origin, isVolatile: where === 'memory' })
  const database = operatorRequests(store, parts.timer)
  return {
    saves,
    operatorRequests: database,
    answered: isUrl(where) ? () => store.answered ?? 0 : undefined,
    file: isUrl(where) || where === 'memory' ? undefined : resolve(options.supervisorFolder ?? '', where),
    shared: isUrl(where) ? store : undefined,
    openAccounts({ bans, runner }, record, keeper) {
      const { timer } = parts
      record.database = database
      record.region = options.region
      const roomsOf = (account: string) => roomsOfAccount(runner, account)
      const onScores = () => saves.boards.forget()
      const online = () => [...bans.identities()].flatMap((identity) => accountOf(identity) ?? [])
      const log: typeof parts.log = (line) => void (saves.database.isClosed || parts.log(line))
      const onRecorded = dailyPruning({ database, timer, record }, options.retention ?? {}, log)
      if (where !== 'memory') visits = new GuestVisits({ database, timer, online, onRecorded })
      return accountsFor(
        {
          database,
          timer,
          record,
          writeBan: async (ban) => bans.stored?.write(ban),
          roomsOf,
          region: options.region,
          onScores,
          onDelivery: (key) => saves.notify(key, 'delivery'),
          resumeStored: () => keeper?.resumeStored(),
          games: () => saves.games,
        },
        SERVER_CODE,
      )
    },
    issuers: () => database.request('issuers', null),
    fileBytes: () => (isUrl(where) || where === 'memory' ? undefined : bytesOf(name) + bytesOf(`${name}-wal`)),
    async close() {
      visits?.close()
      await saves.close(0)
      saves.database.isClosed = true
      await store.close?.()
    },
  }
}

function bytesOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0
}

async function storeOf(
  where: string,
  options: DatabaseOptions,
  log: Log,
): Promise<Store & { readonly answered?: number; close?(): Promise<void> }> {
  const { cluster, shareDatabase, databaseConnections: connections } = options
  if (connections !== undefined && !(Number.isInteger(connections) && connections >= 2 && connections <= 100))
    throw new NetError('BAD_ARGUMENT', `databaseConnections is ${connections}.`, 'Use a whole number from 2 to 100.')
  const onRefused = (problem: string): void => {
    const message = `the database is reachable now, but cannot be used, so nothing is saved, and players cannot join. ${problem}.`
    log({ level: 'error', event: 'database-refused', message })
  }
  if (isUrl(where)) return openStore(where, { endsRuns: false, mustWrite: true, connections }, onRefused)
  const warn = (message: string) => log({ level: 'warn', event: 'database-not-wiped', message })
  if (shareDatabase !== undefined) return dialStore(await shareDatabase(where))
  if (cluster !== undefined) throw clusterNeedsPostgres(where)
  if (where === 'memory') return options.devMatches?.memory ?? new MemoryStore(Date.now, operatorsInMemory)
  // Matches that resume from journals continue their runs.
  return openStore(where, { endsRuns: options.keepMatches !== true && options.devMatches?.hasMatches !== true }, warn)
}

export function clusterNeedsPostgres(where: string): NetError {
  return new NetError(
    'BAD_ARGUMENT',
    `The shards of a cluster must share one database, but each would have its own "${where}".`,
    'Give them PostgreSQL: --database postgres://user:password@host/name, or env://DATABASE_URL. On one machine, "tickmesh start --shards" needs none.',
  )
}
