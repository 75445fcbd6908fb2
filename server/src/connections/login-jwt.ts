/** Verifies logins that are JSON Web Tokens. No refusal or log line quotes a token. */
import { NetError } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import { errors, type JWTPayload, jwtVerify } from 'jose'
import type { Log } from '../log/log-line.ts'
import { isStorableName } from '../store/account.ts'
import { badOption, loginKeys } from './login-keys.ts'
import type { JwtProvider, User } from './login-options.ts'
import { badLogin, subjectOf } from './validate-login-user.ts'

/** The clocks of issuer and server may differ by this much. */
const TOLERANCE_S = 30
const GOOGLE = ['https://accounts.google.com', 'accounts.google.com']

/** What the tokens of an issuer may have as `iss`. */
export function spellingsOf(issuer: string): readonly string[] {
  return GOOGLE.includes(issuer) ? GOOGLE : [issuer]
}

/** Throws BAD_ARGUMENT. */
export function jwtCheckOf(provider: JwtProvider, log: Log): (token: string) => Promise<User> {
  const { issuer, audienceClaim = 'aud', claims = ['sub', 'name'], anonymousAsGuests = true } = provider
  const audiences: unknown[] = [provider.audience].flat()
  if (audiences.length === 0 || !audiences.every((name) => typeof name === 'string' && isStorableName(name)))
    throw badOption(
      'needs an audience of 1 to 200 characters.',
      'Without it, tokens for other sites would let players in.',
    )
  const { key, algorithms } = loginKeys(provider, log)
  const checks = { algorithms, requiredClaims: ['exp'], clockTolerance: TOLERANCE_S }
  /** The signature is right, so the mistake is probably in the options. */
  const misfit = (problem: string, name: string, value: unknown, remedy: string): NetError => {
    const has = value === undefined ? `no "${name}"` : `${JSON.stringify(value)} as "${name}"`
    log({ level: 'warn', event: 'login-misfit', message: `a token with the key of "${issuer}" has ${has}. ${remedy}` })
    return badLogin(value === undefined ? `has no valid "${name}"` : problem)
  }
  return async (token) => {
    const { payload } = await jwtVerify(token, key, checks).catch((error: unknown) => {
      throw error instanceof NetError ? error : badLogin(problemOf(error))
    })
    const { iss, sub, [audienceClaim]: audience } = payload
    if (iss === undefined || !spellingsOf(issuer).includes(iss))
      throw misfit('is from another issuer', 'iss', iss, iss === undefined ? OWN_CHECK : 'Check logins.issuer.')
    if (![audience].flat().some((name) => audiences.includes(name)))
      throw misfit(
        'is for another audience',
        audienceClaim,
        audience,
        audience === undefined ? OTHER_CLAIM : 'Check logins.audience.',
      )
    const subject = subjectOf(sub)
    if (subject === undefined) throw misfit('has no valid "sub"', 'sub', sub, OWN_CHECK)
    const chosen = claims.filter((name) => Object.hasOwn(payload, name)).map((name) => [name, payload[name]])
    return {
      subject,
      claims: Object.fromEntries(chosen),
      isAnonymous: anonymousAsGuests && isAnonymous(payload),
    }
  }
}

const OWN_CHECK = 'Check such tokens with a function of your own: logins.verify.'
const OTHER_CLAIM = 'If another claim names your game, set logins.audienceClaim to it. For Clerk, that is "azp".'

/** Reads the claims of Supabase and Firebase. Firebase may still say "anonymous" after the user has linked an identity. */
function isAnonymous({ is_anonymous, firebase }: JWTPayload): boolean {
  if (!isRecord(firebase)) return is_anonymous === true
  return firebase.sign_in_provider === 'anonymous' && Object.keys(firebase.identities ?? {}).length === 0
}

function problemOf(error: unknown): string {
  if (error instanceof errors.JWTExpired) return 'has expired'
  if (error instanceof errors.JOSEAlgNotAllowed) return 'is signed with an algorithm that this server does not allow'
  if (error instanceof errors.JWSInvalid || error instanceof errors.JWTInvalid) return 'is no signed JSON Web Token'
  if (!(error instanceof errors.JWTClaimValidationFailed)) return 'is not signed with a key that this server knows'
  return error.claim === 'nbf' && error.reason === 'check_failed' ? 'is not valid yet' : `has no valid "${error.claim}"`
}
