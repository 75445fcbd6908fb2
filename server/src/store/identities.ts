/** Finds the account of a client: that of its login, or else the hash of its guest secret. */

import { NetError } from '@tickmesh/shared'
import { accountOf } from './account.ts'
import { drawId } from './draw-id.ts'
import { type Patience, requestPatiently } from './patient-request.ts'
import type { Store } from './store-api.ts'

/** `player.identity` on a server with a database, unless `authenticate` or a ticket of your own gives another one. */
export interface Identity {
  /** The account. It stays the same when a guest logs in for the first time. */
  readonly id: string
  readonly isGuest: boolean
  /** For a login: the claims of its token that the option `logins.claims` names. */
  readonly claims?: Readonly<Record<string, unknown>>
}

export interface Login {
  readonly issuer: string
  readonly subject: string
  readonly claims: Readonly<Record<string, unknown>>
}

export interface LoginCheck {
  readonly allowsGuests: boolean
  /** Rejects with a NetError that the client may see. */
  verify(token: string): Promise<Login>
}

export interface IdentityParts {
  readonly hashOf: (secret: string) => Uint8Array
  /** Returns 32 unpredictable random bits. */
  readonly entropy: () => number
  readonly loginCheck?: LoginCheck | undefined
  readonly development?: boolean
}

export interface Credentials {
  readonly auth?: string | undefined
  readonly guest?: string | undefined
}

interface Identified {
  readonly identity: Identity
  /** The secret that the client keeps from now on. Undefined if it knows nothing of guests. */
  readonly guest: string | undefined
}

const ACCOUNT_BYTES = 16
const MIN_SECRET_LENGTH = 16

export class Identities {
  readonly #database: Store
  readonly #parts: IdentityParts

  constructor(database: Store, parts: IdentityParts) {
    this.#database = database
    this.#parts = parts
  }

  async identify({ auth, guest }: Credentials, patience: Patience): Promise<Identified> {
    const { loginCheck, development } = this.#parts
    if (guest && guest.length < MIN_SECRET_LENGTH && development !== true)
      throw refusal('the guest secret is easy to guess.', `Use at least ${MIN_SECRET_LENGTH} random characters.`)
    if (loginCheck !== undefined && auth) return this.#logIn(await loginCheck.verify(auth), guest, patience)
    if (loginCheck?.allowsGuests === false) throw refusal('this game has no guests.', 'Log in, and join again.')
    if (guest === undefined) throw refusal('this page is too old to have an account.', 'Reload the page.')
    const isValid = guest !== '' && !(await this.#isAdopted(this.#accountOf('guest', guest), patience))
    const secret = isValid ? guest : drawId(this.#parts.entropy)
    return { identity: { id: this.#accountOf('guest', secret), isGuest: true }, guest: secret }
  }

  /** A guest's open lobby still gets tickets after a login has adopted its account. They must not open that account. */
  async checkTicket(identity: unknown, patience: Patience): Promise<void> {
    const isGuest = typeof identity === 'object' && identity !== null && 'isGuest' in identity && identity.isGuest
    if (isGuest === true && (await this.#isAdopted(accountOf(identity) ?? '', patience)))
      throw new NetError(
        'TICKET_INVALID',
        'this ticket is for a guest who has logged in since.',
        'Open the lobby again.',
      )
  }

  async #logIn(
    { issuer, subject, claims }: Login,
    secret: string | undefined,
    patience: Patience,
  ): Promise<Identified> {
    const guest = secret ? this.#accountOf('guest', secret) : null
    const fresh = this.#accountOf('login', JSON.stringify([issuer, subject]))
    const id = await requestPatiently(this.#database, 'logIn', { issuer, subject, guest, fresh }, patience)
    return { identity: { id, isGuest: false, claims }, guest: id === guest ? drawId(this.#parts.entropy) : secret }
  }

  #isAdopted(account: string, patience: Patience): Promise<boolean> {
    return requestPatiently(this.#database, 'isAdopted', { account }, patience)
  }

  /** Because of `kind`, no guest secret gives the account that was made for a login. */
  #accountOf(kind: 'guest' | 'login', text: string): string {
    const hash = this.#parts.hashOf(`${kind} ${text}`).subarray(-ACCOUNT_BYTES)
    return Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('')
  }
}

function refusal(problem: string, remedy: string): NetError {
  return new NetError('UNAUTHENTICATED', problem, remedy)
}
