/** Finds the account of a client: that of its login, or else the hash of its guest secret. */

import { NetError } from '@tickmesh/shared'
import { accountOf } from './account.ts'
import { hashedAccount, refuseWeakSecret } from './guest-account.ts'
import { randomId } from './random-id.ts'
import { type RetryOptions, requestWithRetry } from './retry-request.ts'
import type { Store } from './store-api.ts'

/** `player.identity`, unless `authenticate` or a ticket of your own gives another identity. */
export interface Identity {
  /** The account. It stays the same when a guest logs in for the first time. */
  readonly id: string
  readonly isGuest: boolean
  /** With a token: the claims that the option `logins.claims` names, or that `logins.verify` returns. */
  readonly claims?: Readonly<Record<string, unknown>>
  /** Set only for a provider's anonymous user whose account an earlier Tickmesh release saved as a login. */
  readonly hasLogin?: true
}

export interface Login {
  readonly issuer: string
  readonly subject: string
  readonly claims: Readonly<Record<string, unknown>>
  readonly isAnonymous?: boolean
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
  /** @internal `isGuest` is false for a ticket, whose identity any backend may have written. */
  readonly onVisit?: ((account: string, isGuest: boolean) => void) | undefined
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

export class AccountResolver {
  readonly #database: Store
  readonly #parts: IdentityParts

  constructor(database: Store, parts: IdentityParts) {
    this.#database = database
    this.#parts = parts
  }

  async identify({ auth, guest }: Credentials, patience: RetryOptions): Promise<Identified> {
    const { loginCheck, development } = this.#parts
    refuseWeakSecret(guest, development)
    const login = loginCheck !== undefined && auth ? await loginCheck.verify(auth) : undefined
    if (login?.isAnonymous) return this.#enterAnonymously(login, guest, patience)
    if (login !== undefined) return this.#logIn(login, guest, patience)
    if (loginCheck?.allowsGuests === false) throw noGuests()
    if (guest === undefined) throw refusal('this client is too old to have an account.', 'Reload the page.')
    const secret = await this.#validSecret(guest, patience)
    const id = this.#accountOf('guest', secret)
    this.#parts.onVisit?.(id, true)
    return { identity: { id, isGuest: true }, guest: secret }
  }

  /**
   * A guest's open lobby still gets tickets after a login has adopted its account. These tickets must not open that
   * account.
   */
  async checkTicket(identity: unknown, patience: RetryOptions): Promise<void> {
    const { isGuest, hasLogin }: Partial<Identity> = identity ?? {}
    if (isGuest === true && hasLogin !== true && (await this.#isAdopted(accountOf(identity) ?? '', patience)))
      throw new NetError(
        'TICKET_INVALID',
        'this ticket is for a guest who has logged in since.',
        'Open the lobby again.',
      )
    if (isGuest === true) this.#parts.onVisit?.(accountOf(identity) ?? '', false)
  }

  async #logIn(login: Login, secret: string | undefined, patience: RetryOptions): Promise<Identified> {
    const guest = secret ? this.#accountOf('guest', secret) : null
    const id = await this.#accountFor(login, guest, patience)
    const identity = { id, isGuest: false, claims: login.claims }
    return { identity, guest: id === guest ? randomId(this.#parts.entropy) : secret }
  }

  /** The client keeps its secret, so that a login of any provider can still adopt the guest. */
  async #enterAnonymously(login: Login, shown: string | undefined, patience: RetryOptions): Promise<Identified> {
    const allowsGuests = this.#parts.loginCheck?.allowsGuests
    const secret = allowsGuests ? await this.#validSecret(shown ?? '', patience) : shown
    const guest = allowsGuests && secret ? this.#accountOf('guest', secret) : null
    const id = await this.#accountFor(login, guest, patience)
    // No login has adopted the guest of a valid secret, so that question would only cost a round trip.
    const hasLogin = id !== guest && (await this.#isAdopted(id, patience))
    if (!allowsGuests && !hasLogin) throw noGuests()
    const identity = { id, isGuest: true, claims: login.claims, ...(hasLogin && { hasLogin }) }
    return { identity, guest: shown === undefined ? undefined : secret }
  }

  #accountFor(
    { issuer, subject, isAnonymous = false }: Login,
    guest: string | null,
    patience: RetryOptions,
  ): Promise<string> {
    const fresh = this.#accountOf('login', JSON.stringify([issuer, subject]))
    return requestWithRetry(this.#database, 'logIn', { issuer, subject, guest, fresh, isAnonymous }, patience)
  }

  async #validSecret(shown: string, patience: RetryOptions): Promise<string> {
    const isValid = shown !== '' && !(await this.#isAdopted(this.#accountOf('guest', shown), patience))
    return isValid ? shown : randomId(this.#parts.entropy)
  }

  #isAdopted(account: string, patience: RetryOptions): Promise<boolean> {
    return requestWithRetry(this.#database, 'isAdopted', { account }, patience)
  }

  #accountOf(kind: 'guest' | 'login', text: string): string {
    return hashedAccount(this.#parts.hashOf, kind, text)
  }
}

function noGuests(): NetError {
  return refusal('this game has no guests.', 'Log in, and join again.')
}

function refusal(problem: string, remedy: string): NetError {
  return new NetError('UNAUTHENTICATED', problem, remedy)
}
