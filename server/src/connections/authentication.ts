/** Calls the game's `authenticate` hook. The client's credential never gets into the log or into an error message. */
import { NetError } from '@tickmesh/shared'
import { assertPlain } from '@tickmesh/shared/internal'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log, LogLine } from '../log/log-line.ts'
import type { Identity } from '../store/account-resolver.ts'

/** What the `authenticate` hook learns about a client that wants to enter. */
export interface AuthRequest {
  /** The unverified credential that the client passed to `join`, such as a session id. */
  readonly auth: string | undefined
  /** The room that the client wants to join. Empty if it opens the lobby. */
  readonly room: string
  /** Plain data from the client. Not checked yet. Undefined in the lobby, also when quick match asks for a room. */
  readonly options: unknown
  /**
   * The client's address, such as `203.0.113.7`. An IPv6 address is given as its network, such as `2001:db8:1:2::/64`.
   * Empty or `unknown` if there is none.
   */
  readonly address: string
  /** True if the client wants to watch, not to play. */
  readonly spectate: boolean
  /** Only with the option `logins`: the guest or the login that the server has verified. */
  readonly identity?: Identity
  /**
   * Only if the client has a ticket of the lobby or of a travel: the identity that it had there, which the server has
   * verified. Use it if an `auth` token works only once, and still check `room`.
   */
  readonly ticketIdentity?: unknown
}

/**
 * Identifies a client. Return plain data, which your server code gets as `player.identity`. To refuse the client,
 * return false, null or undefined, or throw `new NetError('UNAUTHENTICATED', why, remedy)`, whose text is sent to the
 * client. `signal` aborts when the client disconnects or the check takes longer than `limits.handshakeMs`.
 *
 * The account's id is the result itself, or its `id`. Without one, kicks follow the client's guest secret, and a client
 * gets its seat back only with that secret and an equal identity.
 */
export type Authenticate = (request: AuthRequest, signal: AbortSignal) => unknown

/** Aborts the check of a client that took too long. Its name is that of every aborted request. */
export class AuthTimeout extends Error {
  override readonly name = 'AbortError'
  readonly limitMs: number

  constructor(limitMs: number) {
    super(`the check took longer than ${limitMs} ms.`)
    this.limitMs = limitMs
  }
}

/** Errors of the hook with these codes are sent to the client. Others are only logged, and the client gets INTERNAL. */
export const TELLABLE = new Set(['UNAUTHENTICATED', 'JOIN_REFUSED'])

export function isRefusal(error: unknown): error is NetError {
  return error instanceof NetError && TELLABLE.has(error.code)
}

/** Returns the identity. Throws a NetError, which is sent to the client. */
export async function identify(
  authenticate: Authenticate,
  request: AuthRequest,
  signal: AbortSignal,
  log: Log,
): Promise<unknown> {
  const { auth } = request
  /** Errors of identity libraries often quote the credential. */
  const withoutAuth = (text: string): string => (auth ? text.replaceAll(auth, '[auth]') : text)
  let identity: unknown
  const onAbort = (): void => {
    if (signal.reason instanceof AuthTimeout) log(tooSlow(signal.reason))
  }
  signal.addEventListener('abort', onAbort, { once: true })
  try {
    identity = await authenticate(request, signal)
    if (identity !== undefined) assertPlain(identity, 'the identity')
  } catch (error) {
    if (isRefusal(error)) throw new NetError(error.code, withoutAuth(error.text), '')
    if (!signal.aborted) {
      const problem =
        'the authenticate hook threw an error, so a client was refused. Fix the hook, or return false to refuse a client on purpose. The cause'
      const line = failureLine('authenticate-failed', problem, error, {})
      log({ ...line, message: withoutAuth(line.message), stack: withoutAuth(line.stack ?? '') })
    }
    throw new NetError(
      'INTERNAL',
      'an internal error prevented the server from checking who you are.',
      'Try again later.',
    )
  } finally {
    signal.removeEventListener('abort', onAbort)
  }
  if (identity === false || identity === null || identity === undefined) {
    throw new NetError(
      'UNAUTHENTICATED',
      `the server does not accept your credentials${request.room && ` for the room "${request.room}"`}.`,
      'Sign in again, or choose another room.',
    )
  }
  return identity
}

function tooSlow({ limitMs }: AuthTimeout): LogLine {
  const message = `the authenticate hook took longer than ${limitMs} ms, so a client was refused. Answer sooner, or raise the option limits.handshakeMs.`
  return { level: 'error', event: 'authenticate-slow', code: 'HANDSHAKE_TIMEOUT', message }
}
