/** Hands each token to exactly one provider. Tokens are never tried in turn, because a provider may send them to its servers. */
import { decodeJwt } from 'jose'
import type { Log } from '../log/log-line.ts'
import { isStorableName } from '../store/account.ts'
import type { LoginCheck } from '../store/account-resolver.ts'
import { NOTED } from '../store/store-api.ts'
import { customLoginCheck } from './custom-login.ts'
import { DEFAULT_LIMITS, type Limits } from './limits.ts'
import { type ReadIssuers, withKnownIssuers } from './login-issuer-change-check.ts'
import { jwtCheckOf, spellingsOf } from './login-jwt.ts'
import { badOption } from './login-keys.ts'
import type { LoginProvider } from './login-options.ts'
import { badLogin, fittingClaims } from './validate-login-user.ts'

type Logins = LoginProvider | readonly LoginProvider[]

const FORMS = 'Write { issuer, audience } or { issuer, verify }, or a list of these.'

/** Checks the option before the database is opened. Both steps throw BAD_ARGUMENT. */
export function setUpLogins(logins: Logins, log: Log, { handshakeMs }: Limits) {
  const check = loginCheckOf(logins, log, handshakeMs)
  return (read: ReadIssuers) => withKnownIssuers(check, [logins].flat(), read, log)
}

/** Throws BAD_ARGUMENT. */
export function loginCheckOf(logins: Logins, log: Log, handshakeMs = DEFAULT_LIMITS.handshakeMs): LoginCheck {
  const providers = [logins].flat()
  checkNames(providers)
  const routes = providers.map((provider) => ({
    storedAs: provider.storedAs ?? provider.issuer,
    ...('verify' in provider
      ? { prefix: `${provider.issuer}:`, spellings: [], check: customLoginCheck(provider, log, handshakeMs) }
      : { prefix: '', spellings: spellingsOf(provider.issuer), check: jwtCheckOf(provider, log) }),
  }))
  const expected = routes.map(({ prefix, spellings }) =>
    prefix ? `"${prefix}" before it` : `"iss": "${spellings[0]}"`,
  )
  const message = `a token fits no provider of the option logins. It needs ${expected.join(', or ')}.`
  return {
    allowsGuests: providers.every(({ guests = true }) => guests),
    async verify(auth) {
      // A JSON Web Token has no colon. So a function's name wins over the issuer of the token behind it.
      const iss = auth.includes(':') ? undefined : claimedIssuer(auth)
      const named = routes.find(({ prefix, spellings }) =>
        prefix ? auth.startsWith(prefix) : spellings.some((one) => one === iss),
      )
      const route = routes.length === 1 ? routes[0] : named
      if (route === undefined) {
        log({ level: 'warn', event: 'login-misfit', message })
        throw badLogin('is from no provider that this server knows')
      }
      const token = auth.slice(named?.prefix.length)
      if (token === '') throw badLogin('is empty')
      const { subject, claims = {}, isAnonymous = false } = await route.check(token)
      return { issuer: route.storedAs, subject: String(subject), claims: fittingClaims(claims, log), isAnonymous }
    },
  }
}

/** An account belongs to an issuer and a subject. So providers with one name could open each other's accounts. */
function checkNames(providers: readonly LoginProvider[]): void {
  if (providers.length === 0) throw badOption('is an empty list.', FORMS)
  const taken = new Set<string>()
  for (const provider of providers) {
    const { issuer, storedAs = issuer } = provider ?? {}
    for (const [name, value] of Object.entries({ 'an issuer': issuer, 'a storedAs': storedAs }))
      if (typeof value !== 'string' || !isStorableName(value))
        throw badOption(`needs ${name} of 1 to 200 characters.`, FORMS)
    for (const name of new Set([...spellingsOf(issuer), storedAs, NOTED + storedAs])) {
      if (taken.has(name)) throw badOption(`has two providers for "${name}".`, 'Keep one. Its audience may be a list.')
      taken.add(name)
    }
  }
}

/** Not verified yet. It only chooses the provider, which then verifies it. */
function claimedIssuer(token: string): string | undefined {
  try {
    return decodeJwt(token).iss
  } catch {
    return undefined
  }
}
