/**
 * Kills real servers while their players trade and travel, and counts the coins in the database.
 *
 * Twelve real clients play with 72 numbered coins, in a lasting town and two caves. About eight times a second, each
 * trades, drops or picks up a coin, travels, leaves, or opens a second tab. One act in ten is durable. Each character
 * records the numbers of its acts, so the bench finds every lost one.
 *
 * Each SIGKILL comes at a random moment, after at least ten further trades and one further travel. PostgreSQL crashes
 * once for over 2 s, and a shard dies meanwhile. The coins are counted four times a second, or with SQLite after each
 * kill, in a copy of the files. Each coin must be in exactly one row at every count, and all players must get in at the
 * end.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { SeededRandom } from '@tickmesh/shared'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { freePort, freePorts } from '../../../scripts/rigs/free-ports.ts'
import { progress } from '../report.ts'
import type { ShardStatus } from '../shards/shard-messages.ts'
import { Shards } from '../shards/shards.ts'
import { READ_ROWS } from './coins/coin-census.ts'
import { postgresDatabase, sqliteDatabase } from './databases.ts'
import { startServer } from './single-server.ts'
import { Traders } from './traders.ts'

export interface KillPlan {
  readonly built: URL
  readonly kills: number
  readonly seed: number
}

export interface KillResult extends ReturnType<Traders['result']> {
  readonly kills: number
  readonly databaseRestarts: number
  /** Only in a cluster. */
  readonly takeovers?: number
  readonly roomsLost?: number
}

const NAMES = ['a', 'b', 'c']
const CENSUS_EVERY_MS = 250
const OUTAGE_MS = 2_000
const LOCKED_CHARACTERS = 'SELECT key FROM tickmesh_saved WHERE run IS NOT NULL AND account IS NOT NULL'

/** Each kill waits until all rooms have an owner and a standby. So no accepted act may be lost. */
export async function killShards({ built, kills, seed }: KillPlan): Promise<KillResult> {
  const random = new SeededRandom(seed)
  const ports = await freePorts(NAMES.length)
  const postgres = await postgresDatabase([])
  const shards = new Shards(new URL('shard-process.js', built), { database: postgres.where })
  const add = (name: string) => shards.add(name, { port: ports[NAMES.indexOf(name)] ?? 0 })
  const traders = new Traders(() => shards.living.flatMap(({ status }) => status.url || []), random)
  const owners = () => shards.living.filter(({ status }) => status.rooms.length > 0)
  // Until a dead shard's lease has run out, its rooms are listed but run nowhere, and their standby has the only copy.
  const isOrphaned = ({ id, state }: ShardStatus['listed'][number]) =>
    state !== 'lost' && owners().every((shard) => shard.room(id) === undefined)
  const isSafe = () =>
    owners().length > 0 &&
    owners().every(({ status }) => status.rooms.every(({ standbys }) => standbys.length > 0)) &&
    !shards.living.some(({ status }) => status.listed.some(isOrphaned))
  let counting: NodeJS.Timeout | undefined
  try {
    await postgres.sql(traders.census.firstRows)
    // While PostgreSQL restarts, there is nothing to count.
    counting = setInterval(
      () =>
        postgres.sql(READ_ROWS).then(
          (rows) => traders.countCoins(rows),
          () => {},
        ),
      CENSUS_EVERY_MS,
    )
    for (const name of NAMES) await add(name)
    traders.start()
    for (let kill = 1; kill <= kills; kill++) {
      await Promise.all([shards.settled(), traders.inFullSwing()])
      // A shard dies during the outage, so its standby alone has the trades of that time.
      const hasOutage = kill === Math.ceil(kills / 2)
      if (hasOutage) await postgres.kill().then(() => wait(OUTAGE_MS))
      await shards.until('all rooms to have an owner and a standby', isSafe)
      const victims = owners().splice(random.int(0, owners().length - 1), 1)
      await shards.kill(victims, { isReported: kill % 2 === 0 })
      if (hasOutage) await postgres.start()
      for (const { name } of victims) await add(name)
      if (kill % 10 === 0) progress(`${kill} shards killed`)
    }
    await traders.inFullSwing()
    await traders.rest()
    await traders.leave()
    await eventually('the last saves', async () => (await postgres.sql(LOCKED_CHARACTERS)).length === 0)
    const [takeovers, roomsLost] = [
      shards.logged('cluster-room-taken-over').length,
      shards.logged('hook-lost', 'run-lost').length,
    ]
    return { kills, databaseRestarts: 1, takeovers, roomsLost, ...traders.result(await postgres.sql(READ_ROWS)) }
  } finally {
    clearInterval(counting)
    await traders.leave()
    await shards.end()
    await postgres.end()
  }
}

/** SQLite runs inside the server, so each kill also restarts the database. Acts since the last save are lost. */
export async function killServer({ built, kills, seed }: KillPlan): Promise<KillResult> {
  const sqlite = await sqliteDatabase()
  const setup = { database: sqlite.where, port: await freePort() }
  let server: Awaited<ReturnType<typeof startServer>> | undefined
  const traders = new Traders(() => [server?.url ?? ''], new SeededRandom(seed))
  try {
    await sqlite.sql(traders.census.firstRows)
    server = await startServer(built, setup)
    traders.start()
    for (let kill = 1; kill <= kills; kill++) {
      await traders.inFullSwing()
      server.signal('SIGKILL')
      await server.gone
      traders.countCoins(sqlite.readCopy(READ_ROWS))
      server = await startServer(built, setup)
      if (kill % 10 === 0) progress(`${kill} single servers killed`)
    }
    await traders.rest()
    await traders.leave()
    await server.stop()
    return { kills, databaseRestarts: kills, ...traders.result(sqlite.readCopy(READ_ROWS)) }
  } finally {
    await traders.leave()
    await server?.stop()
    await sqlite.end()
  }
}
