/** Runs a real PgBouncer in transaction mode, without TLS, before a PostgreSQL. It knows the user `game`, and one database. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pg from 'pg'
import { StoreProcess } from '../../bench/src/failover/store-process.ts'
import { findServer, serverEnvironment } from '../../scripts/install/servers.mjs'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { OWNER, type PostgresProcess } from './postgres-process.ts'

export async function startPgBouncer({ dir, port: postgresPort }: PostgresProcess, database: string, password: string) {
  const port = await freePort()
  const name = join(dir, 'pgbouncer')
  writeFileSync(`${name}.users`, `"game" "${password}"\n`)
  const settings = [
    ...['[databases]', `${database} = host=127.0.0.1 port=${postgresPort}`, '[pgbouncer]'],
    ...['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir ='],
    ...['auth_type = scram-sha-256', `auth_file = ${name}.users`],
    // With few connections that take turns, anything that relied on a session would fail.
    ...['pool_mode = transaction', 'default_pool_size = 2', 'server_round_robin = 1'],
    ...['server_reset_query_always = 1', ...(OWNER === undefined ? [] : ['user = nobody'])],
  ]
  writeFileSync(`${name}.ini`, `${settings.join('\n')}\n`)
  const bouncer = new StoreProcess(
    findServer('pgbouncer') ?? 'pgbouncer',
    [`${name}.ini`],
    { env: serverEnvironment() },
    'SIGKILL',
  )
  const start = () =>
    bouncer.start(async () => {
      const client = new pg.Client({ host: '127.0.0.1', port, user: 'game', password, database, ssl: false })
      await client.on('error', () => {}).connect()
      return client.end().then(() => true)
    })
  await start()
  return { port, start, kill: () => bouncer.kill() }
}
