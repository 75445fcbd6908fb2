/**
 * One attempt to get back into a room: connect, send the first message (hello), and wait until the server accepts the
 * client (welcome). Connecting and waiting each have a time limit. Then exactly one callback of the owner says that the
 * attempt succeeded or failed, unless it was cancelled.
 */
import { type CloseReason, NetError } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import { Handshake, type HandshakeOwner, type LinkOptions, type Welcome } from './handshake.ts'

/** @internal What a `redial` function is called with. */
export interface RedialOptions {
  /** How many recent attempts to reconnect came before this attempt. */
  readonly attempt: number
  /** True if the old link still works and only a better link is wanted (WebRTC). */
  readonly better: boolean
  /** True if the old link still works, and the client returns from WebRTC to a WebSocket. */
  readonly back?: boolean
  /** The URL to connect to. Empty if none is known, because the room was joined over a link of your own. */
  readonly url: string
  /** Aborts when the attempt has taken too long or is no longer needed. */
  readonly signal: AbortSignal
}

/** @internal Opens another link to the room. */
export type Redial = (options: RedialOptions) => Promise<Link>

/**
 * Why the client opens another link. `again`: the old link was lost. `better`: the old link works, but the other transport
 * would be better. `prepare`: the room is about to move to another server.
 */
export type AttemptPurpose = 'again' | 'better' | 'prepare'

export interface AttemptPlan extends Pick<RedialOptions, 'attempt' | 'url' | 'back'> {
  readonly purpose: AttemptPurpose
}

/** How attempts open their links. */
export interface Dialer extends LinkOptions {
  readonly redial: Redial
}

export interface AttemptOwner {
  /** Builds the first message. */
  hello(purpose: AttemptPurpose): object | Promise<object>
  /** The fields of the hello that say what the client has received. The old link may bring more while the new one opens. */
  progress(): object
  /** Called when the client has said hello on the new link. From now on, the server may drop the old link. */
  onGreeted(attempt: ReconnectAttempt, link: Link): void
  /** Called when the server to which the room will move is ready for inputs. */
  onReady(attempt: ReconnectAttempt, link: Link): void
  onWelcome(attempt: ReconnectAttempt, handshake: Handshake, welcome: Welcome): void
  onFailed(attempt: ReconnectAttempt, reason: CloseReason): void
}

const LIMIT_MS = 5_000

export class ReconnectAttempt implements HandshakeOwner {
  readonly plan: AttemptPlan
  readonly #host: ClientHost
  readonly #dialling: Dialer
  readonly #owner: AttemptOwner
  readonly #controller = new AbortController()
  readonly #cancelLimit: () => void
  #link: Link | undefined
  #handshake: Handshake | undefined
  #ended = false

  constructor(host: ClientHost, plan: AttemptPlan, dialling: Dialer, owner: AttemptOwner) {
    this.#host = host
    this.plan = plan
    this.#dialling = dialling
    this.#owner = owner
    this.#cancelLimit = host.at(host.now() + LIMIT_MS, () =>
      this.onEnd({
        code: 'TIMED_OUT',
        message: `no connection within ${LIMIT_MS} ms. The client tries again.`,
      }),
    )
    void this.#run()
  }

  get greeted(): boolean {
    return this.#handshake !== undefined
  }

  async #run(): Promise<void> {
    const { attempt, url, purpose, back = false } = this.plan
    try {
      const hello = await this.#owner.hello(purpose)
      if (this.#ended) return
      const { signal } = this.#controller
      const link = await this.#dialling.redial({ attempt, better: purpose === 'better' && !back, back, url, signal })
      if (this.#ended) return link.close({ code: 'LEFT', message: '' })
      this.#cancelLimit()
      this.#link = link
      // A `redial` function may know only one transport.
      if (purpose === 'better' && link.ordered !== back) return this.onEnd({ code: 'CONNECT_FAILED', message: '' })
      this.#handshake = new Handshake(link, this.#host, this, this.#dialling, url, LIMIT_MS)
      this.#handshake.greet({ ...hello, ...this.#owner.progress() })
      this.#owner.onGreeted(this, this.#handshake.link)
    } catch (error) {
      this.onEnd(error instanceof NetError ? error.reason : { code: 'CONNECT_FAILED', message: String(error) })
    }
  }

  onWelcome(welcome: Welcome, handshake: Handshake): void {
    this.#ended = true
    this.#owner.onWelcome(this, handshake, welcome)
  }

  onReady(link: Link): void {
    this.#owner.onReady(this, link)
  }

  onEnd(reason: CloseReason): void {
    if (this.#ended) return
    this.cancel(reason)
    this.#owner.onFailed(this, reason)
  }

  cancel(reason: CloseReason): void {
    if (this.#ended) return
    this.#ended = true
    this.#cancelLimit()
    this.#controller.abort()
    // The server may already have given the player's seat to this link. LEFT would free the seat, so send it only if
    // the player really leaves.
    const { code, message } = reason
    if (this.#handshake === undefined) this.#link?.close(reason)
    else this.#handshake.drop(code === 'LEFT' ? reason : { code: 'CONNECTION_LOST', message })
  }
}
