/** Reads the URL of a PostgreSQL, and explains its errors. The authority and the game's database both use this. */
import { NetError } from '@tickmesh/shared'
import { loadPg, PostgresConnections } from './postgres-connections.ts'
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

const REMEDIES: Readonly<Record<string, string>> = {
  '25006': 'Name the primary server in the URL, not a standby.',
  '28000': 'Check the user, pg_hba.conf, and whether the server expects ?tls.',
  '28P01': 'Check the user and password in the URL.',
  '3D000': 'Create the database, or name another one in the URL.',
}

/** Does not connect yet. `kept` connections stay open between requests. */
export async function postgresAt(text: string, kept: number) {
  const { hosts, user, password, path: database, parameters, name } = parseStoreUrl(text, FORM)
  if (hosts.length > 1) throw badStoreUrl('has several hosts, but only the primary server can write', FORM)
  if (database === '') throw badStoreUrl('names no database', FORM)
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
  const connections = new PostgresConnections(pg, { ...config, ...plain }, tls, binding === 'require', kept)
  return { pg, connections, at: hosts[0], name, parameters }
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
export function sqlStateOf(error: unknown): string | undefined {
  return error instanceof Error && 'severity' in error && 'code' in error ? String(error.code) : undefined
}

/** `grant` is the remedy for missing rights. */
export function postgresProblem(at: StoreHost, error: unknown, signal: AbortSignal, grant: string): NetError {
  if (error instanceof NetError) return error
  const state = sqlStateOf(error)
  if (state === undefined || !(error instanceof Error)) return connectionProblem(at, error, signal)
  const problem = `PostgreSQL at ${formatHost(at)} refused: ${error.message} (${state}).`
  return new NetError(
    'CONNECT_FAILED',
    problem,
    (state === '42501' ? grant : REMEDIES[state]) ?? "Look at PostgreSQL's log.",
  )
}
