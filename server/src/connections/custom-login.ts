/** Calls a provider's `verify`, and tells a bad token from a function that fails. No error or log line quotes the token. */

import { NetError } from '@tickmesh/shared'
import pTimeout from 'p-timeout'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import { TELLABLE } from './authentication.ts'
import { badOption } from './login-keys.ts'
import type { OwnProvider, User } from './login-options.ts'
import { badLogin, providerUnavailable, subjectOf } from './validate-login-user.ts'

/** The rest of `limits.handshakeMs` is for the database, and for a refusal that names the cause. */
const TIME_SHARE = 0.7
const ONLY_FOR_JWT = ['audience', 'audienceClaim', 'jwksUrl', 'secret', 'publicKey', 'algorithms', 'claims']

/** Throws BAD_ARGUMENT. */
export function customLoginCheck(
  provider: OwnProvider,
  log: Log,
  handshakeMs: number,
): (token: string) => Promise<User> {
  const { issuer } = provider
  const unused = ONLY_FOR_JWT.find((name) => name in provider)
  if (typeof provider.verify !== 'function') throw badOption('has a verify that is no function.', 'Pass one.')
  if (unused !== undefined) throw badOption(`has verify, so ${unused} has no effect.`, 'Remove one of the two.')
  if (issuer.includes(':'))
    throw badOption(
      `has verify, and a colon in "${issuer}".`,
      `Choose a short name. If that issuer has users, add storedAs: '${issuer}'.`,
    )
  const limitMs = Math.round(handshakeMs * TIME_SHARE)
  const late = `it took longer than ${limitMs} ms. Answer sooner, or raise limits.handshakeMs.`

  return async (token) => {
    const abort = new AbortController()
    const fallback = (): never => {
      abort.abort(new Error(late))
      throw abort.signal.reason
    }
    const hidden = (text: string): string => text.replaceAll(token, '[auth]')
    try {
      const verified = Promise.resolve(provider.verify(token, abort.signal))
      const user = await pTimeout(verified, { milliseconds: limitMs, fallback })
      if (!user) throw badLogin('is not valid')
      if (subjectOf(user.subject) === undefined)
        throw new Error('its result has no subject of 1 to 200 characters. Return { subject: theUsersId }.')
      // An identity must be plain data.
      return { ...user, claims: JSON.parse(JSON.stringify(user.claims ?? {})) }
    } catch (error) {
      if (error instanceof NetError && TELLABLE.has(error.code)) throw new NetError(error.code, hidden(error.text), '')
      const problem = `logins.verify of "${issuer}" failed, so a player must try again. For a bad token, return nothing. The cause`
      const line = failureLine('login-verify-failed', problem, error, {})
      log({ ...line, message: hidden(line.message), stack: hidden(line.stack ?? '') })
      throw providerUnavailable()
    }
  }
}
