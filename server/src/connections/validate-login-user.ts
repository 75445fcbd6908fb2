/** What all kinds of providers ask of a user, and how they refuse a user. */
import { NetError } from '@tickmesh/shared'
import type { Log } from '../log/log-line.ts'
import { isStorableName } from '../store/account.ts'

/** An identity must fit into a ticket of the lobby. */
const MAX_CLAIMS_BYTES = 800

/** Undefined if it is no valid id. Many backends give a user's number, although the standard asks for a text. */
export function subjectOf(id: unknown): string | undefined {
  const subject = Number.isSafeInteger(id) ? String(id) : id
  return typeof subject === 'string' && isStorableName(subject) ? subject : undefined
}

export function fittingClaims(claims: Readonly<Record<string, unknown>>, log: Log): Record<string, unknown> {
  let chosen = {}
  for (const [name, value] of Object.entries(claims)) {
    const more = { ...chosen, [name]: value }
    const message = `an identity lacks the claim "${name}", because its claims may have only ${MAX_CLAIMS_BYTES} bytes.`
    if (Buffer.byteLength(JSON.stringify(more)) <= MAX_CLAIMS_BYTES) chosen = more
    else log({ level: 'warn', event: 'login-claim-too-large', message })
  }
  return chosen
}

export function badLogin(problem: string): NetError {
  return new NetError('UNAUTHENTICATED', `your login ${problem}.`, 'Log in again.')
}

export function providerUnavailable(): NetError {
  return new NetError('NOT_READY', 'the service that checks logins does not answer.', 'Try again in a moment.')
}
