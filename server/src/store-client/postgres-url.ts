/**
 * Reads the URL of a PostgreSQL, and explains its errors. The authority and the game's database both use this.
 * pg-connection-string throws for `sslrootcert=system`, accepts a misspelt `sslmod=require` without TLS, and reads
 * `user:12/secret@host` as a database whose name, which errors show, has a part of the password.
 */
import { existsSync } from 'node:fs'
import { NetError } from '@tickmesh/shared'
import { connectionError } from './connection-error.ts'
import { loadPg, PostgresConnections, type PostgresTls } from './postgres-connections.ts'
import { storeTlsOf, TLS_PARAMETERS } from './store-tls.ts'
import { badStoreUrl, formatHost, parseStoreUrl, type StoreHost } from './store-url.ts'

/** libpq's names for the files of `TLS_PARAMETERS`. */
const LIBPQ_FILES = { sslrootcert: 'ca', sslcert: 'cert', sslkey: 'key' }
/**
 * Hosting services add these parameters. Each request has its own time limit, and nothing here needs a session of its
 * own.
 */
const WITHOUT_EFFECT = ['connect_timeout', 'pgbouncer', 'connection_limit', 'pool_timeout', 'supa']
/** Where Debian and Red Hat have the socket. Others have it in /tmp. */
const SOCKET_FOLDER = '/var/run/postgresql'

const FORM = {
  example: 'postgres://user:password@host:5432/database',
  defaultPort: 5432,
  hasSockets: true,
  parameters: [
    ...['name', 'host', 'port', 'user', 'password', 'dbname', 'application_name', 'options'],
    ...['sslmode', 'ssl', 'channel_binding', ...TLS_PARAMETERS, ...Object.keys(LIBPQ_FILES)],
    ...WITHOUT_EFFECT,
  ],
}

/**
 * The errors that waiting does not mend, with their remedies. A pattern gets the error's code and its message. Poolers
 * and `pg` give many errors one code, or none.
 */
const PERMANENT_ERRORS: readonly (readonly [RegExp, string])[] = [
  [
    /^25006/,
    'Name the primary server in the URL, not a standby, and check whether its provider has made it read-only.',
  ],
  [
    /^28P01|authentication failed|wrong password|user not found|no such user/i,
    'Check the user and password in the URL.',
  ],
  [/client password must be/, 'Put the password into the URL, or into PGPASSWORD.'],
  [/^28000|(SSL|TLS)( connection is)? required/, 'Check the user, pg_hba.conf, and whether the server expects ?tls.'],
  [/^3D000|no such database/, 'Create the database, or name another one in the URL.'],
  [/unsupported startup parameter/, 'This pooler takes no `options`. Remove them from the URL.'],
  [/^(0A|22|3F|42)\w{3} /, "Look at PostgreSQL's log."],
  [
    /does not support SSL/,
    'Turn TLS on in PostgreSQL, and name a private issuer with sslrootcert=FILE. If you trust the network, write sslmode=disable.',
  ],
  [/error establishing an SSL/, 'Check the port: what answers there is no PostgreSQL.'],
  [
    /^ERR_TLS_CERT_ALTNAME/,
    "Use a host name that the server's certificate contains, and name a private issuer with sslrootcert=FILE. To encrypt without this check, write sslmode=no-verify.",
  ],
  [/^ERR_O?SSL/, 'Check the files `cert` and `key`, and whether the server wants a client certificate.'],
  [
    /^\w*(CERT|SIGNATURE)/,
    "Check the server's certificate. If your provider has its own CA, download that certificate, and add sslrootcert=FILE to the URL. To encrypt without this check, write sslmode=no-verify.",
  ],
  [/^EACCES .* \//, 'Let this user use the socket.'],
]

/**
 * These errors may mean a wrong URL. But a private network may also come up only after the server, so they do not stop
 * a start.
 */
const UNREACHED: typeof PERMANENT_ERRORS = [
  [/^ENOTFOUND/, "Check the host's name. A provider's internal names work only within its network."],
  [
    /^(ENETUNREACH|EADDRNOTAVAIL|EAFNOSUPPORT) .* [\da-f]*:[\da-f]*:/,
    "This machine has no IPv6. Use the URL of the provider's pooler.",
  ],
]

/** Does not connect yet. `kept` connections stay open between requests. */
export async function postgresAt(text: string, kept: number) {
  const { hosts, parameters, path, name, ...login } = parseStoreUrl(text, FORM)
  if (hosts.length > 1) throw badStoreUrl('has several hosts, but only the primary server can write', FORM)
  const at = hostOf(hosts[0], parameters)
  const user = parameters.get('user') ?? login.user
  const database = parameters.get('dbname') || path || user
  if (!database) throw badStoreUrl('names no database', FORM)
  // Errors name the database, and this may be a password.
  if (/[&;\s]\w+=/.test(database)) throw badStoreUrl('has parameters without a ? before them', FORM)
  const binding = parameters.get('channel_binding') ?? 'disable'
  if (!['require', 'prefer', 'disable'].includes(binding))
    throw badStoreUrl('needs a channel_binding of require, prefer or disable', FORM)
  const wanted = await tlsOf(parameters)
  // PostgreSQL speaks no TLS on a Unix socket.
  const tls = at.host.startsWith('/') ? undefined : wanted
  const pg = await loadPg()
  // pg takes what is missing here from variables such as PGPASSWORD.
  const config = {
    ...at,
    user,
    password: parameters.get('password') ?? login.password,
    database,
    fallback_application_name: 'tickmesh',
    application_name: parameters.get('application_name') ?? undefined,
    options: parameters.get('options') ?? undefined,
    enableChannelBinding: tls !== undefined && binding !== 'disable',
  }
  const connections = new PostgresConnections(pg, config, tls, binding === 'require', kept)
  return { pg, connections, at, name, parameters, tls }
}

/** As in libpq, parameters win, and no host means the Unix socket. */
function hostOf(named: StoreHost, parameters: URLSearchParams): StoreHost {
  const usual = () => process.env.PGHOST || (existsSync(SOCKET_FOLDER) ? SOCKET_FOLDER : '/tmp')
  const given = parameters.get('host') || named.host || usual()
  const [, host = given, digits = parameters.get('port')] = /^(\/.*)\/\.s\.PGSQL\.(\d+)$/.exec(given) ?? []
  const port = digits === null ? named.port : Number(digits)
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throw badStoreUrl('has no valid host and port', FORM)
  return { host, port }
}

/**
 * Unlike in libpq, `require` checks the certificate, and so does the default, `prefer`, outside of private networks.
 * Within them, providers sign their certificates themselves, or offer no TLS.
 */
async function tlsOf(given: URLSearchParams): Promise<PostgresTls | undefined> {
  const parameters = new URLSearchParams(given)
  for (const [theirs, ours] of Object.entries(LIBPQ_FILES)) {
    const path = given.get(theirs)
    if (path === null) continue
    if (given.has(ours)) throw badStoreUrl(`has both ${theirs} and ${ours}, which mean the same`, FORM)
    if (theirs === 'sslrootcert' && path === 'system') parameters.append('tls', '')
    else parameters.set(ours, path)
  }
  for (const value of given.getAll('ssl')) parameters.append('tls', value)
  if (given.get('channel_binding') === 'require') parameters.append('tls', '')
  const files = await storeTlsOf(parameters)
  const mode = parameters.get('sslmode') ?? (files === undefined ? modeOfVariable() : 'require')
  if (['require', 'verify-ca', 'verify-full'].includes(mode)) return { ...files, mode: 'verify' }
  if (mode === 'no-verify' && files?.ca === undefined) return { ...files, mode }
  if (files === undefined && mode === 'prefer') return { mode }
  if (files === undefined && mode === 'disable') return undefined
  throw badStoreUrl(
    'needs an sslmode of require, verify-ca or verify-full, no-verify without an issuer, or prefer or disable without TLS parameters',
    FORM,
  )
}

/** Reads PGSSLMODE as `pg` does, for which `prefer` checks the certificate. */
function modeOfVariable(): string {
  const { PGSSLMODE = '' } = process.env
  if (/^(?:prefer|require|verify-ca|verify-full)$/.test(PGSSLMODE)) return 'require'
  return /^(?:disable|no-verify)$/.test(PGSSLMODE) ? PGSSLMODE : 'prefer'
}

/** Returns the code of an error that the server has sent. Errors of the network have no severity. */
export function sqlStateOf(error: unknown): string | undefined {
  return error instanceof Error && 'severity' in error && 'code' in error ? String(error.code) : undefined
}

function remedyIn(known: typeof PERMANENT_ERRORS, error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined
  const said = `${'code' in error ? error.code : ''} ${error.message}`
  return known.find(([form]) => form.test(said))?.[1]
}

/** Whether a request fails until someone changes a setting. */
export function isPermanentError(error: unknown): boolean {
  return error instanceof NetError || remedyIn(PERMANENT_ERRORS, error) !== undefined
}

/** `grant` is the remedy for missing rights. */
export function postgresProblem(at: StoreHost, error: unknown, signal: AbortSignal, grant: string): NetError {
  if (error instanceof NetError) return error
  const state = sqlStateOf(error)
  const remedy = state === '42501' ? grant : remedyIn([...PERMANENT_ERRORS, ...UNREACHED], error)
  if (state === undefined || !(error instanceof Error))
    return connectionError(at, error, signal, remedy ?? 'Check that PostgreSQL runs at this address.')
  const problem = `PostgreSQL at ${formatHost(at)} refused: ${error.message} (${state}).`
  return new NetError('CONNECT_FAILED', problem, remedy ?? "Look at PostgreSQL's log.")
}
