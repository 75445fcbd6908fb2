/** Finds out who a new client is, and refuses a banned client. The order: ticket, login or guest, `authenticate`. */
import { NetError } from '@tickmesh/shared'
import { hashOf } from '#secret-hash'
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import { type AuthRequest, identify, isRefusal } from '../connections/authentication.ts'
import type { Limits } from '../connections/limits.ts'
import type { LobbyCredentials } from '../connections/lobby-credentials.ts'
import type { Ticket } from '../connections/tickets.ts'
import type { AccountResolver, Credentials, Identity } from '../store/account-resolver.ts'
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

  constructor(bans: Bans, { handshakeMs }: Limits, options: Options) {
    const { authenticate, loginCheck, saves } = options
    this.#bans = bans
    this.#options = options
    this.#waitMs = handshakeMs * WAIT_SHARE
    if (authenticate === undefined || loginCheck !== undefined)
      this.#accountResolver = saves?.identities({ ...options, hashOf })
  }

  /** False if a client without a ticket may enter at once, and has no identity. */
  get isNeeded(): boolean {
    return this.#options.authenticate !== undefined || this.#accountResolver !== undefined || this.#bans.areUnknown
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

/** A client that leaves out its token must not play on as a guest in the seat of its login. */
function refuseIfLoggedOut({ isGuest }: Identity, ticket: Ticket | undefined): void {
  const holder: Partial<Identity> = ticket?.identity ?? {}
  if (!isGuest || holder.isGuest !== false) return
  throw new NetError('UNAUTHENTICATED', 'this seat is reserved for a player who has logged in.', 'Join with `auth`.')
}
