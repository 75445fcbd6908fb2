/** Finds out who a new client is, and refuses a banned client. The order: ticket, login or guest, `authenticate`. */
import { NetError } from '@tickmesh/shared'
import type { HelloMessage } from '@tickmesh/shared/internal'
import { hashOf } from '#secret-hash'
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import { type AuthRequest, identify, isRefusal } from '../connections/authentication.ts'
import type { Limits } from '../connections/limits.ts'
import type { LobbyCredentials } from '../connections/lobby-credentials.ts'
import type { Ticket } from '../connections/tickets.ts'
import { accountOf } from '../store/account.ts'
import type { AccountResolver, Credentials, Identity } from '../store/account-resolver.ts'
import { hashedAccount, refuseWeakSecret } from '../store/guest-account.ts'
import { randomId } from '../store/random-id.ts'
import type { Bans } from './bans.ts'
import type { HostOptions } from './host-options.ts'

type Options = Pick<HostOptions, 'authenticate' | 'development' | 'loginCheck' | 'saves' | 'timer'> &
  Required<Pick<HostOptions, 'entropy' | 'log'>>

/** A client waits for the database for this share of `limits.handshakeMs`, so that the refusal can name the cause. */
const WAIT_SHARE = 0.8
/** Quick match waits 5 s for a room's seats. */
const PREVIEW_MS = 1_500

export class ClientAuthenticator {
  readonly #bans: Bans
  readonly #options: Options
  readonly #waitMs: number
  readonly #accountResolver: AccountResolver | undefined
  /** Keeps a join secret that is shown again from leading to the same guest. */
  #newGuests = 0

  constructor(bans: Bans, { handshakeMs }: Limits, options: Options) {
    const { authenticate, loginCheck, saves } = options
    this.#bans = bans
    this.#options = options
    this.#waitMs = handshakeMs * WAIT_SHARE
    if (authenticate === undefined || loginCheck !== undefined)
      this.#accountResolver = saves?.identities({ ...options, hashOf })
  }

  /** False if a client without a ticket may enter at once, as a guest. */
  get isNeeded(): boolean {
    return this.#options.authenticate !== undefined || this.#accountResolver !== undefined || this.#bans.areUnknown
  }

  /**
   * Recognizes a client without an account by its guest secret. That guest is also its identity, unless it has one.
   * A client with an empty secret gets a new one, made from its random join secret.
   */
  withGuest(grant: AdmissionGrant, { guest, joinSecret }: Pick<HelloMessage, 'guest' | 'joinSecret'>): AdmissionGrant {
    const secret =
      guest === '' && joinSecret ? hashedAccount(hashOf, 'join', `${++this.#newGuests} ${joinSecret}`) : guest
    if (!secret || accountOf(grant.identity)) return grant
    refuseWeakSecret(secret, this.#options.development)
    const id = hashedAccount(hashOf, 'guest', secret)
    return { ...grant, identity: grant.identity ?? { id, isGuest: true }, localGuest: { id, secret } }
  }

  /** The same for a client of the lobby, whose tickets then name its guest. */
  withLobbyGuest(grant: AdmissionGrant, { guest }: Credentials): AdmissionGrant {
    if (grant.identity !== undefined || guest === undefined) return grant
    const secret = guest || randomId(this.#options.entropy)
    return { ...this.withGuest(grant, { guest: secret }), guest: secret }
  }

  /** Rejects with a NetError for the client. The hook gets `request`, so it never sees the guest secret. */
  async run(shown: Credentials, request: AuthRequest, signal: AbortSignal, ticket?: Ticket): Promise<AdmissionGrant> {
    const { authenticate, log, timer } = this.#options
    const identities = this.#accountResolver
    const patience = { timer, signal, untilMs: timer.nowMs() + this.#waitMs }
    if (this.#bans.areUnknown) await this.#bans.stored?.whenRead(patience)
    this.#bans.refuse(request.address)
    const { room } = request
    // A ticket of the lobby or of a travel only reserves a seat: the hook has not seen this room yet.
    const needsHook = ticket?.needsCheck === true && authenticate !== undefined
    if (ticket !== undefined && !needsHook && (ticket.identity !== undefined || identities === undefined)) {
      if (identities !== undefined) await identities.checkTicket(ticket.identity, patience)
      this.#bans.refuse(ticket.identity)
      return { room, ticket, identity: ticket.identity }
    }
    const known = identities && (await identities.identify(shown, patience))
    if (known !== undefined) refuseIfLoggedOut(known.identity, ticket)
    const asked = {
      ...request,
      ...(known && { identity: known.identity }),
      ...(needsHook && { ticketIdentity: ticket.identity }),
    }
    const identity = authenticate === undefined ? known?.identity : await identify(authenticate, asked, signal, log)
    this.#bans.refuse(identity)
    const grant = { ...known, room, identity, ...(ticket && { ticket }) }
    if (room !== '' || authenticate === undefined) return grant
    const { auth, address } = request
    return { ...grant, credentials: { auth, address, ...(known && { identity: known.identity }) } }
  }

  /**
   * Rejects if the hook would refuse a player of the lobby for this room. It admits no player: the join is checked again.
   * So a hook that fails or is slow leaves the decision to the join.
   */
  async preview(room: string, credentials: LobbyCredentials, ticketIdentity: unknown): Promise<void> {
    const { authenticate, log, timer } = this.#options
    if (authenticate === undefined) return
    const limit = new AbortController()
    // Between shards, a missing token becomes null.
    const auth = credentials.auth ?? undefined
    const request = { ...credentials, auth, options: undefined, spectate: false, ticketIdentity }
    const errorFor = (room: string): Promise<unknown> =>
      identify(authenticate, { ...request, room }, limit.signal, log).then(
        () => undefined,
        (error: unknown) => error,
      )
    const verdict = errorFor(room).then(async (error) => {
      if (!isRefusal(error) || limit.signal.aborted) return undefined
      // If the lobby is refused, too, the token has expired since. The client joins with a fresh one.
      return (await errorFor('')) === undefined ? error : undefined
    })
    const refusal = await new Promise((resolve) => {
      const cancel = timer.wakeAt(timer.nowMs() + PREVIEW_MS, () => {
        limit.abort()
        resolve(undefined)
      })
      void verdict.then(resolve).then(cancel)
    })
    if (refusal !== undefined) throw refusal
  }
}

/** The guest that a client shows, before any check. */
export function guestIdOf({ guest }: Credentials): string | undefined {
  return guest ? hashedAccount(hashOf, 'guest', guest) : undefined
}

/** A client that leaves out its token must not play on as a guest in the seat of its login. */
function refuseIfLoggedOut({ isGuest }: Identity, ticket: Ticket | undefined): void {
  const holder: Partial<Identity> = ticket?.identity ?? {}
  if (!isGuest || holder.isGuest !== false) return
  throw new NetError(
    'UNAUTHENTICATED',
    'this seat is reserved for a player who has logged in.',
    'Log in, and join again.',
  )
}
