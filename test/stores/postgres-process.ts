/** Runs a real PostgreSQL on a free port of 127.0.0.1, in a temporary folder. It asks for passwords, and offers TLS. */
import { execFileSync, spawnSync } from 'node:child_process'
import { chownSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import pg from 'pg'
import { StoreProcess } from '../../bench/src/failover/store-process.ts'
import { findServer, serverEnvironment } from '../../scripts/install/servers.mjs'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { makeCertificate } from './store-files.ts'

/** PostgreSQL refuses to run as root, so root runs it as `nobody`. */
export const OWNER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined

const ACCESS_RULES = `host all admin 127.0.0.1/32 trust
hostssl all certified 127.0.0.1/32 cert
hostssl all plain 127.0.0.1/32 password
hostnossl all only_tls 127.0.0.1/32 reject
hostssl all never_tls 127.0.0.1/32 reject
host all all 127.0.0.1/32 scram-sha-256
host all all ::1/128 scram-sha-256
local all all scram-sha-256
`

export type PostgresProcess = Awaited<ReturnType<typeof startPostgres>>

/** `settings` are like `synchronous_commit=off`. */
export async function startPostgres(settings: readonly string[]) {
  const dir = mkdtempSync(join(tmpdir(), 'tickmesh-postgres-'))
  const dataDir = join(dir, 'data')
  const server = makeCertificate(dir, 'server', '/CN=server')
  const client = makeCertificate(dir, 'client', '/CN=certified')
  if (OWNER !== undefined)
    for (const name of ['.', ...readdirSync(dir)]) chownSync(join(dir, name), OWNER.uid, OWNER.gid)
  const { program, env } = reachableProgram(dir)
  const options = { ...OWNER, cwd: dir, env }
  const initial = ['-D', dataDir, '-U', 'admin', '-E', 'UTF8', '--no-locale', '--no-sync']
  execFileSync(join(dirname(program), 'initdb'), initial, { ...options, stdio: 'pipe' })
  writeFileSync(join(dataDir, 'pg_hba.conf'), ACCESS_RULES)
  const port = await freePort()
  const all = [
    ...[`port=${port}`, 'listen_addresses=127.0.0.1', `unix_socket_directories=${dir}`, 'shared_buffers=8MB'],
    ...['ssl=on', `ssl_cert_file=${server.cert}`, `ssl_key_file=${server.key}`, `ssl_ca_file=${client.cert}`],
    // The tests crash the process, never the machine. Without this, each recovery first syncs a thousand files.
    ...['fsync=off', 'password_encryption=scram-sha-256', ...settings],
  ]
  // On SIGQUIT, all of its processes exit without writing anything, and the next start recovers as after a crash.
  const postgres = new StoreProcess(program, ['-D', dataDir, ...all.flatMap((it) => ['-c', it])], options, 'SIGQUIT')

  /** Opens a session of the superuser. */
  async function connect(database = 'postgres'): Promise<pg.Client> {
    const admin = new pg.Client({ host: '127.0.0.1', port, user: 'admin', database, ssl: false })
    await admin.on('error', () => {}).connect()
    return admin
  }
  async function sql(text: string, database?: string): Promise<unknown[]> {
    const admin = await connect(database)
    return (await admin.query(text).finally(() => admin.end())).rows
  }
  const start = () => postgres.start(async () => (await sql('SELECT 1')).length === 1)
  async function end(): Promise<void> {
    await postgres.kill()
    rmSync(dir, { recursive: true, force: true })
  }
  await start().catch(async (error: unknown) => {
    await end()
    throw error
  })
  return { port, dir, dataDir, ca: server.cert, client, connect, sql, start, kill: () => postgres.kill(), end }
}

/** If PostgreSQL was unpacked into a clone that only root may enter, `nobody` gets a copy in `dir`. */
function reachableProgram(dir: string): { program: string; env: NodeJS.ProcessEnv } {
  const program = realpathSync(findServer('postgres') ?? 'postgres')
  const env = serverEnvironment()
  const [unpacked = ''] = program.split('/usr/lib/postgresql/')
  if (unpacked === '' || unpacked === program || spawnSync(program, ['--version'], { ...OWNER, env }).status === 0)
    return { program, env }
  const copy = join(dir, 'programs')
  execFileSync('cp', ['-R', unpacked, copy])
  execFileSync('chmod', ['-R', 'a+rX', copy])
  const LD_LIBRARY_PATH = env.LD_LIBRARY_PATH?.replaceAll(unpacked, copy)
  return { program: program.replace(unpacked, copy), env: { ...env, LD_LIBRARY_PATH } }
}
