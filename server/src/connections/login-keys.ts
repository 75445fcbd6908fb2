/** Finds the keys that verify logins. Only the server's options say where they are, never a token. */
import { createPublicKey } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import { createRemoteJWKSet, customFetch, errors, type JWTVerifyGetKey } from 'jose'
import type { Log } from '../log/log-line.ts'
import type { JwtProvider } from './login-options.ts'
import { providerUnavailable } from './validate-login-user.ts'

const WITH_SECRET = ['HS256', 'HS384', 'HS512']
const WITH_PAIR = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519']
const MIN_SECRET_BYTES = 32
/** Discovery and keys together must come within the time of a handshake. */
const FETCH_MS = 3_500
/** After a failure, joins do not cause another request for this long. */
const PAUSE_MS = 1_000

/** Throws BAD_ARGUMENT. */
export function loginKeys(options: JwtProvider, log: Log): { key: JWTVerifyGetKey; algorithms: string[] } {
  const given = ['secret', 'publicKey', 'jwksUrl'].filter((name) => name in options)
  if (given.length > 1) throw badOption(`has ${given.join(' and ')}.`, 'Keep one of them.')
  const fitting = 'secret' in options ? WITH_SECRET : WITH_PAIR
  const { algorithms = fitting } = options
  if (algorithms.length === 0 || algorithms.some((name) => !fitting.includes(name)))
    throw badOption(
      `allows the algorithms [${algorithms}], which do not fit its key.`,
      `Choose from ${fitting.join(', ')}.`,
    )
  const own = ownKey(options)
  return { algorithms: [...algorithms], key: own === undefined ? issuerKeys(options, log) : () => own }
}

/** A key that is named but undefined is an error, because it often comes from a variable that is not set. */
function ownKey(options: JwtProvider) {
  if ('secret' in options) {
    const bytes = new TextEncoder().encode(options.secret)
    if (bytes.length >= MIN_SECRET_BYTES) return bytes
    throw badOption(`has a secret of ${bytes.length} bytes.`, `Use at least ${MIN_SECRET_BYTES} random ones.`)
  }
  try {
    return 'publicKey' in options ? createPublicKey((options.publicKey ?? '').replaceAll('\\n', '\n')) : undefined
  } catch {
    throw badOption('has a publicKey that cannot be read.', 'Pass the text that begins with "-----BEGIN PUBLIC KEY".')
  }
}

function issuerKeys({ issuer, jwksUrl }: JwtProvider, log: Log): JWTVerifyGetKey {
  const first = safeUrl(jwksUrl ?? `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`)
  let pausedUntilMs = 0
  // jose keeps the keys for ten minutes, and asks sooner if a token names an unknown key.
  const keys = createRemoteJWKSet(first, {
    timeoutDuration: FETCH_MS,
    async [customFetch](url, request) {
      if (performance.now() < pausedUntilMs) throw new Error('the last request has just failed.')
      const response = await fetch(url, request)
      return jwksUrl === undefined ? fetch(await keysUrlIn(response, issuer), request) : response
    },
  })
  return (header, token) =>
    keys(header, token).catch((error: unknown) => {
      if (error instanceof errors.JWKSNoMatchingKey || error instanceof errors.JWKSMultipleMatchingKeys) throw error
      if (performance.now() >= pausedUntilMs) {
        pausedUntilMs = performance.now() + PAUSE_MS
        const cause = error instanceof Error ? (error.cause ?? error.message) : error
        const message = `logins are refused, because ${first.origin}${first.pathname} gives no keys: ${cause}`
        log({ level: 'error', event: 'login-keys-failed', message })
      }
      throw providerUnavailable()
    })
}

async function keysUrlIn(response: Response, issuer: string): Promise<URL> {
  const about: unknown = await response.json().catch(() => undefined)
  if (!response.ok || !isRecord(about))
    throw new Error(
      `its answer (status ${response.status}) is no OIDC configuration. Check logins.issuer, or set logins.jwksUrl.`,
    )
  if (about.issuer !== issuer) throw new Error(`it calls itself "${about.issuer}". Set logins.issuer to exactly that.`)
  return safeUrl(String(about.jwks_uri))
}

/** Without TLS, anyone on the way could replace the keys, and then forge logins. */
function safeUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined
  const isLocal = url?.protocol === 'http:' && ['localhost', '127.0.0.1', '[::1]'].includes(url.hostname)
  if (url !== undefined && (isLocal || url.protocol === 'https:')) return url
  throw badOption(`would get its keys from "${text}".`, 'Use an https:// URL, or set `secret` or `publicKey`.')
}

export function badOption(problem: string, remedy: string): NetError {
  return new NetError('BAD_ARGUMENT', `the option logins ${problem}`, remedy)
}
