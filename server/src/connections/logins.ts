/** Verifies the tokens of logins, which are JSON Web Tokens. No refusal or log line quotes a token. */
import { NetError } from '@tickmesh/shared'
import { errors, type JWTPayload, jwtVerify } from 'jose'
import type { Log } from '../log/log-line.ts'
import { isStorableName } from '../store/account.ts'
import type { LoginCheck } from '../store/identities.ts'
import { badOption, loginKeys } from './login-keys.ts'
import type { LoginOptions } from './login-options.ts'

/** The clocks of issuer and server may differ by this much. */
const TOLERANCE_S = 30
/** An identity must fit into a ticket of the lobby. */
const MAX_CLAIMS_BYTES = 800

/** Throws BAD_ARGUMENT. */
export function loginCheckOf(options: LoginOptions, log: Log): LoginCheck {
  const { issuer, audience, guests = true, claims = ['sub', 'name'] } = options
  for (const [name, value] of Object.entries({ issuer, audience }))
    if (typeof value !== 'string' || !isStorableName(value))
      throw badOption(
        `needs an ${name} of 1 to 200 characters.`,
        'Without it, tokens for other sites would let players in.',
      )
  const { key, algorithms } = loginKeys(options, log)
  const checks = { issuer, audience, algorithms, requiredClaims: ['exp', 'sub'], clockTolerance: TOLERANCE_S }
  return {
    allowsGuests: guests,
    async verify(token) {
      const { payload } = await jwtVerify(token, key, checks).catch((error: unknown) => {
        throw error instanceof NetError ? error : refusal(problemOf(error))
      })
      // Many backends put a user's number there, although the standard asks for a text.
      const subject = Number.isSafeInteger(payload.sub) ? String(payload.sub) : payload.sub
      if (typeof subject !== 'string' || !isStorableName(subject)) throw refusal('has no valid "sub"')
      return { issuer, subject, claims: chosenClaims(payload, claims, log) }
    },
  }
}

function chosenClaims(payload: JWTPayload, names: readonly string[], log: Log): Record<string, unknown> {
  let chosen = {}
  for (const name of names.filter((name) => Object.hasOwn(payload, name))) {
    const more = { ...chosen, [name]: payload[name] }
    const message = `an identity lacks the claim "${name}", because its claims may have only ${MAX_CLAIMS_BYTES} bytes.`
    if (Buffer.byteLength(JSON.stringify(more)) <= MAX_CLAIMS_BYTES) chosen = more
    else log({ level: 'warn', event: 'login-claim-too-large', message })
  }
  return chosen
}

function problemOf(error: unknown): string {
  if (error instanceof errors.JWTExpired) return 'has expired'
  if (error instanceof errors.JOSEAlgNotAllowed) return 'is signed with an algorithm that this server does not allow'
  if (error instanceof errors.JWSInvalid || error instanceof errors.JWTInvalid) return 'is no signed JSON Web Token'
  if (!(error instanceof errors.JWTClaimValidationFailed)) return 'is not signed with a key that this server knows'
  if (error.reason !== 'check_failed') return `has no valid "${error.claim}"`
  if (error.claim === 'nbf') return 'is not valid yet'
  return error.claim === 'iss' ? 'is from another issuer' : 'is for another audience'
}

function refusal(problem: string): NetError {
  return new NetError('UNAUTHENTICATED', `your login ${problem}.`, 'Log in again.')
}
