/** Keeps the authority's text in one row of the table `tickmesh_authority` in PostgreSQL. */
import { randomUUID } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import { AUTHORITY_TIMEOUT_MS, type Stored } from '../../authority/authority.ts'
import { loadPg, PostgresConnections } from './postgres-connections.ts'
import type { Authority } from './store-api.ts'
import { connectionProblem } from './store-problem.ts'
import { type StoreTls, storeTlsOf, TLS_PARAMETERS } from './store-tls.ts'
import { badStoreUrl, formatHost, parseStoreUrl, type StoreHost } from './store-url.ts'

/** libpq's names for the files of `TLS_PARAMETERS`. */
const LIBPQ_FILES = { sslrootcert: 'ca', sslcert: 'cert', sslkey: 'key' }
/** Hosting services add these. Each request has its own time limit, and nothing here needs a session of its own. */
const WITHOUT_EFFECT = ['connect_timeout', 'pgbouncer']

const FORM = {
  example: 'postgres://user:password@host:5432/database?name=my-game',
  defaultPort: 5432,
  parameters: [
    'name',
    'sslmode',
    'channel_binding',
    'application_name',
    'options',
    ...TLS_PARAMETERS,
    ...Object.keys(LIBPQ_FILES),
    ...WITHOUT_EFFECT,
  ],
}

const NOTHING: Stored = { value: undefined, revision: '' }

const CREATE_TABLE =
  'CREATE TABLE IF NOT EXISTS tickmesh_authority (name text PRIMARY KEY, revision text NOT NULL, value text NOT NULL)'

/** Each transaction starts with these, whatever the database's own settings are. */
const SETTINGS = [
  // At stricter levels, the loser of a race gets an error instead of changing no row.
  'SET TRANSACTION ISOLATION LEVEL READ COMMITTED',
  // With `off`, a crash could undo a vote that was confirmed.
  'SET LOCAL synchronous_commit = on',
  // A backend that waits for a lock does not notice that its client has left. Such backends would pile up.
  `SET LOCAL lock_timeout = ${2 * AUTHORITY_TIMEOUT_MS}`,
]

const UNDEFINED_TABLE = '42P01'
/** Despite IF NOT EXISTS, the slower of two sessions that create the table gets one of these errors. */
const CREATED_BY_ANOTHER = ['23505', '42P07', '42710']

const REMEDIES: Readonly<Record<string, string>> = {
  '25006': 'Name the primary server in the URL, not a standby.',
  '28000': 'Check the user, pg_hba.conf, and whether the server expects ?tls.',
  '28P01': 'Check the user and password in the URL.',
  '3D000': 'Create the database, or name another one in the URL.',
  '42501': 'Create the table tickmesh_authority, and grant the user SELECT, INSERT and UPDATE on it.',
}

export async function openPostgres(text: string): Promise<Authority> {
  const { hosts, user, password, path: database, parameters, name } = parseStoreUrl(text, FORM)
  if (hosts.length > 1) throw badStoreUrl('has several hosts, but only the primary server can vote', FORM)
  if (database === '') throw badStoreUrl('names no database', FORM)
  const row = parameters.get('name') ?? 'default'
  const binding = parameters.get('channel_binding') ?? 'disable'
  if (!['require', 'prefer', 'disable'].includes(binding))
    throw badStoreUrl('needs a channel_binding of require, prefer or disable', FORM)
  const tls = await tlsOf(parameters)
  const pg = await loadPg()
  // pg takes what is missing here from variables such as PGPASSWORD.
  const config = {
    ...hosts[0],
    user,
    password,
    database,
    fallback_application_name: 'tickmesh',
    application_name: parameters.get('application_name') ?? undefined,
    options: parameters.get('options') ?? undefined,
    enableChannelBinding: tls !== undefined && binding !== 'disable',
  }
  const plain = parameters.get('sslmode') === 'disable' ? { ssl: false } : {}
  const connections = new PostgresConnections(pg, { ...config, ...plain }, tls, binding === 'require')
  const quote = pg.escapeLiteral
  const run = (statement: string, signal: AbortSignal) => connections.run([...SETTINGS, statement], signal)

  async function read(signal: AbortSignal): Promise<Stored> {
    try {
      const found = await run(`SELECT value, revision FROM tickmesh_authority WHERE name = ${quote(row)}`, signal)
      return found?.rows[0] ?? NOTHING
    } catch (error) {
      if (sqlStateOf(error) === UNDEFINED_TABLE) return NOTHING
      throw error
    }
  }

  async function replace(before: Stored, value: string, signal: AbortSignal): Promise<boolean> {
    // A counter would repeat its numbers after a restored backup. A random revision does not.
    const revision = quote(randomUUID())
    const statement =
      before.value === undefined
        ? `INSERT INTO tickmesh_authority (name, revision, value) VALUES (${quote(row)}, ${revision}, ${quote(value)})
           ON CONFLICT DO NOTHING`
        : `UPDATE tickmesh_authority SET revision = ${revision}, value = ${quote(value)}
           WHERE name = ${quote(row)} AND revision = ${quote(before.revision)}`
    const result = await run(statement, signal).catch(async (error: unknown) => {
      if (sqlStateOf(error) !== UNDEFINED_TABLE) throw error
      await createTable(signal)
      return run(statement, signal)
    })
    return result?.rowCount === 1
  }

  async function createTable(signal: AbortSignal): Promise<void> {
    try {
      await run(CREATE_TABLE, signal)
    } catch (error) {
      if (!CREATED_BY_ANOTHER.includes(sqlStateOf(error) ?? '')) throw error
    }
  }

  const explain = (signal: AbortSignal) => (error: unknown) => Promise.reject(problemOf(hosts[0], error, signal))
  return {
    name: `${name}?name=${row}`,
    read: (signal) => read(signal).catch(explain(signal)),
    replace: (before, value, signal) => replace(before, value, signal).catch(explain(signal)),
    close: async () => connections.close(),
  }
}

/** Hosting services hand out URLs with `sslmode`. Unlike libpq, every mode with TLS checks the certificate. */
async function tlsOf(given: URLSearchParams): Promise<StoreTls | undefined> {
  const parameters = new URLSearchParams(given)
  for (const [theirs, ours] of Object.entries(LIBPQ_FILES)) {
    const path = given.get(theirs)
    if (path === null) continue
    if (given.has(ours)) throw badStoreUrl(`has both ${theirs} and ${ours}, which mean the same`, FORM)
    if (theirs === 'sslrootcert' && path === 'system') parameters.append('tls', '')
    else parameters.set(ours, path)
  }
  if (given.get('channel_binding') === 'require') parameters.append('tls', '')
  const tls = await storeTlsOf(parameters)
  const mode = parameters.get('sslmode')
  if (mode === null || (mode === 'disable' && tls === undefined)) return tls
  if (['require', 'verify-ca', 'verify-full'].includes(mode)) return tls ?? {}
  throw badStoreUrl('needs an sslmode of require, verify-ca or verify-full, or disable without TLS parameters', FORM)
}

/** Returns the code of an error that the server has sent. Errors of the network have no severity. */
function sqlStateOf(error: unknown): string | undefined {
  return error instanceof Error && 'severity' in error && 'code' in error ? String(error.code) : undefined
}

function problemOf(at: StoreHost, error: unknown, signal: AbortSignal): NetError {
  if (error instanceof NetError) return error
  const state = sqlStateOf(error)
  if (state === undefined || !(error instanceof Error)) return connectionProblem(at, error, signal)
  const problem = `PostgreSQL at ${formatHost(at)} refused: ${error.message} (${state}).`
  return new NetError('CONNECT_FAILED', problem, REMEDIES[state] ?? "Look at PostgreSQL's log.")
}
